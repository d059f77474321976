// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// One place in a topology file, which readers keep for errors that they find later.
struct TopologyEntry {
  let node: YAMLNode
  let path: SpecPath

  var isList: Bool {
    if case .sequence = node.content { true } else { false }
  }

  subscript(member: YAMLEntry) -> Self { Self(node: member.value, path: path[member.key]) }
}

extension DecodingContext {
  mutating func error(
    at entry: TopologyEntry,
    _ message: String,
    allowed: [String] = [],
    suggestion: String? = nil
  ) {
    error(entry.path, at: entry.node.position, message, allowed: allowed, suggestion: suggestion)
  }

  /// Returns the values of a mapping by key; an empty value (`links:`) is the same as no key.
  ///
  /// Unknown keys and missing `required` keys are errors.
  mutating func fields(of entry: TopologyEntry, known: [String], required: [String] = [])
    -> [String: TopologyEntry]
  {
    guard let members = entries(of: entry.node, entry.path) else { return [:] }
    var fields: [String: TopologyEntry] = [:]
    for member in members {
      let value: TopologyEntry = entry[member]
      if !known.contains(member.key) {
        let meant: String? = NearestSpelling.of(member.key, among: known)
        error(value.path, at: member.keyPosition, "is unknown", allowed: known, suggestion: meant)
      } else if !value.node.isNull {
        fields[member.key] = value
      }
    }
    for key in required where fields[key] == nil {
      error(entry.path[key], at: entry.node.position, "is missing")
    }
    return fields
  }

  mutating func items(of entry: TopologyEntry) -> [TopologyEntry] {
    guard case .sequence(let items) = entry.node.content else {
      error(at: entry, "must be a list, not \(entry.node.kindName)")
      return []
    }
    return items.enumerated().map { TopologyEntry(node: $1, path: entry.path[$0]) }
  }

  mutating func text(of entry: TopologyEntry) -> String? {
    scalar(entry.node, entry.path, expected: "one word")?.text
  }

  /// Returns what `parse` makes of the entry's text; if that is nil, the error has the example.
  mutating func value<Value: Sendable & CustomStringConvertible>(
    of entry: TopologyEntry,
    _ noun: String,
    example: String,
    parse: @escaping @Sendable (String) -> Value?
  ) -> Value? {
    let codec: Codec<Value> = .text(
      noun,
      example: example,
      pattern: ".*",
      maximumLength: 4096,
      mayBeNumber: true,
      parse: { parse($0) }
    )
    return codec.read(entry.node, entry.path, &self)
  }
}
