// SPDX-License-Identifier: Apache-2.0

import Values

/// Parses values as Go and the libraries of Kubernetes do.
enum GoSyntax {
  /// `strconv.ParseBool`.
  static func boolean(_ text: String) -> Bool? {
    if ["1", "t", "T", "true", "True", "TRUE"].contains(text) { return true }
    return ["0", "f", "F", "false", "False", "FALSE"].contains(text) ? false : nil
  }

  /// `strconv.ParseInt`, in base 10 or in the base that a prefix selects.
  static func integer(_ text: String) -> Int128? {
    let digits = unsigned(text).lowercased().filter { $0 != "_" }
    let bases: [String: Int] = ["0x": 16, "0o": 8, "0b": 2]
    let radix = bases[String(digits.prefix(2))]
    let rest = digits.dropFirst(radix == nil ? 0 : 2)
    guard rest.utf8.allSatisfy(\.isHexDigit), let value = UInt64(rest, radix: radix ?? 10) else {
      return nil
    }
    return text.hasPrefix("-") ? -Int128(value) : Int128(value)
  }

  /// `strconv.ParseFloat`.
  static func number(_ text: String) -> Double? { Double(text.replacing("_", with: "")) }

  private static let units: [String: Double] = [
    "ns": 1e-9, "us": 1e-6, "\u{B5}s": 1e-6, "\u{3BC}s": 1e-6, "ms": 1e-3, "s": 1, "m": 60,
    "h": 3600,
  ]

  /// `time.ParseDuration`.
  static func seconds(_ text: String) -> Double? {
    var rest = unsigned(text)
    if rest == "0" { return 0 }
    var total = 0.0
    repeat {
      let digits = rest.prefix(while: isDecimal)
      let unit = rest[digits.endIndex...].prefix { !isDecimal($0) }
      guard let count = Double(digits), let length = units[String(unit)] else { return nil }
      total += count * length
      rest = rest[unit.endIndex...]
    } while !rest.isEmpty
    // Go counts nanoseconds in 63 bits.
    guard total < 9_223_372_037 else { return nil }
    return text.hasPrefix("-") ? -total : total
  }

  private static let suffixes: Set<String> = [
    "", "n", "u", "m", "k", "M", "G", "T", "P", "E", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei",
  ]

  /// `resource.ParseQuantity`.
  static func isQuantity(_ text: String) -> Bool {
    let suffix = String(unsigned(text).drop(while: isDecimal))
    let isExponent = suffix.lowercased().hasPrefix("e") && Int(suffix.dropFirst()) != nil
    let points = text.count { $0 == "." }
    return !text.isEmpty && points < 2 && (isExponent || suffixes.contains(suffix))
  }

  private static func unsigned(_ text: String) -> Substring {
    text.dropFirst(text.hasPrefix("-") || text.hasPrefix("+") ? 1 : 0)
  }

  private static func isDecimal(_ character: Character) -> Bool {
    "0123456789.".contains(character)
  }
}
