// SPDX-License-Identifier: Apache-2.0

/// Parses values as Go and the libraries of Kubernetes do.
package enum GoSyntax {
  /// `strconv.ParseBool`.
  package static func boolean(_ text: String) -> Bool? {
    if ["1", "t", "T", "true", "True", "TRUE"].contains(text) { return true }
    return ["0", "f", "F", "false", "False", "FALSE"].contains(text) ? false : nil
  }

  /// `strconv.ParseInt`, in base 10 or in the base that a prefix selects.
  package static func integer(_ text: String) -> Int128? {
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
  package static func number(_ text: String) -> Double? { Double(text.replacing("_", with: "")) }

  private static let units: [String: Double] = [
    "ns": 1e-9, "us": 1e-6, "\u{B5}s": 1e-6, "\u{3BC}s": 1e-6, "ms": 1e-3, "s": 1, "m": 60,
    "h": 3600,
  ]

  /// `time.ParseDuration`.
  package static func seconds(_ text: String) -> Double? {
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

  private static let factors: [String: Double] = [
    "": 1, "n": 1e-9, "u": 1e-6, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15,
    "E": 1e18, "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50, "Ei": 0x1p60,
  ]

  /// `resource.ParseQuantity`: `100m`, `1.5`, `64Mi`, `1e3`.
  package static func quantity(_ text: String) -> Double? {
    let suffix = String(unsigned(text).drop(while: isDecimal))
    let isExponent = suffix.lowercased().hasPrefix("e") && Int(suffix.dropFirst()) != nil
    guard !text.isEmpty, text.count(where: { $0 == "." }) < 2 else { return nil }
    // Kubernetes reads a quantity without digits as zero.
    if isExponent { return Double(text) ?? 0 }
    return factors[suffix].map { (Double(text.dropLast(suffix.count)) ?? 0) * $0 }
  }

  private static func unsigned(_ text: String) -> Substring {
    text.dropFirst(text.hasPrefix("-") || text.hasPrefix("+") ? 1 : 0)
  }

  private static func isDecimal(_ character: Character) -> Bool {
    "0123456789.".contains(character)
  }
}
