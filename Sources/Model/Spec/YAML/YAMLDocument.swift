// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Reads a spec as one YAML document.
enum YAMLDocument {
  /// - Returns: the document, or nil if the text has none.
  /// - Throws: `YAMLError` if the text is not YAML, or has tags, which specs do not support.
  static func parse(_ text: String, file: String) throws(YAMLError) -> YAMLNode? {
    // The decoder reports duplicate keys, with the positions of both.
    guard let root = try YAMLReader.document(text, file: file, keepsDuplicates: true) else {
      return nil
    }
    try check(root)
    return root
  }

  private static func check(_ node: YAMLNode) throws(YAMLError) {
    switch node.content {
    case .scalar(let scalar):
      guard let tag = scalar.tag, !scalar.isTaggedAsText else { return }
      throw YAMLError(at: node.position, "tags are not supported: remove \(Excerpt.quoted(tag))")
    case .sequence(let items):
      for item in items { try check(item) }
    case .mapping(let entries):
      for entry in entries { try check(entry.value) }
    }
  }
}
