// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// A value in the file of another installer.
struct Source {
  /// The index of its document, counted across all files.
  let document: Int
  let path: SpecPath
  let node: YAMLNode
  let position: SourcePosition
  /// The index path to a part of a string, such as a flag in a command line.
  var part: [Int] = []
  /// The name of that part in notes; never a secret.
  var partName: String?

  /// Identifies a value in a file; positions are not unique, because aliases share them.
  struct ID: Hashable {
    let document: Int
    let path: SpecPath
    let part: [Int]
  }

  var id: ID { ID(document: document, path: path, part: part) }

  /// Whether the value contains only nulls, and empty strings, lists and mappings.
  var isEmpty: Bool { leaves.allSatisfy { $0.text == nil } }

  var text: String? { node.isNull || node.text == "" ? nil : node.text }
  var isTrue: Bool { node.value == true }

  subscript(_ key: String) -> Self? { node.entries.first { $0.key == key }.map(member) }

  var members: [(key: String, value: Self)] { node.entries.map { ($0.key, member($0)) } }

  private func member(_ entry: YAMLEntry) -> Self {
    Self(document: document, path: path[entry.key], node: entry.value, position: entry.keyPosition)
  }

  /// The items of a list; a scalar counts as a list of one item.
  var items: [Self] {
    guard text == nil else { return [self] }
    return node.items.enumerated().map {
      Self(document: document, path: path[$0], node: $1, position: $1.position)
    }
  }

  var children: [Self] { node.text == nil ? items + members.map(\.value) : [] }

  /// The scalars, empty lists and empty mappings in this value.
  var leaves: [Self] {
    let children = children
    return children.isEmpty ? [self] : children.flatMap(\.leaves)
  }

  func piece(_ index: Int, _ text: String, named name: String?) -> Self {
    Self(
      document: document,
      path: path,
      node: .text(text),
      position: position,
      part: part + [index],
      partName: name
    )
  }
}
