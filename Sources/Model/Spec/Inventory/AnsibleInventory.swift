// SPDX-License-Identifier: Apache-2.0

import Values
package import YAML

/// The output of `ansible-inventory --list`, with or without `--export`.
///
/// Variables can hold passwords. Callers copy only known variables, and never quote the others.
package struct AnsibleInventory: Sendable {
  package struct Host: Sendable {
    package let name: String
    /// The host's name, at the position where a group first lists it.
    package let node: YAMLNode
    /// Its groups with their ancestors, and `all`.
    package fileprivate(set) var groups: Set<String> = []
    /// The host's variables merged over its groups' variables, with templates as they are written.
    package fileprivate(set) var variables: [String: YAMLNode] = [:]

    /// Whether kubespray uses this host as a jump host.
    package var isBastion: Bool { name == "bastion" || groups.contains("bastion") }

    /// Returns the variable that supplies the value of an `ssh` key.
    package func variable(forSSH key: String) -> (name: String, value: YAMLNode)? {
      for name in AnsibleInventory.sshVariables[key] ?? [] {
        if let value = variables[name], !value.isNull { return (name, value) }
      }
      return nil
    }
  }

  /// The variables for each key of `ssh`; Ansible prefers the first.
  package static let sshVariables = [
    "address": ["ansible_ssh_host", "ansible_host"],
    "port": ["ansible_ssh_port", "ansible_port"],
    "user": ["ansible_ssh_user", "ansible_user"],
    "identityFile": ["ansible_ssh_private_key_file", "ansible_private_key_file"],
  ]

  /// Sorted by name.
  package private(set) var hosts: [Host]

  /// Returns the inventory with extra variables, which override all others; the last definition
  /// wins.
  package func overriding(with variables: [YAMLEntry]) -> Self {
    var inventory: Self = self
    for index in hosts.indices {
      for entry in variables { inventory.hosts[index].variables[entry.key] = entry.value }
    }
    return inventory
  }

  /// Returns nil if the document is not an inventory.
  package init?(_ root: YAMLNode) {
    guard let own = root["_meta"]?["hostvars"] else { return nil }
    let groups = root.entries.filter { $0.key != "_meta" }
    var parents: [String: [String]] = [:]
    for group in groups {
      for child in Self.names(group.value["children"]) {
        parents[child.name, default: []].append(group.key)
      }
    }
    var found: [String: Host] = [:]
    var layers: [(depth: Int, priority: Int, name: String, variables: [YAMLEntry])] = []
    for group in groups where group.value["hosts"] != nil || group.value["vars"] != nil {
      let (lineage, depth) = Self.lineage(of: group.key, parents)
      for (name, node) in Self.names(group.value["hosts"]) {
        found[name, default: Host(name: name, node: node)].groups.formUnion(lineage)
      }
      guard let variables = group.value["vars"] else { continue }
      let priority = variables["ansible_group_priority"]?.value.integer ?? 1
      layers.append((depth, priority, group.key, variables.entries))
    }
    layers.sort { ($0.depth, $0.priority, $0.name) < ($1.depth, $1.priority, $1.name) }
    let ranks: [String: Int] = Dictionary(layers.enumerated().map { ($1.name, $0) }) { $1 }
    let ofHosts = Dictionary(own.entries.map { ($0.key, $0.value.entries) }) { $1 }
    hosts = found.values.sorted { $0.name < $1.name }.map { listed in
      var host = listed
      let inherited = listed.groups.compactMap { ranks[$0] }.sorted().flatMap {
        layers[$0].variables
      }
      for entry in inherited + (ofHosts[host.name] ?? []) {
        host.variables[entry.key] = Self.unwrapped(entry.value)
      }
      return host
    }
  }

  /// Returns the hosts of a group and of its descendants.
  package func hosts(in group: String) -> [Host] { hosts.filter { $0.groups.contains(group) } }

  /// Whether a value has a template or a part from Ansible Vault, which only a playbook resolves.
  package static func isUnresolved(_ node: YAMLNode) -> Bool {
    if let text = node.text { return text.contains("{{") || text.contains("{%") }
    return node["__ansible_vault"] != nil
      || (node.items + node.entries.map(\.value)).contains(where: isUnresolved)
  }

  private static func names(_ list: YAMLNode?) -> [(name: String, node: YAMLNode)] {
    (list?.items ?? []).map(unwrapped).compactMap { node in node.text.map { ($0, node) } }
  }

  /// Returns a group with its ancestors, and the length of its longest chain of ancestors.
  private static func lineage(of group: String, _ parents: [String: [String]])
    -> (Set<String>, Int)
  {
    var all: Set<String> = ["all"]
    var level: Set<String> = [group]
    var depth = 0
    // Only a cycle makes a chain longer than the number of its groups.
    while !level.isEmpty, depth <= all.count {
      all.formUnion(level)
      level = Set(level.flatMap { parents[$0] ?? [] })
      depth += 1
    }
    return (all, depth)
  }

  /// Unwraps the strings that Ansible marks as unsafe for templating, such as those from a cloud
  /// API.
  private static func unwrapped(_ node: YAMLNode) -> YAMLNode {
    node["__ansible_unsafe"] ?? node.mapChildren(unwrapped)
  }
}
