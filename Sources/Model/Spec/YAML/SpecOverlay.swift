// SPDX-License-Identifier: Apache-2.0

import Values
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
    case (_, .sequence(let new)) where new.isEmpty: break
    case (.sequence(let old), .sequence(let new)) where namedLists.contains(path):
      result.content = .sequence(merged(items: new, into: old, at: path))
    case _ where path == charts["values"] && !base.isNull:
      let sources: [YAMLNode] = merged(sources: overlay.asList, into: base.asList)
      result.content = .sequence(sources)
      if sources.count == 1, !overlay.isList { result = sources[0] }
    default: break
    }
    return result
  }

  static func merged(host: YAMLNode, into base: YAMLNode) -> YAMLNode {
    merged(SSHShorthand.expanded(in: host), into: SSHShorthand.expanded(in: base), at: hosts)
  }

  /// Rejects an entry of `hosts` that may be meant for one of `known`, but matches none.
  ///
  /// Such an entry would add the operator's machine to the cluster. `file` has the known hosts, and
  /// is nil if there is no such file.
  static func checkMatches(
    of entries: [YAMLNode],
    in known: [YAMLNode],
    from file: String?,
    _ context: inout DecodingContext
  ) {
    let names: [String] = known.compactMap { $0["name"]?.text }
    // A second entry without `ssh` is an error.
    guard
      let node = entries.lazy.filter({ $0["ssh"] == nil }).compactMap({ $0["name"] })
        .prefix(SpecReader.maximumDiagnostics).first(where: { !names.contains($0.text ?? "") }),
      let name = node.text, let file
    else { return }
    context.error(
      hosts,
      at: node.position,
      "\(Excerpt.quoted(name)) has no ssh and is not a host of \(file), so nothing says where it is: "
        + "correct or remove the entry, or set `ssh: null` if it is this machine",
      suggestion: NearestSpelling.of(name, among: names)
    )
  }

  /// Returns a merged spec without the nulls that are left because no base had their keys.
  ///
  /// A null stays if its key is unknown, if it is in a component's own settings, or if it may
  /// remove a value that a host inherits or has from `hostsFrom`.
  static func withoutSpareNulls(_ root: YAMLNode) -> YAMLNode {
    let defaults: [YAMLNode] = [root["spec"]?["hostDefaults"]].compactMap(\.self)
    let groups: [YAMLNode] = root["spec"]?["groups"]?.entries.map(\.value) ?? []
    func cleaned(_ node: YAMLNode, _ shape: Shape, _ path: SpecPath, _ inherited: [YAMLNode])
      -> YAMLNode
    {
      if path == hosts, root["spec"]?["hostsFrom"] != nil { return node }
      if case .list(let item, _) = shape, node.isList {
        return node.mapChildren { cleaned($0, item, path, path == hosts ? defaults + groups : []) }
      }
      guard case .mapping(let entries) = node.content else { return node }
      var result: YAMLNode = node
      result.content = .mapping(
        entries.compactMap { entry -> YAMLEntry? in
          guard let shape = shape.shape(ofKey: entry.key) else { return entry }
          let above: [YAMLNode] =
            path == SpecPath("spec", "groups") ? defaults : inherited.compactMap { $0[entry.key] }
          if entry.value.isRemoval, above.allSatisfy(\.isNull) { return nil }
          var entry: YAMLEntry = entry
          entry.value = cleaned(entry.value, shape, path[entry.key], above)
          return entry
        }
      )
      return result
    }
    return cleaned(root, .record(ClusterModel.shapes), SpecPath(), [])
  }

  /// Merges a chart's values: files replace files, and inline values accumulate.
  private static func merged(sources: [YAMLNode], into base: [YAMLNode]) -> [YAMLNode] {
    let hasFiles: Bool = sources.contains { !$0.isMapping }
    let kept: [YAMLNode] = base.filter { $0.isMapping || !hasFiles }
    guard let last = kept.last, let first = sources.first, last.isMapping, first.isMapping else {
      return kept + sources
    }
    return kept.dropLast() + [merged(first, into: last, at: charts["values"])] + sources.dropFirst()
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
      result[place] = entry.value.isRemoval && !old.isNull ? nil : entry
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
      result[place] =
        path == hosts
        ? merged(host: item, into: base[place]) : merged(item, into: base[place], at: path)
    }
    return result
  }
}

extension YAMLNode {
  fileprivate var isList: Bool { if case .sequence = content { true } else { false } }
  fileprivate var isMapping: Bool { if case .mapping = content { true } else { false } }
  fileprivate var asList: [YAMLNode] { isList ? items : [self] }
  /// Whether this is a written `null`; an empty value usually means wrong indentation.
  var isRemoval: Bool { isNull && text != "" }
}

extension Shape {
  /// Returns nil for a key that the spec does not define.
  fileprivate func shape(ofKey key: String) -> Shape? {
    switch self {
    case .record(let fields), .hostKeys(let fields): fields.first { $0.key == key }?.shape
    case .map(_, let values): values
    case .oneOrList(let item), .either(let item, _): item.shape(ofKey: key)
    default: nil
    }
  }
}
