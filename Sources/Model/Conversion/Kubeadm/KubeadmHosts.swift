// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts kubeadm's InitConfiguration and JoinConfigurations, each of which describes one node.
struct KubeadmHosts {
  private struct Host {
    let isServer: Bool
    /// The host's index in `nodes`.
    let node: Int?
  }

  /// Kubelet flags whose values are unique to each node.
  private static let ownFlags = ["node-ip", "hostname-override", "provider-id"]

  private let nodes: [Source]
  private let root: Source?
  private let hasEndpoint: Bool

  init(_ documents: [Source], hasEndpoint: Bool) {
    nodes =
      documents.filter(Self.isInit) + documents.filter { $0["kind"]?.text == "JoinConfiguration" }
    root = documents.first
    self.hasEndpoint = hasEndpoint
  }

  private static func isInit(_ node: Source) -> Bool { node["kind"]?.text == "InitConfiguration" }

  /// Returns the settings of a node's API server; nil for a worker.
  private static func server(_ node: Source) -> Source? {
    isInit(node) ? node : node["controlPlane"].flatMap { $0.node.isNull ? nil : $0 }
  }

  var bindPorts: [Source] { nodes.compactMap { Self.server($0)?["localAPIEndpoint"]?["bindPort"] } }

  /// Returns one host for each document if the counts match; otherwise hosts share documents.
  private func hosts(count: Int) -> [Host] {
    var own = nodes.indices.map { Host(isServer: Self.server(nodes[$0]) != nil, node: $0) }
    if own.first?.isServer != true { own.insert(Host(isServer: true, node: nil), at: 0) }
    guard count > 0, count != own.count else { return own }
    // A worker's document needs a host.
    let free = own.allSatisfy(\.isServer) ? count : count - 1
    return (0..<count).map { index in
      guard index > 0 else { return own[0] }
      // Without an endpoint, kubeadm has only one control plane.
      let isServer =
        hasEndpoint && SpecExample.roles(ofHost: index, among: free).contains(.controlPlane)
      return own.last { $0.isServer == isServer } ?? Host(isServer: false, node: nil)
    }
  }

  private func isTainted(_ server: Host) -> Bool {
    guard let index = server.node, let list = nodes[index]["nodeRegistration"]?["taints"],
      !list.node.isNull
    else { return true }
    return list.items.contains { $0["effect"]?.text != "PreferNoSchedule" }
  }

  func convert(into draft: inout SpecDraft, logins: [SSHSpec]) {
    let hosts = hosts(count: logins.count)
    for (index, host) in hosts.enumerated() {
      let path = SpecDraft.hosts[index]
      draft.set(path["name"], "node-\(index + 1)", .kept)
      draft.set(path["ssh"], [:], .kept)
      let roles = host.isServer ? Role.allCases : [Role.worker]
      draft.set(path["roles"], .strings(roles.map(\.rawValue)), .kept)
      guard host.node == nil else { continue }
      if host.isServer { draft.add(path["taints"], SpecDraft.controlPlaneTaint) }
      runtime(nodes.first?["nodeRegistration"]?["criSocket"], path, &draft)
    }
    for (number, node) in nodes.enumerated() {
      let paths = hosts.indices.filter { hosts[$0].node == number }.map { SpecDraft.hosts[$0] }
      convert(node, for: paths, &draft)
    }
    let addresses = hosts.indices.map { index -> [String] in
      let text = draft.value(at: SpecDraft.hosts[index]["nodeIP"])?.string ?? ""
      return text.split(separator: ",").map { $0.lowercased() }
    }
    for (index, login) in HostConverter.pair(logins, with: addresses).enumerated() {
      if let login { HostConverter.set(ssh: login, of: SpecDraft.hosts[index], in: &draft) }
      HostConverter.requireSSH(of: SpecDraft.hosts[index], in: &draft)
    }
    if hosts.count > 1, hosts.allSatisfy(\.isServer), hosts.allSatisfy(isTainted) {
      draft.warn(
        root,
        "all hosts are tainted control planes: for your pods, add a worker or remove the taints"
      )
    }
    HostConverter.remarkOnNames(at: root, in: &draft)
    guard logins.isEmpty else { return }
    draft.remark(
      nodes.first ?? root,
      "kubeadm does not list the hosts and their SSH credentials: complete spec.hosts, or name "
        + "them: kubewright init --from FILE USER@HOST…"
    )
  }

