// SPDX-License-Identifier: Apache-2.0

import YAML

/// Merges a spec into the spec that it extends.
enum SpecOverlay {
  private static let hosts: SpecPath = SpecPath("spec", "hosts")
  private static let charts: SpecPath = SpecPath("spec", "charts")
  private static let namedLists: [SpecPath] = [hosts, charts, SpecPath("spec", "registries")]

  /// `path` has only the keys that lead to both nodes, and no indexes.
  static func merged(_ overlay: YAMLNode, into base: YAMLNode, at path: SpecPath = SpecPath())
    -> YAMLNode
  {
    var result: YAMLNode = overlay
    switch (base.content, overlay.content) {
    case (.mapping(let old), .mapping(let new)):
      result.content = .mapping(merged(entries: new, into: old, at: path))
    case (.sequence(let old), .sequence(let new)) where namedLists.contains(path) && !new.isEmpty:
      result.content = .sequence(merged(items: new, into: old, at: path))
    case (.mapping, _), (_, .mapping):
      // Inline values and files of values are combined.
      guard path == charts["values"], !base.isNull, !overlay.isList || !overlay.items.isEmpty else {
        break
      }
      result.content = .sequence([base, overlay].flatMap { $0.isList ? $0.items : [$0] })
    default: break
    }
    return result
  }

  /// Merges entries, and keeps nulls that remove nothing, empty values and duplicate keys for the
  /// decoder to interpret or reject.
  private static func merged(entries: [YAMLEntry], into base: [YAMLEntry], at path: SpecPath)
    -> [YAMLEntry]
  {
    var result: [YAMLEntry?] = base
    var places: [String: Int] = Dictionary(base.enumerated().map { ($1.key, $0) }) { $1 }
    for var entry in entries {
      guard let place = places.removeValue(forKey: entry.key) else {
        result.append(entry)
        continue
      }
      let old: YAMLNode = base[place].value
      if !entry.value.isNull { entry.value = merged(entry.value, into: old, at: path[entry.key]) }
      result[place] = entry.value.isNull && entry.value.text != "" && !old.isNull ? nil : entry
    }
    return result.compactMap(\.self)
  }

  private static func merged(items: [YAMLNode], into base: [YAMLNode], at path: SpecPath)
    -> [YAMLNode]
  {
    func name(_ item: YAMLNode) -> String { item["name"]?.text ?? "" }
    func namespace(_ item: YAMLNode) -> String { item["namespace"]?.text ?? "default" }
    let own: [String: [YAMLNode]] = Dictionary(grouping: items, by: name)
    let known: [String: [Int]] = Dictionary(grouping: base.indices) { name(base[$0]) }
    var result: [YAMLNode] = base
    var used: Set<Int> = []
    for item in items {
      let places: [Int] = item["name"] == nil ? [] : known[name(item)] ?? []
      // Charts in different namespaces can have the same name.
      let isUnique: Bool = places.count == 1 && own[name(item)]?.count == 1
      guard let place = places.first(where: { isUnique || namespace(base[$0]) == namespace(item) }),
        used.insert(place).inserted
      else {
        result.append(item)
        continue
      }
      let pair: [YAMLNode] = [item, base[place]].map {
        path == hosts ? SSHShorthand.expanded(in: $0) : $0
      }
      result[place] = merged(pair[0], into: pair[1], at: path)
    }
    return result
  }
}

extension YAMLNode {
  fileprivate var isList: Bool { if case .sequence = content { true } else { false } }
}
