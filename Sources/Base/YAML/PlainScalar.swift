// SPDX-License-Identifier: Apache-2.0

package import Values

/// Parses unquoted YAML scalars.
///
/// Like kubectl, it follows YAML 1.1 for `yes` and `0644`. Source: resolve.go of sigs.k8s.io/yaml.
package enum PlainScalar {
  private static let words: [String: JSONValue] = {
    let spellings: [(JSONValue, [String])] = [
      (.null, ["", "~", "null", "Null", "NULL"]),
      (true, ["true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON", "y", "Y"]),
      (false, ["false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF", "n", "N"]),
    ]
    return Dictionary(spellings.flatMap { value, words in words.map { ($0, value) } }) { $1 }
  }()

  package static func value(_ text: String) -> JSONValue {
    if let word = words[text] { return word }
    guard let digits = digits(text) else { return .string(text) }
    guard let whole = integer(digits) else {
      return fraction(digits).map { .number($0) } ?? .string(text)
    }
    return Int(exactly: whole).map(JSONValue.integer) ?? .number(Double(whole))
  }

  /// Returns the name that an unquoted key has in JSON.
  static func key(_ text: String) -> String {
    if case .bool(let value)? = words[text] { return "\(value)" }
    guard let digits = digits(text) else { return text }
    if let integer = integer(digits) { return "\(integer)" }
    guard let fraction = fraction(digits) else { return text }
    let name = "\(Float(fraction))"
    return name.hasSuffix(".0") ? String(name.dropLast(2)) : name
  }

  /// Returns the text without underscores, if it begins like a number.
  private static func digits(_ text: String) -> String? {
    guard let first = text.utf8.first, first <= 0x39, first.isDigit || "+-.".utf8.contains(first),
      !text.hasPrefix("._")
    else { return nil }
    return text.filter { $0 != "_" }
  }

  private static func integer(_ text: String) -> Int128? {
    let isNegative = text.hasPrefix("-")
    let digits = (isNegative || text.hasPrefix("+") ? text.dropFirst() : text[...]).lowercased()
    let bases = [("0x", 16), ("0b", 2), ("0o", 8), ("0", 8)]
    let (prefix, radix) = bases.first { digits.hasPrefix($0.0) && digits != "0" } ?? ("", 10)
    let rest = digits.dropFirst(prefix.count)
    guard rest.utf8.allSatisfy(\.isHexDigit), let value = UInt64(rest, radix: radix) else {
      return nil
    }
    return isNegative ? -Int128(value) : Int128(value)
  }

  /// Parses a float, whose only letter can be an exponent: `1e3` is a number, `1Gi` and `inf` are
  /// not.
  private static func fraction(_ text: String) -> Double? {
    guard text.utf8.allSatisfy({ $0.isDigit || ".eE+-".utf8.contains($0) }),
      let value = Double(text), value.isFinite
    else { return nil }
    return value
  }
}
