// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values
import YAML

extension Codec where Value == FlagValues {
  /// Flags by name; values that the component accepts stay as written, including `0755` and `1.10`.
  static func flags(of names: SettingNames, example: JSONValue) -> Self {
    let scalars: [JSONValue] = ["string", "number", "boolean"]
    let values: JSONValue = [
      "type": .array(scalars + ["array"]), "items": ["type": .array(scalars)],
    ]
    return Self(
      shape: .settings("flags, each with a value or a list", values: values, example: example),
      read: { node, path, context in
        context.members(of: node, path) { entry, path, context in
          guard !entry.key.hasPrefix("-"), !entry.key.contains("=") else {
            let name = String(entry.key.drop { $0 == "-" }.prefix { $0 != "=" })
            context.reject(path, "write a flag without dashes, as 'name: value'", suggestion: name)
            return nil
          }
          let type = names.type(of: [entry.key])
          guard case .sequence(let items) = entry.value.content else {
            return context.flagValue(entry.value, path, type).map { [$0] }
          }
          if items.isEmpty { context.reject(path, "is empty: give a value, or remove the key") }
          // etcd would receive the items as one comma-separated value.
          if names == .etcdFlags, type != nil, items.count > 1 {
            context.reject(path, "must be one value, not a list")
          }
          return items.compactMap { context.flagValue($0, path, type) }
        }
        .map { Dictionary($0) { first, _ in first } }
      },
      write: { .object($0.mapValues { $0.count == 1 ? .string($0[0]) : .strings($0) }) }
    )
  }
}

extension Codec where Value == [String: Bool] {
  static var featureGates: Self {
    Self(
      shape: .settings(
        "feature gates, each `true` or `false`",
        values: ["type": "boolean"],
        example: ["RotateKubeletServerCertificate": true]
      ),
      read: { node, path, context in
        context.members(of: node, path) { entry, path, context in
          if let scalar = context.scalar(entry.value, path, expected: "true or false") {
            if scalar.kind == .bool { return scalar.text.lowercased() == "true" }
            context.reject(path, at: entry.value.position, "must be true or false, without quotes")
          }
          return nil
        }
        .map { Dictionary($0) { first, _ in first } }
      },
      write: { .object($0.mapValues(JSONValue.bool)) }
    )
  }
}

extension Codec where Value == JSONValue {
  /// A part of a component's configuration file.
  static func configuration(_ noun: String, of kind: ConfigKind? = nil, example: JSONValue) -> Self
  {
    Self(
      shape: .settings(noun, values: [:], example: example),
      read: { node, path, context in context.configuration(node, path, kind, within: []) },
      write: { $0 }
    )
  }
}

extension DecodingContext {
  /// Reads a mapping with user-defined keys, and leaves out those that `value` rejects.
  fileprivate mutating func members<Value>(
    of node: YAMLNode,
    _ path: SpecPath,
    value: (YAMLEntry, SpecPath, inout DecodingContext) -> Value?
  ) -> [(String, Value)]? {
    entries(of: node, path)?.compactMap { entry in
      note(path[entry.key], at: entry.keyPosition)
      return value(entry, path[entry.key], &self).map { (entry.key, $0) }
    }
  }

  fileprivate mutating func flagValue(_ node: YAMLNode, _ path: SpecPath, _ type: SettingType?)
    -> String?
  {
    guard let text = scalar(node, path, expected: "a value")?.text else { return nil }
    guard !text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) else {
      reject(path, at: node.position, "has a line break or another control character")
      return nil
    }
    guard let type else { return text }
    if let fitting = type.flag(text) { return fitting }
    reject(path, at: node.position, type.advice)
    return nil
  }

  fileprivate mutating func configuration(
    _ node: YAMLNode,
    _ path: SpecPath,
    _ kind: ConfigKind?,
    within levels: [String]
  ) -> JSONValue? {
    members(of: node, path) { entry, path, context -> JSONValue? in
      context.setting(entry.value, path, kind, levels + [entry.key])
    }
    .map { .ordered($0.map { (key: $0.0, value: $0.1) }) }
  }

  /// Decodes a setting; a rejected value is kept, so that no rule reports it as missing.
  private mutating func setting(
    _ node: YAMLNode,
    _ path: SpecPath,
    _ kind: ConfigKind?,
    _ levels: [String]
  ) -> JSONValue? {
    let names = kind.map(SettingNames.fields)
    let type = names?.type(of: levels)
    if case .mapping = node.content, type == nil || type == .mapping {
      return configuration(node, path, kind, within: levels)
    }
    guard let type else { return node.value }
    if type == .list, names?.type(of: levels + ["*"]) != nil {
      if case .sequence(let items) = node.content {
        return .array(items.compactMap { setting($0, path, kind, levels + ["*"]) })
      }
      if let word = node.value.string, !word.isEmpty, !word.contains(where: { ", [".contains($0) })
      {
        return .strings([word])
      }
    }
    if let fitting = type.field(node) { return fitting }
    reject(path, at: node.position, type.advice)
    return node.value
  }
}
