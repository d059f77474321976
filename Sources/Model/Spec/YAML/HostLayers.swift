// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Merges each host's settings: `hostDefaults`, then its group, then its own keys.
///
/// It merges the nodes of the file before they are decoded, so every key of a host is inherited,
/// and every value keeps its position.
struct HostLayers {
  /// A value, and where it is written.
  private struct Layer {
    let path: SpecPath
    let node: YAMLNode

    subscript(_ key: String) -> Self? { node[key].map { Self(path: path[key], node: $0) } }
  }

  private static let defaultsPath = SpecPath("spec", "hostDefaults")
  private static let groupsPath = SpecPath("spec", "groups")

  private var defaults: [Layer] = []
  /// A group with errors in its structure has no layer.
  private var groups: [String: [Layer]] = [:]

  /// Returns the file with complete hosts, and checks the defaults and groups on their own.
  ///
  /// The result is nil if the hosts inherit too much.
  static func resolved(_ root: YAMLNode, _ context: inout DecodingContext) -> YAMLNode? {
    guard let spec = root["spec"] else { return root }
    let layers = Self(spec, &context)
    guard case .sequence(let hosts)? = spec["hosts"]?.content else { return root }
    guard layers.inheritedValues(of: hosts) <= Limit.inheritedValues.most else {
      context.reject(
        SpecPath("spec", "hosts"),
        at: spec["hosts"]?.position,
        "the hosts inherit more than \(Limit.inheritedValues.text) together: give each setting "
          + "only to the hosts that need it"
      )
      return nil
    }
    var unused = Set(layers.groups.keys)
    var root = root
    root["spec"]?["hosts"]?.content = .sequence(
      hosts.enumerated().map { index, node in
        let (host, group) = layers.host(Layer(path: .host(index), node: node), &context)
        context.groups[index] = group
        // An unknown name may be a misspelling of any group.
        if let group, unused.remove(group) == nil, layers.groups[group] == nil { unused = [] }
        // `ssh: null` means this machine, also where it removes nothing.
        var complete: YAMLNode = host
        if host["ssh"]?.isRemoval == true { complete["ssh"] = nil }
        return complete
      }
    )
    for name in unused where spec["groups"]?[name]?[MaintenanceModel.joinKey] == nil {
      context.warning(groupsPath[name], "has no effect: no host has `group: \(name)`")
    }
    return root
  }

  private init(_ spec: YAMLNode, _ context: inout DecodingContext) {
    if let node = spec["hostDefaults"] {
      defaults = checked(Layer(path: Self.defaultsPath, node: node), &context)
    }
    guard let node = spec["groups"] else { return }
    for entry in context.entries(of: node, Self.groupsPath) ?? [] {
      let path = Self.groupsPath[entry.key]
      context.note(path, at: entry.keyPosition)
      let name = YAMLScalar(entry.key, .doubleQuoted)
      _ = HostModel.groupName.read(
        YAMLNode(position: entry.keyPosition, content: .scalar(name)),
        path,
        &context
      )
      var node: YAMLNode = entry.value
      if let join = node[MaintenanceModel.joinKey] {
        node[MaintenanceModel.joinKey] = nil
        context.note(path[MaintenanceModel.joinKey], at: join.position)
        if var group = MaintenanceModel.join.read(join, path[MaintenanceModel.joinKey], &context) {
          group.name = entry.key
          context.openGroups.append(group)
        }
      }
      groups[entry.key] = checked(Layer(path: path, node: node), &context)
    }
  }

  private func inheritedValues(of hosts: [YAMLNode]) -> Int {
    func count(_ layers: [Layer]) -> Int {
      layers.reduce(into: ExpandedSize()) { $0.add($1.node) }.values
    }
    let sizes: [String: Int] = groups.mapValues(count)
    return hosts.reduce(count(defaults) * hosts.count) {
      $0 + (sizes[$1["group"]?.text ?? ""] ?? 0)
    }
  }

