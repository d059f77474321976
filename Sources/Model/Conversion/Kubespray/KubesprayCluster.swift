// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// The hosts and variables of a kubespray inventory, as the converters read them.
struct KubesprayCluster {
  let inventory: AnsibleInventory
  /// The hosts with a role; control planes come first.
  let hosts: [AnsibleInventory.Host]
  let variables: AnsibleVariables
  /// The source position for notes about defaults.
  let root: Source
  /// Each variable's value, from the first host that defines it.
  private var shared: [String: Source] = [:]

  init(_ inventory: AnsibleInventory, root: Source, files: [InputFile]) {
    let members = inventory.hosts.filter { !Self.roles(of: $0).isEmpty }
    let servers = members.filter { Self.roles(of: $0).contains(.controlPlane) }
    self.root = root
    self.inventory = inventory
    hosts = servers + members.filter { !Self.roles(of: $0).contains(.controlPlane) }
    variables = AnsibleVariables(
      inventory.hosts.filter { !Self.roles(of: $0).isEmpty || $0.isBastion },
      files: files,
      start: root.position
    )
    for host in hosts { shared.merge(variables.ofHosts[host.name] ?? [:]) { first, _ in first } }
  }

  /// Returns a variable of the whole cluster, from the first host that has it.
  subscript(_ name: String) -> Source? { shared[name] }

  /// Returns a Boolean variable that the caller converts whether it is true or false.
  func isOn(_ name: String, _ draft: inout SpecDraft, usually usual: Bool = false) -> Bool {
    guard let source = self[name], let value = source.ansibleBool else { return usual }
    draft.same(source, as: source.node.value)
    return value
  }

  // MARK: Roles

  static let clusterGroups: [String] = ["k8s_cluster", "k8s-cluster"]
  static let nodeGroups: [String] = ["kube_node", "kube-node"]

  /// Returns the roles of a host's groups, under both their old and new names.
  ///
  /// kubespray joins every host of `k8s_cluster`.
  static func roles(of host: AnsibleInventory.Host) -> [Role] {
    let groups: [(role: Role, names: [String])] = [
      (.etcd, ["etcd"]), (.controlPlane, ["kube_control_plane", "kube-master"]),
      (.worker, nodeGroups),
    ]
    let roles: [Role] = groups.filter { $0.names.contains(where: host.groups.contains) }.map {
      $0.role
    }
    let joins: Bool = clusterGroups.contains(where: host.groups.contains)
    return joins && roles.allSatisfy { $0 == .etcd } ? roles + [.worker] : roles
  }

  // MARK: Networks

  /// The variables and defaults of an IP family.
  struct Family {
    let address: String
    let suffix: String
    let pods: String
    let services: String
    let prefix: String
  }

  private static let ipv4 = Family(
    address: "ip",
    suffix: "",
    pods: "10.233.64.0/18",
    services: "10.233.0.0/18",
    prefix: "24"
  )
  private static let ipv6 = Family(
    address: "ip6",
    suffix: "_ipv6",
    pods: "fd85:ee78:d8a6:8607::1:0/112",
    services: "fd85:ee78:d8a6:8607::1000/116",
    prefix: "120"
  )

  var podNetwork: String { self["kube_network_plugin"]?.text ?? "calico" }

  func families(_ draft: inout SpecDraft) -> [Family] {
    let isDual = isOn("enable_dual_stack_networks", &draft)
    var found = isOn("ipv4_stack", &draft, usually: true) ? [Self.ipv4] : []
    if isOn("ipv6_stack", &draft, usually: isDual) { found.append(Self.ipv6) }
    return found
  }
}
