// SPDX-License-Identifier: Apache-2.0

import FoundationEssentials
import Values
import YAML

/// Converts YAML nodes to JSON, as kubectl does.
enum ManifestComposer {
  private static let tagPrefix = "tag:yaml.org,2002:"

  static func compose(_ node: YAMLNode) -> JSONValue {
    switch node.content {
    case .scalar(let scalar): return value(of: scalar)
    case .sequence(let items): return .array(items.map(compose))
    case .mapping(let entries):
      var members = [String: JSONValue](minimumCapacity: entries.count)
      for entry in entries { members[entry.key] = compose(entry.value) }
      return .object(members)
    }
  }

  private static func value(of scalar: YAMLScalar) -> JSONValue {
    guard let tag = scalar.tag else {
      return scalar.style == .plain ? PlainScalar.value(scalar.text) : .string(scalar.text)
    }
    switch tag.trimmingPrefix(tagPrefix) {
    case "int", "float", "bool", "null": return PlainScalar.value(scalar.text)
    case "binary":
      let bytes = Data(base64Encoded: scalar.text.filter { !$0.isWhitespace })
      return .string(bytes.map { String(decoding: $0, as: UTF8.self) } ?? scalar.text)
    default: return .string(scalar.text)
    }
  }
}
