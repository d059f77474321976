// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Values

extension YAMLNode {
  /// The node's value as kubectl and Kubernetes components read it; members keep their order.
  package var value: JSONValue {
    switch content {
    case .scalar(let scalar): scalar.value
    case .sequence(let items): .array(items.map(\.value))
    case .mapping(let entries): .ordered(entries.map { ($0.key, $0.value.value) })
    }
  }

  /// Creates the node for `value`, with sorted members so that equal values serialize identically.
  package init(_ value: JSONValue) {
    switch value {
    case .null, .bool, .number, .largeInteger:
      self.init(content: .scalar(YAMLScalar(value.scalarText, .plain)))
    case .string(let text) where text.contains("\n"):
      self.init(content: .scalar(YAMLScalar(text, .literal)))
    case .string(let text): self = .text(text)
    case .array(let items): self.init(content: .sequence(items.map { Self($0) }))
    case .object(let members, _):
      let sorted = members.sorted { $0.key < $1.key }
      self.init(content: .mapping(sorted.map { YAMLEntry($0.key, Self($0.value)) }))
    }
  }
}

extension YAMLScalar {
  fileprivate var value: JSONValue {
    guard let tag else { return style == .plain ? PlainScalar.value(text) : .string(text) }
    switch tag.trimmingPrefix("tag:yaml.org,2002:") {
    case "int", "float", "bool", "null": return PlainScalar.value(text)
    case "binary":
      let bytes = Data(base64Encoded: text.filter { !$0.isWhitespace })
      return .string(bytes.map { String(decoding: $0, as: UTF8.self) } ?? text)
    default: return .string(text)
    }
  }
}

extension YAMLNode: Mergeable {
  /// A mapping key whose equality ignores its position.
  package struct Key: Hashable {
    let name: String
    let position: SourcePosition

    package static func == (left: Self, right: Self) -> Bool { left.name == right.name }
    package func hash(into hasher: inout Hasher) { hasher.combine(name) }
  }

  package var members: [(key: Key, value: YAMLNode)]? {
    guard case .mapping(let entries) = content else { return nil }
    return entries.map { (Key(name: $0.key, position: $0.keyPosition), $0.value) }
  }

  package func withMembers(_ members: [(key: Key, value: YAMLNode)]) -> YAMLNode {
    var node = self
    node.content = .mapping(
      members.map { YAMLEntry(key: $0.key.name, keyPosition: $0.key.position, value: $0.value) }
    )
    return node
  }
}
