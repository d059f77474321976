// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Pairs the files of k3s or RKE2 with the hosts that the user names: each file belongs to one
/// host.
struct RancherHosts {
  private struct Host {
    let node: RancherNode?
    let isServer: Bool
    var login: SSHSpec?
  }

  /// The keys that other hosts could share.
  private static let settings = [
    "node-label", "node-taint", "kubelet-arg", "resolv-conf", "flannel-iface", "docker",
  ]

  private let cluster: RancherCluster
  private let hosts: [Host]

  /// Assigns each file the SSH target that it names; the other targets go to servers first, in
  /// order.
  init(cluster: RancherCluster, logins: [SSHSpec]) {
    let agents = cluster.nodes.filter { !$0.isServer }
    let servers = cluster.hasSQLite || logins.count - agents.count < 3 ? 1 : 3
    var hosts = cluster.servers.map { Host(node: $0, isServer: true) }
    while hosts.count < servers { hosts.append(Host(node: nil, isServer: true)) }
    hosts += agents.map { Host(node: $0, isServer: false) }
    while hosts.count < logins.count { hosts.append(Host(node: nil, isServer: false)) }
    let paired = HostConverter.pair(logins, with: hosts.map { $0.node?.addresses ?? [] })
    for index in hosts.indices { hosts[index].login = paired[index] }
    self.cluster = cluster
    self.hosts = hosts
  }

  func convert(into draft: inout SpecDraft) throws {
    HostConverter.keepSwap(in: &draft)
    var taken = Set(cluster.nodes.flatMap(\.addresses))
    var number: Int = 0
    for (index, host) in hosts.enumerated() {
      try Task.checkCancellation()
      let path = SpecDraft.hosts[index]
      let source = host.node?["node-name"].last
      number = max(number, index + 1)
      while taken.contains("node-\(number)") { number += 1 }
      let name = source?.text?.lowercased() ?? "node-\(number)"
      taken.insert(name)
      draft.set(path["name"], .string(name), from: source, .kept)
      if let login = host.login { HostConverter.set(ssh: login, of: path, in: &draft) }
      roles(of: host, path, &draft)
      if let node = host.node {
        let role = host.isServer ? "server" : "agent"
        draft.remark(
          node.root,
          "assumed to be the file of the \(role) \(host.login?.address ?? name)"
        )
        address(of: node, host.login, path, &draft)
        let shared = group("\(role)-\(index + 1)", of: node, path, &draft)
        settings(of: node, host: path, shared: shared ?? path, &draft)
      }
      HostConverter.requireSSH(of: path, in: &draft)
    }
    HostConverter.remarkOnNames(at: cluster.root, in: &draft)
    guard hosts.contains(where: { $0.login == nil }) else { return }
    draft.remark(
      cluster.root,
      "the files have no SSH credentials: complete spec.hosts, or name all hosts: "
        + "kubewright init --from FILE USER@HOST…"
    )
  }

  /// Servers run pods, and have no taint unless their file has one.
  private func roles(of host: Host, _ path: SpecPath, _ draft: inout SpecDraft) {
    guard host.isServer else { return draft.set(path["roles"], ["worker"], .kept) }
    let keys: [(role: Role, key: String)] = [
      (.etcd, "disable-etcd"), (.controlPlane, "disable-apiserver"), (.worker, "disable-agent"),
    ]
    let roles = keys.filter { host.node?.on($0.key) == nil }.map { $0.role }
    let sources: [Source?] = keys.map { host.node?.on($0.key) }
    draft.set(path["roles"], .strings(roles.map(\.rawValue)), from: sources, .kept)
    for key in ["disable-controller-manager", "disable-scheduler"] {
      draft.same(host.node?[key].last, as: .bool(!roles.contains(.controlPlane)))
      draft.leaveOut(host.node?[key].last, "the component runs wherever an API server runs")
    }
  }

  private func address(
    of node: RancherNode,
    _ login: SSHSpec?,
    _ path: SpecPath,
    _ draft: inout SpecDraft
  ) {
    let sources = node["node-ip"]
    guard !sources.isEmpty else { return }
    let address = JSONValue.string(sources.compactMap(\.text).joined(separator: ","))
    for source in sources { draft.set(path["nodeIP"], address, from: source, .kept) }
    for source in node["advertise-address"] { draft.same(source, as: address) }
    if let login, !node.addresses.contains(login.address.lowercased()) {
      draft.remark(sources.first, "check that \(login.address) has this address")
    }
  }

  /// Returns a group for a node's settings if there are hosts without a file, which may need the
  /// same settings.
  private func group(
    _ name: String,
    of node: RancherNode,
    _ host: SpecPath,
    _ draft: inout SpecDraft
  )
    -> SpecPath?
  {
    let keys = Self.settings.filter { !node[$0].isEmpty }
    guard !keys.isEmpty, hosts.count > cluster.nodes.count else { return nil }
    draft.set(SpecPath("groups", name), [:], .kept)
    draft.set(host["group"], .string(name), .kept)
    draft.warn(
      node.root,
      "only one host gets this file's \(keys.joined(separator: ", ")): add `group: \(name)` to the "
        + "others that need the same"
    )
    return SpecPath("groups", name)
  }

  private func settings(
    of node: RancherNode,
    host: SpecPath,
    shared: SpecPath,
    _ draft: inout SpecDraft
  ) {
    var flags = node.flags("node-label", as: "node-labels")
    flags += node.flags("node-taint", as: "register-with-taints")
    flags += node.flags("resolv-conf", as: "resolv-conf")
    for flag in node.flags("kubelet-arg", &draft) {
      switch flag.name {
      case "node-ip", "hostname-override", "provider-id":
        FlagConverter.set(flags: [flag], of: host["kubelet"], host: host, in: &draft)
      case "feature-gates", "cloud-provider":
        if cluster.isShared(flag, in: "kubelet-arg", &draft) { flags.append(flag) }
      default: flags.append(flag)
      }
    }
    FlagConverter.set(flags: flags, of: shared["kubelet"], host: shared, in: &draft)
    if !draft.has(host["nodeIP"]) {
      draft.copy(node["flannel-iface"].last, to: shared["nodeInterface"])
    }
    if let source = node.on("docker") {
      draft.set(shared["runtime"]["engine"], "docker", from: source)
    }
  }
}
