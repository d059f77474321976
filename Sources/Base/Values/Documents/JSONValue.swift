// SPDX-License-Identifier: Apache-2.0

/// A document of any shape: an API object, a configuration file, a part of the spec.
///
/// Reading a missing field returns nil.
package enum JSONValue: Sendable {
  package typealias Entry = (key: String, value: JSONValue)

  case null
  case bool(Bool)
  case number(Double)
  /// An integer that a `Double` cannot represent exactly; `integer(_:)` chooses the case.
  case largeInteger(Int)
  case string(String)
  case array([JSONValue])
  /// An object that is written with the keys in `order` first, then the other keys sorted. Equality
  /// ignores the order.
  case object([String: JSONValue], order: [String] = [])

  /// Creates an object that preserves member order; for duplicate keys, the last value wins.
  package static func ordered(_ entries: [Entry]) -> JSONValue {
    .object(Dictionary(entries.map { ($0.key, $0.value) }) { $1 }, order: entries.map(\.key))
  }

  package static func integer(_ value: Int) -> JSONValue {
    Double(exactly: value).map(JSONValue.number) ?? .largeInteger(value)
  }

  package static func strings(_ values: some Sequence<String>) -> JSONValue {
    .array(values.map(JSONValue.string))
  }

  package subscript(key: String) -> JSONValue? {
    if case .object(let members, _) = self { return members[key] }
    return nil
  }

  package subscript(index: Int) -> JSONValue? {
    if case .array(let items) = self, items.indices.contains(index) { return items[index] }
    return nil
  }

  package var string: String? {
    if case .string(let value) = self { return value }
    return nil
  }

  package var integer: Int? {
    if case .number(let value) = self { return Int(exactly: value) }
    if case .largeInteger(let value) = self { return value }
    return nil
  }

  package var bool: Bool? {
    if case .bool(let value) = self { return value }
    return nil
  }

  package var array: [JSONValue] {
    if case .array(let items) = self { return items }
    return []
  }

  package var object: [String: JSONValue] {
    if case .object(let members, _) = self { return members }
    return [:]
  }

  /// The members of an object, in order; empty for other values.
  package var entries: [Entry] {
    guard case .object(var rest, let order) = self else { return [] }
    let first = order.compactMap { key in rest.removeValue(forKey: key).map { (key, $0) } }
    return first + rest.sorted { $0.key < $1.key }
  }

  /// Whether `wanted` is a subset of this value.
  ///
  /// Extra members are allowed, because API servers add defaults; extra array items are not.
  package func satisfies(_ wanted: JSONValue) -> Bool {
    switch (wanted, self) {
    case (.object(let want, _), .object(let have, _)):
      want.allSatisfy { key, value in have[key]?.satisfies(value) ?? false }
    case (.array(let want), .array(let have)):
      want.count == have.count && zip(want, have).allSatisfy { $1.satisfies($0) }
    default: self == wanted
    }
  }
}

extension JSONValue: Equatable {
  package static func == (left: JSONValue, right: JSONValue) -> Bool {
    switch (left, right) {
    case (.null, .null): true
    case (.bool(let left), .bool(let right)): left == right
    case (.number(let left), .number(let right)): left == right
    case (.largeInteger(let left), .largeInteger(let right)): left == right
    case (.string(let left), .string(let right)): left == right
    case (.array(let left), .array(let right)): left == right
    case (.object(let left, _), .object(let right, _)): left == right
    default: false
    }
  }
}

extension JSONValue: Mergeable {
  package var isNull: Bool { self == .null }

  package var members: [Entry]? {
    if case .object = self { entries } else { nil }
  }

  package func withMembers(_ members: [Entry]) -> JSONValue { .ordered(members) }
}

extension JSONValue: ExpressibleByStringInterpolation, ExpressibleByIntegerLiteral,
  ExpressibleByBooleanLiteral, ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  package init(stringLiteral value: String) { self = .string(value) }
  package init(integerLiteral value: Int) { self = .integer(value) }
  package init(booleanLiteral value: Bool) { self = .bool(value) }
  package init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  package init(dictionaryLiteral elements: (String, JSONValue)...) {
    self = .ordered(elements)
  }
}
