// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values
import YAML

/// Coerces values to their types.
///
/// A value that the component accepts never changes, because a changed file restarts its service.
extension SettingType {
  /// Returns the value for a flag; nil if the component would reject it and its meaning is
  /// ambiguous.
  func flag(_ text: String) -> String? {
    if parses(text) { return text }
    let meant = PlainScalar.value(text)
    return holds(meant) ? meant.scalarText : nil
  }

  /// Like `flag`, for a field; does not descend into lists and mappings.
  func field(_ node: YAMLNode) -> JSONValue? {
    let value = node.value
    if value == .null || holds(value) { return value }
    guard let text = node.text else { return nil }
    // A bare size may mean bytes, MiB or percent, and `no` may mean the word or false.
    if self == .size || self == .threshold { return nil }
    if value.bool != nil, GoSyntax.boolean(text) == nil { return nil }
    return [JSONValue.string(text), PlainScalar.value(text)].first(where: holds)
  }

  /// The advice for a value of the wrong type.
  var advice: String {
    switch self {
    case .boolean: "must be true or false"
    case .int32: "must be a whole number up to \(Int32.max), without a unit"
    case .int64: "must be a whole number, without a unit"
    case .uint32: "must be a whole number from 0 to \(UInt32.max), without a unit"
    case .uint64: "must be a non-negative whole number, without a unit"
    case .number: "must be a number, such as 50 or 0.5"
    case .duration: "must be a duration with the units h, m, s or ms, such as 120s or 1h30m"
    case .quantity: "must be a quantity, such as 2, 500m or 64Ki"
    case .size: "must be a size with a unit, such as 500Mi or 2G"
    case .threshold: "must be a quantity with a unit or a percentage, such as 500Mi or 10%"
    case .text: "must be text: write one value, in quotes"
    case .list: "must be a list, such as [a, b]"
    case .mapping: "must be a mapping, such as {name: value}"
    }
  }

  /// Whether the component accepts the value in a configuration file.
  private func holds(_ value: JSONValue) -> Bool {
    switch (self, value) {
    case (.boolean, .bool), (.number, .number), (.list, .array), (.mapping, .object): true
    case (.number, .largeInteger): true
    case (.int32, _), (.int64, _), (.uint32, _), (.uint64, _):
      value.integer.map { parses(String($0)) } ?? false
    case (.duration, _), (.quantity, _), (.size, _), (.threshold, _), (.text, _):
      value.string.map(parses) ?? false
    default: false
    }
  }

  private func parses(_ text: String) -> Bool {
    switch self {
    case .boolean: GoSyntax.boolean(text) != nil
    case .int32: GoSyntax.integer(text).flatMap { Int32(exactly: $0) } != nil
    case .int64: GoSyntax.integer(text).flatMap { Int64(exactly: $0) } != nil
    case .uint32: GoSyntax.integer(text).flatMap { UInt32(exactly: $0) } != nil
    case .uint64: GoSyntax.integer(text).flatMap { UInt64(exactly: $0) } != nil
    case .number: GoSyntax.number(text) != nil
    case .duration: GoSyntax.seconds(text) != nil
    case .threshold where text.hasSuffix("%"):
      GoSyntax.number(text.replacing("%", with: "")).map { $0 >= 0 && $0 <= 100 } ?? false
    case .quantity, .threshold: GoSyntax.quantity(text) != nil
    case .size: text.isEmpty || GoSyntax.quantity(text) != nil
    case .text: true
    case .list, .mapping: false
    }
  }
}
