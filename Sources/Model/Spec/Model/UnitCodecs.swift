// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// The unit of a key's plain numbers.
enum KeyUnit: String, Sendable {
  case seconds, minutes, hours, days
  case mebibytes = "MiB"

  /// The seconds in each unit of time, except `M`, which can mean months.
  private static let times: [(names: String, factor: Double)] = [
    ("s S sec secs second seconds", 1), ("m min mins minute minutes", 60),
    ("h H hr hrs hour hours", 3600), ("d D day days", 86400), ("w W week weeks", 7 * 86400),
    ("y Y year years", 365 * 86400),
  ]

  /// The bytes in each unit of size, as in Kubernetes.
  private static let sizes: [(names: String, factor: Double)] = [
    ("Ki KiB", 0x1p10), ("Mi MiB", 0x1p20), ("Gi GiB", 0x1p30),
    ("k K kB KB", 1e3), ("M MB", 1e6), ("G GB", 1e9),
  ]

  var isSize: Bool { self == .mebibytes }
  var symbol: String { isSize ? "Mi" : String(rawValue.prefix(1)) }

  /// Returns how many of this unit are in `1h30m` or `2Gi`; nil for other text.
  ///
  /// A size is rounded, because no usual decimal size is a whole number of MiB.
  func count(in text: String) -> Double? {
    guard let own = factor(of: symbol[...]) else { return nil }
    var rest: Substring = text[...]
    var thousandths: Double = 0
    repeat {
      guard let part = rest.prefixMatch(of: /([0-9]+(?:\.[0-9]{1,3})?) ?([A-Za-z]+) ?/),
        let number = Double(part.1), let factor = factor(of: part.2)
      else { return nil }
      thousandths += (number * 1000).rounded() * factor
      rest = rest[part.range.upperBound...]
    } while !rest.isEmpty
    let count: Double = thousandths / (1000 * own)
    return isSize ? count.rounded() : count
  }

  private func factor(of name: Substring) -> Double? {
    (isSize ? Self.sizes : Self.times).first { $0.names.split(separator: " ").contains(name) }?
      .factor
  }
}

extension Codec where Value == Int {
  /// A whole number of `unit`, or a duration or size that names its own unit.
  static func amount(_ range: ClosedRange<Int>, _ unit: KeyUnit, example: String) -> Self {
    let span: String = "from \(range.lowerBound) to \(range.upperBound)"
    let kind: String = unit.isSize ? "a size" : "a duration"
    let noun: String = "a number of \(unit.rawValue) \(span), or \(kind)"
    let plain: Self = integer(
      range,
      example: unit.count(in: example).map { Int($0) },
      noun: "\(noun), such as \(example)"
    )
    let pattern: String = "^([0-9.]+ ?[A-Za-z]+ ?)+$"
    let named: Self = text(noun, example: example, pattern: pattern) { (text) throws(ParseError) in
      guard let count = unit.count(in: text) else { return nil }
      guard count >= Double(range.lowerBound), count <= Double(range.upperBound) else {
        throw ParseError("\(Excerpt.quoted(text)) is not \(span) \(unit.rawValue)")
      }
      guard let whole = Int(exactly: count) else {
        throw ParseError(
          "\(Excerpt.quoted(text)) is not a whole number of \(unit.rawValue): write "
            + "\(Int(count))\(unit.symbol) or \(Int(count) + 1)\(unit.symbol)"
        )
      }
      return whole
    }
    let format = TextFormat(noun: kind, example: example, pattern: pattern, maximumLength: 253)
    return Self(
      shape: .either(plain.shape, .text(format)),
      read: { node, path, context in
        let hasUnit: Bool = !node.isNull && node.text?.utf8.contains(where: \.isLetter) == true
        return (hasUnit ? named : plain).read(node, path, &context)
      },
      write: plain.write
    )
  }
}