  private func convert(_ node: Source, for hosts: [SpecPath], _ draft: inout SpecDraft) {
    guard let first = hosts.first else {
      return draft.leaveOut(node, "no host argument is left for this node")
    }
    let registration = node["nodeRegistration"]
    let server = Self.server(node)
    KubeadmDefaults.compare(node, with: KubeadmDefaults.node, &draft)
    draft.skip(node, "bootstrapTokens", "discovery", "timeouts", "caCertPath", "skipPhases")
    draft.skip(server, "certificateKey")
    draft.skip(registration, "imagePullPolicy", "imagePullSerial", "ignorePreflightErrors")
    draft.leaveOut(node["patches"], "write them as flags, or as kubelet.config")

    var shared = first
    if hosts.count > 1 {
      let group = server == nil ? "workers" : "control-planes"
      shared = SpecPath("groups", group)
      draft.set(shared, [:], .kept)
      draft.remark(registration, "\(hosts.count) hosts get these settings, as the group \(group)")
      for host in hosts { draft.set(host["group"], .string(group), .kept) }
    }
    let flags = FlagReader.flags(in: registration?["kubeletExtraArgs"], &draft)
    taints(registration?["taints"], isServer: server != nil, shared, &draft)
    runtime(registration?["criSocket"], shared, &draft)
    FlagConverter.set(
      flags: flags.filter { !Self.ownFlags.contains($0.name) },
      of: shared["kubelet"],
      host: shared,
      in: &draft
    )

    let own = flags.filter { Self.ownFlags.contains($0.name) }
    let name = registration?["name"]
    let address = server?["localAPIEndpoint"]?["advertiseAddress"]
    // `kubeadm config print` writes 1.2.3.4 as a placeholder.
    let isChosen = !draft.same(address, as: "1.2.3.4", "0.0.0.0", "::")
    guard hosts.count == 1 || Self.isInit(node) else {
      let why = "it is for one node, and \(hosts.count) hosts share this document"
      for source in [name, address] { draft.leaveOut(source, why) }
      for flag in own { draft.leaveOut(flag.source, why) }
      return
    }
    if let text = name?.text {
      draft.set(first["name"], .string(text.lowercased()), from: name, .kept)
    }
    FlagConverter.set(flags: own, of: first["kubelet"], host: first, in: &draft)
    guard isChosen else { return }
    guard let nodeIP = draft.value(at: first["nodeIP"])?.string else {
      return draft.copy(address, to: first["nodeIP"], .kept)
    }
    guard address?.text != nil,
      !draft.same(address, as: .string(String(nodeIP.prefix { $0 != "," })))
    else { return }
    NetworkConverter.add(names: address, in: &draft)
    draft.warn(address, "is only a name in the certificate: the API server advertises the nodeIP")
  }

  private func taints(_ list: Source?, isServer: Bool, _ path: SpecPath, _ draft: inout SpecDraft) {
    // Any list, also an empty one, replaces kubeadm's own taint.
    if isServer, list?.node.isNull != false {
      draft.add(path["taints"], SpecDraft.controlPlaneTaint)
    }
    for taint in list?.items ?? [] {
      guard let key = taint["key"]?.text, let effect = taint["effect"]?.text else { continue }
      let value = taint["value"]?.text.map { "=\($0)" } ?? ""
      draft.add(
        path["taints"],
        "\(key)\(value):\(effect)",
        from: [taint["key"], taint["value"], taint["effect"]]
      )
    }
  }

  private func runtime(_ socket: Source?, _ path: SpecPath, _ draft: inout SpecDraft) {
    guard let text = socket?.text else { return }
    switch String(text.trimmingPrefix("unix://").trimmingPrefix("/var")) {
    case "/run/containerd/containerd.sock": draft.same(socket, as: .string(text))
    case "/run/crio/crio.sock": draft.set(path["runtime"]["engine"], "crio", from: socket)
    case "/run/dockershim.sock", "/run/cri-dockerd.sock":
      HostConverter.set(engine: "docker", of: path, from: socket, in: &draft)
    default: draft.leaveOut(socket, "the socket is determined by the host's runtime.engine")
    }
  }
}