  /// Reports a layer's errors, even if no host uses its values; returns the usable layers.
  private func checked(_ layer: Layer, _ context: inout DecodingContext) -> [Layer] {
    guard case .mapping = layer.node.content else {
      _ = context.entries(of: layer.node, layer.path)
      return []
    }
    var node = layer.node
    func refuse(_ found: Layer?, _ message: String) -> Bool {
      if let found { context.error(found.path, at: found.node.position, message) }
      return found != nil
    }
    let own = "differs from host to host: set it in spec.hosts"
    for key in HostModel.ownKeys where refuse(layer[key], own) { node[key] = nil }
    if refuse(layer["ssh"]?["address"], own) { node["ssh"]?["address"] = nil }
    if refuse(layer["group"], "is a key of a host only: groups do not nest") { node["group"] = nil }
    let usable = Layer(path: layer.path, node: node)
    if let merged = Self.merged(defaults + [usable], at: layer.path, host: nil, &context) {
      var host = HostModel.start
      context.read(merged, layer.path, HostModel.sharedFields, into: &host)
    }
    return [usable]
  }

  /// Returns a host with its inherited settings, and the name of its group.
  private func host(_ own: Layer, _ context: inout DecodingContext) -> (YAMLNode, group: String?) {
    let own = Layer(path: own.path, node: SSHShorthand.expanded(in: own.node))
    guard case .mapping = own.node.content else { return (own.node, nil) }
    var inherited = defaults
    let group = own.node["group"].flatMap { $0.isNull ? nil : $0.text }
    if let group {
      if groups[group] == nil { refuse(group, of: own, &context) }
      inherited += groups[group] ?? []
      // Do not also report the keys that the group would have provided as missing.
      if groups[group]?.isEmpty != false { context.markBroken(own.path) }
    }
    guard !inherited.isEmpty else { return (own.node, group) }
    let name = own.node["name"]?.text ?? own.path.description
    var host = Self.merged(inherited + [own], at: own.path, host: name, &context) ?? own.node
    if own["ssh"] == nil, host["ssh"] != nil {
      host["ssh"] = nil
      context.markBroken(own.path["ssh"])
      context.error(
        own.path,
        at: own.node.position,
        "inherits ssh, but has no address: add `ssh: {address: ADDRESS}`, or `ssh: null` if it "
          + "is this machine"
      )
    }
    return (host, group)
  }

  private func refuse(_ group: String, of host: Layer, _ context: inout DecodingContext) {
    let names = groups.keys.sorted()
    context.error(
      host.path["group"],
      at: host.node["group"]?.position,
      "\(Excerpt.quoted(group)) is not in spec.groups",
      allowed: names,
      suggestion: NearestSpelling.of(group, among: names)
    )
  }

  /// Returns the merged value at `path`, where later layers win; nil if the last layer removes it.
  ///
  /// A null that removes nothing is kept: it is either an error or meaningful for its key. An empty
  /// value is kept too, because it usually means wrong indentation. `merging` would drop both.
  private static func merged(
    _ layers: [Layer],
    at path: SpecPath,
    host: String?,
    _ context: inout DecodingContext
  ) -> YAMLNode? {
    guard let last = layers.last else { return nil }
    if last.node.isNull, last.node.text != "", layers.contains(where: { !$0.node.isNull }) {
      return nil
    }
    context.note(path, from: Origin(path: last.path, host: host))
    let mappings = layers.reversed()
      .prefix { if case .mapping = $0.node.content { true } else { false } }.reversed()
    guard mappings.count > 1 else { return last.node }
    var entries: [YAMLEntry] = []
    var seen: Set<String> = []
    for layer in mappings.reversed() {
      for (key, written) in Dictionary(grouping: layer.node.entries, by: \.key)
      where seen.insert(key).inserted {
        let value = merged(mappings.compactMap { $0[key] }, at: path[key], host: host, &context)
        // The decoder reports duplicate keys.
        guard written.count == 1 else {
          entries += written
          continue
        }
        guard let value else { continue }
        entries.append(YAMLEntry(key: key, keyPosition: written[0].keyPosition, value: value))
      }
    }
    var node = last.node
    node.content = .mapping(entries.sorted { $0.keyPosition < $1.keyPosition })
    return node
  }
}
