// SPDX-License-Identifier: Apache-2.0

import Manifests
import Values
import YAML

/// The manifest of an add-on: Kubernetes objects in YAML, with placeholders.
///
/// - A string that consists of `$` and a name is a placeholder. Its value is inserted after parsing
///   and is never expanded, so a user's text cannot change the structure of an object.
/// - A mapping with `$if: $name` is omitted unless the value is true.
/// - A null value is omitted, and so is a list or mapping whose members are all omitted.
/// - Each object has a `$reason`, which `plan --why` prints.
struct AddonTemplate: Sendable {
  typealias Lookup = (_ placeholder: String) -> JSONValue?

  private let file: String
  private var documents: [JSONValue] = []

  init(_ text: String, file: String) throws {
    self.file = file
    var reader: YAMLReader = try YAMLReader(text, file: file)
    while let document = try reader.next() { documents.append(document.value) }
  }

  /// Returns the objects in the order of the manifest.
  /// - Throws: `Failure` (`internalError`) if a value or a reason is missing.
  func objects(_ lookup: Lookup) throws -> [APIObject] {
    try documents.map { try expand($0, lookup) }.filter { !$0.isNull }.map { document in
      guard let reason = document["$reason"]?.string else {
        throw Failure(.internalError, "an object in \(file) has no $reason")
      }
      let patch: JSONValue = ["$reason": .null, "metadata": ["labels": [:]]]
      return APIObject(document.merging(patch), reason: reason)
    }
  }

  /// Replaces the placeholders in `node`; returns null if the node is omitted.
  private func expand(_ node: JSONValue, _ lookup: Lookup) throws -> JSONValue {
    switch node {
    case .string(let text) where Self.isPlaceholder(text):
      guard let value = lookup(String(text.dropFirst())) else {
        throw Failure(.internalError, "the placeholder \(text) in \(file) has no value")
      }
      return value
    case .array(let items) where !items.isEmpty:
      let kept: [JSONValue] = try items.map { try expand($0, lookup) }.filter { !$0.isNull }
      return kept.isEmpty ? .null : .array(kept)
    case .object(let members, _) where !members.isEmpty:
      guard let isWanted = try expand(members["$if"] ?? true, lookup).bool else {
        throw Failure(.internalError, "an $if in \(file) is neither true nor false")
      }
      guard isWanted else { return .null }
      var kept: [JSONValue.Entry] = []
      for (key, member) in node.entries where key != "$if" {
        let value: JSONValue = try expand(member, lookup)
        if !value.isNull { kept.append((key, value)) }
      }
      return kept.isEmpty ? .null : .ordered(kept)
    default: return node
    }
  }

  private static func isPlaceholder(_ text: String) -> Bool {
    text.hasPrefix("$") && text != "$" && text.dropFirst().allSatisfy { $0.isLetter || $0.isNumber }
  }
}
