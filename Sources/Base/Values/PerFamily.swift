// SPDX-License-Identifier: Apache-2.0

/// A value for the first IP family of a cluster, and one for the second if it has two (dual stack).
///
/// It is formatted as in Kubernetes flags: `10.0.0.1`, or `10.0.0.1,fd00::1`.
package struct PerFamily<Value: LosslessStringConvertible & Hashable & Sendable>: Hashable, Sendable
{
  package var first: Value
  package var second: Value?

  package init(_ first: Value, _ second: Value? = nil) {
    self.first = first
    self.second = second
  }

  package init?(text: String) {
    let parts = text.split(separator: ",", omittingEmptySubsequences: false)
    let values = parts.compactMap { Value(String($0)) }
    guard (1...2).contains(parts.count), values.count == parts.count else { return nil }
    self.init(values[0], values.dropFirst().first)
  }

  /// The value of the first family, and that of the second if there is one.
  package var all: [Value] { [first] + (second.map { [$0] } ?? []) }

  /// One single-stack value for each family.
  package var parts: [Self] { all.map { Self($0) } }

  package func map<Other>(_ transform: (Value) -> Other) -> PerFamily<Other> {
    PerFamily<Other>(transform(first), second.map(transform))
  }
}

extension PerFamily: TextCodable {
  package static var noun: String { "value or pair" }

  package var description: String {
    first.description + (second.map { "," + $0.description } ?? "")
  }
}
