// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Selects the cluster's hosts from an Ansible inventory, and converts them to `spec.hosts`
/// entries.
struct InventoryHosts {
  private typealias Host = AnsibleInventory.Host

  /// `hostsFrom.groups`.
  let listed: [String]?
  /// The spec's top-level `spec` node.
  let spec: YAMLNode

  /// The Ansible variable that holds arbitrary spec keys for a host.
  private static let ownVariable = "kubewright"

  func of(_ inventory: AnsibleInventory, at start: SourcePosition, _ context: inout DecodingContext)
    -> [YAMLNode]
  {
    let known = (spec["groups"]?.entries ?? []).map(\.key)
    let chosen = listed ?? known
    if chosen.isEmpty {
      context.error(
        HostsFrom.path,
        "an inventory can have other machines: list the cluster's groups in spec.hostsFrom.groups"
      )
    }
    // Ansible skips a source that it cannot read, and still exits with 0.
    let filled = Set(inventory.hosts.flatMap { $0.groups })
    for group in chosen where !filled.contains(group) {
      context.error(
        SpecPath(),
        at: start,
        "the inventory has no host in the group \(Excerpt.quoted(group)): check Ansible's "
          + "warnings, or list only the other groups in spec.hostsFrom.groups",
        suggestion: NearestSpelling.of(group, among: filled.sorted())
      )
    }
    let hasBastion: Bool = inventory.hosts.contains(where: \.isBastion)
    var hosts: [YAMLNode] = []
    var bound: [String] = []
    for host in inventory.hosts where !host.groups.isDisjoint(with: chosen) {
      let groups = chosen.filter { host.groups.contains($0) && known.contains($0) }
      let entry: YAMLNode = entry(host, groups: groups, &context)
      warnOfProxy(host, entry, hasBastion: hasBastion, &context)
      if Self.hasOtherAddress(host, entry) { bound.append(host.name) }
      hosts.append(entry)
    }
    if let first = bound.first {
      let others: String = bound.count > 1 ? " and \(bound.count - 1) more" : ""
      context.warning(
        HostsFrom.path,
        "the variables ip and ip6 of \(Excerpt.quoted(first))\(others) are not used: set nodeIP in "
          + "each host's variable \(Self.ownVariable), or check the addresses in the plan"
      )
    }
    return hosts
  }

  /// Whether kubespray's variables give a host without `nodeIP` an address other than its SSH
  /// address.
  private static func hasOtherAddress(_ host: Host, _ entry: YAMLNode) -> Bool {
    let same: [String?] = [nil, entry["ssh"]?["address"]?.text, "{{ansible_host}}"]
    return entry["nodeIP"] == nil
      && ["ip", "ip6"].contains { name in
        let value: YAMLNode? = host.variables[name]
        return value?.isNull == false && !same.contains(value?.text?.filter { $0 != " " })
      }
  }

  private func entry(_ host: Host, groups: [String], _ context: inout DecodingContext) -> YAMLNode {
    var entry = YAMLNode(position: host.node.position, content: .mapping([]))
    if let own = Self.variable(Self.ownVariable, of: host, &context) {
      entry.content = .mapping(
        context.entries(of: own, Self.path(host)[Self.ownVariable]) ?? []
      )
    }
    if entry["name"] == nil { entry["name"] = host.node }
    if entry["group"] == nil, let group = groups.first {
      entry["group"] = host.node.holding(group)
      if listed == nil, groups.count > 1 {
        context.error(
          Self.path(host),
          at: host.node.position,
          "is in the groups \(groups.joined(separator: " and ")), but can get the keys of only "
            + "one: list the groups in spec.hostsFrom.groups, where the first match wins"
        )
      }
    }
    let ssh = Self.ssh(of: host, own: SSHShorthand.expanded(in: entry)["ssh"], &context)
    entry["ssh"] = ssh
    return entry
  }

  /// Warns about a host's SSH proxy: without its jump host, a private address can point to another
  /// machine.
  private func warnOfProxy(
    _ host: Host,
    _ entry: YAMLNode,
    hasBastion: Bool,
    _ context: inout DecodingContext
  ) {
    let group = entry["group"]?.text ?? ""
    let layers: [YAMLNode?] = [entry, spec["groups"]?[group], spec["hostDefaults"]]
    guard layers.allSatisfy({ $0?["ssh"]?["jump"] == nil }) else { return }
    var unused: [String] = hasBastion && !host.isBastion ? ["the inventory's bastion"] : []
    for name in ["ansible_ssh_args", "ansible_ssh_common_args", "ansible_ssh_extra_args"] {
      let text: String = host.variables[name]?.text ?? ""
      if text.contains("-J") || text.lowercased().contains("proxy") {
        unused.append("the jump host in the inventory's \(name)")
      } else if text.split(separator: " ").contains(where: { $0.hasPrefix("-F") }) {
        context.warning(
          HostsFrom.path,
          "the file after -F in the inventory's \(name) is not used: name it with --ssh-config"
        )
      }
    }
    for what in unused {
      context.warning(HostsFrom.path, "\(what) is not used: set ssh.jump, or use ssh_config")
    }
  }

  /// Returns the host's `ssh`; the keys of `own` win over Ansible's variables.
  private static func ssh(of host: Host, own: YAMLNode?, _ context: inout DecodingContext)
    -> YAMLNode
  {
    var ssh = own ?? YAMLNode(position: host.node.position, content: .mapping([]))
    guard case .mapping = ssh.content else { return ssh }
    if ssh["address"] == nil, let connection = variable("ansible_connection", of: host, &context) {
      let plugin = String(connection.text?.split(separator: ".").last ?? "")
      if !["ssh", "smart", "paramiko", "paramiko_ssh", "libssh"].contains(plugin) {
        context.error(
          path(host)["ansible_connection"],
          at: connection.position,
          "is not SSH: set ssh.address in the variable \(ownVariable), or put the host into "
            + "spec.hosts instead"
        )
      }
    }
    for key in AnsibleInventory.sshVariables.keys.sorted() where ssh[key] == nil {
      guard let name = host.variable(forSSH: key)?.name,
        let value = variable(name, of: host, &context)
      else { continue }
      // Ansible also accepts a quoted port.
      let port: Int? = key == "port" ? Int(value.text ?? "") : nil
      ssh[key] = port.map { value.holding(String($0), .plain) } ?? value
    }
    if ssh["address"] == nil { ssh["address"] = host.node }
    return ssh
  }

  /// Returns a variable's value; nil if the host lacks the variable, or after reporting an error.
  private static func variable(_ name: String, of host: Host, _ context: inout DecodingContext)
    -> YAMLNode?
  {
    guard let value = host.variables[name], !value.isNull else { return nil }
    guard AnsibleInventory.isUnresolved(value) else { return value }
    context.error(
      path(host)[name],
      at: value.position,
      "has a template or a value from Ansible Vault, which ansible-inventory does not resolve: "
        + "write the value itself"
    )
    return nil
  }

  private static func path(_ host: Host) -> SpecPath { SpecPath("hosts", host.name) }
}
