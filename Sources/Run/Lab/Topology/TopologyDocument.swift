// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Reads typed values from a YAML document, and collects errors with their positions.
struct TopologyDocument {
  /// One place in the document.
  struct Entry {
    let node: YAMLNode
    /// `spec.hosts[2].name`; empty for the root.
    let path: String

    var isList: Bool {
      if case .sequence = node.content { true } else { false }
    }
  }

  let file: String
  private(set) var diagnostics: [Diagnostic] = []

  init(file: String) {
    self.file = file
  }

  /// Returns the document's root; nil after an error.
  mutating func parse(_ text: String) -> Entry? {
    let start = SourcePosition(file: file, line: 1, column: 1)
    do throws(YAMLError) {
      guard let node = try YAMLReader.document(text, file: file) else {
        diagnostics.append(Diagnostic(.error, at: start, "the file is empty"))
        return nil
      }
      return Entry(node: node, path: "")
    } catch {
      diagnostics.append(error.diagnostic)
      return nil
    }
  }

  mutating func error(
    at entry: Entry,
    _ message: String,
    allowed: [String] = [],
    suggestion: String? = nil
  ) {
    diagnostics.append(
      Diagnostic(
        .error,
        at: entry.node.position,
        keyPath: entry.path,
        message,
        allowed: allowed,
        suggestion: suggestion
      )
    )
  }

  mutating func warn(at entry: Entry, _ message: String) {
    diagnostics.append(Diagnostic(.warning, at: entry.node.position, keyPath: entry.path, message))
  }

  /// Adds the diagnostics of another parser.
  mutating func report(_ found: [Diagnostic]) {
    diagnostics += found
  }

  func position(of entry: Entry) -> SourcePosition { entry.node.position }

  /// Returns the pairs of a mapping whose keys the user chooses, in the order of the file.
  mutating func pairs(of entry: Entry) -> [(key: Entry, name: String, value: Entry)] {
    guard case .mapping(let members) = entry.node.content else {
      error(at: entry, "a mapping is needed here")
      return []
    }
    return members.map { member in
      (key(of: member, in: entry), member.key, value(of: member, in: entry))
    }
  }

  private func key(of member: YAMLEntry, in entry: Entry) -> Entry {
    let text = YAMLScalar(member.key, .plain)
    return Entry(
      node: YAMLNode(position: member.keyPosition, content: .scalar(text)),
      path: entry.path
    )
  }

  private func value(of member: YAMLEntry, in entry: Entry) -> Entry {
    let path = entry.path.isEmpty ? member.key : "\(entry.path).\(member.key)"
    return Entry(node: member.value, path: path)
  }

  /// Returns the values of a mapping by key.
  ///
  /// Unknown keys and missing `required` keys are errors.
  mutating func fields(
    of entry: Entry,
    known: [String],
    required: [String] = []
  ) -> [String: Entry] {
    guard case .mapping(let members) = entry.node.content else {
      error(at: entry, "a mapping is needed here", allowed: known)
      return [:]
    }
    var fields: [String: Entry] = [:]
    for member in members {
      guard known.contains(member.key) else {
        error(
          at: key(of: member, in: entry),
          "unknown key '\(member.key)'",
          allowed: known,
          suggestion: NearestSpelling.of(member.key, among: known)
        )
        continue
      }
      // An empty value ("links:") is the same as no key.
      if case .scalar(let scalar) = member.value.content, scalar.isPlain, scalar.text.isEmpty {
        continue
      }
      fields[member.key] = value(of: member, in: entry)
    }
    for key in required where fields[key] == nil {
      error(at: entry, "the key '\(key)' is missing")
    }
    return fields
  }

  mutating func items(of entry: Entry) -> [Entry] {
    guard case .sequence(let items) = entry.node.content else {
      error(at: entry, "a list is needed here")
      return []
    }
    return items.enumerated().map {
      Entry(node: $0.element, path: "\(entry.path)[\($0.offset)]")
    }
  }

  mutating func text(of entry: Entry) -> String? {
    guard let text = entry.node.text else {
      error(at: entry, "one word is needed here")
      return nil
    }
    return text
  }

  /// Parses the text with `parse`; if that returns nil, reports an error that says what was
  /// `expected`.
  mutating func value<Value>(
    of entry: Entry,
    expected: String,
    parse: (String) -> Value?
  ) -> Value? {
    guard let text = text(of: entry) else { return nil }
    if let value = parse(text) { return value }
    error(at: entry, "'\(text)' is not \(expected)")
    return nil
  }
}
