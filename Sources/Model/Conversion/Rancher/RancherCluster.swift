// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The cluster-wide settings in the files of k3s or RKE2, on top of the tool's defaults.
struct RancherCluster {
  let tool: RancherTool
  let nodes: [RancherNode]
  /// The source position for notes about defaults.
  let root: Source
  let servers: [RancherNode]
  /// By key, flag and value: the index of the first node that lacks that setting, if it is not 0.
  private var firstWithout: [[String]: Int] = [:]

  init(tool: RancherTool, nodes: [RancherNode], root: Source) {
    self.tool = tool
    self.nodes = nodes
    self.root = root
    servers = nodes.filter(\.isServer)
    // Use a scratch draft: reading a flag registers it for tracking, which only its converter
    // should do.
    var scratch = SpecDraft()
    for (index, node) in nodes.enumerated() {
      for key in ["kubelet-arg", "kube-proxy-arg"] {
        for flag in node.flags(key, &scratch) {
          let setting: [String] = [key, flag.name, flag.value]
          if firstWithout[setting, default: 0] == index { firstWithout[setting] = index + 1 }
        }
      }
    }
  }

  /// The values of a key on all servers.
  subscript(_ key: String) -> [Source] { servers.flatMap { $0[key] } }

  func on(_ key: String) -> [Source] { servers.compactMap { $0.on(key) } }

  /// Whether the cluster is k3s with its default database, which allows only one server.
  var hasSQLite: Bool {
    tool == .k3s && on("cluster-init").isEmpty && self["server"].isEmpty
      && self["datastore-endpoint"].isEmpty
  }

  func convert(into draft: inout SpecDraft) {
    networks(&draft)
    RancherAddons(self, &draft).convert(into: &draft)
    proxy(&draft)
    for server in servers { components(of: server, &draft) }
    snapshots(&draft)
    security(&draft)
  }

  /// Whether a node's flag may apply to all nodes; if not, it is omitted.
  func isShared(_ flag: Flag, in key: String, _ draft: inout SpecDraft) -> Bool {
    if let node = nodes.dropFirst(firstWithout[[key, flag.name, flag.value]] ?? 0).first {
      draft.leaveOut(flag.source, "\(SpecDraft.oneValue), and \(node.file) differs")
      return false
    }
    draft.remark(flag.source, SpecDraft.oneValue)
    return true
  }

  private func networks(_ draft: inout SpecDraft) {
    let keys = [
      ("cluster-cidr", "podCIDR", "10.42.0.0/16"), ("service-cidr", "serviceCIDR", "10.43.0.0/16"),
    ]
    for (theirs, ours, usual) in keys {
      draft.set(SpecDraft.network[ours], .string(usual), .kept)
      for server in servers {
        NetworkConverter.set(
          network: ours,
          server[theirs].first,
          server[theirs].dropFirst().first,
          in: &draft
        )
      }
    }
    let services = draft.value(at: SpecDraft.network["serviceCIDR"])?.string ?? ""
    if let dns = CIDR(String(services.prefix { $0 != "," }))?.address(at: 10) {
      for source in self["cluster-dns"] { draft.same(source, as: .string(dns.description)) }
    }
    for source in self["cluster-domain"] {
      draft.copy(source, to: SpecDraft.network["dnsDomain"], .kept)
    }
    for source in self["service-node-port-range"] {
      NetworkConverter.set(nodePorts: source.text ?? "", from: source, in: &draft)
    }
    for port in self["https-listen-port"] where !draft.same(port, as: 6443) {
      draft.set(
        SpecDraft.controlPlane["apiPort"],
        SpecDraft.scalar(port.text ?? ""),
        from: port,
        .kept
      )
    }
    for source in self["tls-san"] {
      for name in FlagReader.names(in: source, &draft) {
        NetworkConverter.add(names: name, in: &draft)
      }
    }
    // Clients may use these addresses, but they still get a warning: no node has them.
    for source in self["node-external-ip"] + self["advertise-address"] {
      for text in (source.text ?? "").split(separator: ",") where IPAddress(String(text)) != nil {
        draft.add(SpecDraft.controlPlane["extraSANs"], .string(String(text)))
      }
    }
  }

  private func proxy(_ draft: inout SpecDraft) {
    let proxy = SpecDraft.network["proxy"]
    let paths = [
      "proxy-mode": proxy["mode"], "ipvs-scheduler": proxy["config"]["ipvs"]["scheduler"],
      "ipvs-strict-arp": proxy["config"]["ipvs"]["strictARP"],
    ]
    for node in nodes {
      for flag in node.flags("kube-proxy-arg", &draft) {
        if flag.name == "metrics-bind-address", ["0.0.0.0", "0.0.0.0:10249"].contains(flag.value) {
          MetricsConverter.openMetrics(flag.source, in: &draft)
        } else if flag.name == "bind-address" {
          draft.same(flag.source, as: "0.0.0.0")
          draft.leaveOut(flag.source, "kube-proxy takes the host's nodeIP")
        } else if let path = paths[flag.name], isShared(flag, in: "kube-proxy-arg", &draft) {
          draft.set(path, SpecDraft.scalar(flag.value), from: flag.source)
        }
      }
    }
    for source in on("disable-kube-proxy") { draft.set(proxy["mode"], "none", from: source) }
  }

  private func components(of server: RancherNode, _ draft: inout SpecDraft) {
    let apiServer = SpecDraft.controlPlane["apiServer"]
    let components = [
      ("kube-apiserver-arg", apiServer), ("etcd-arg", SpecPath("etcd")),
      ("kube-controller-manager-arg", SpecDraft.controlPlane["controllerManager"]),
      ("kube-scheduler-arg", SpecDraft.controlPlane["scheduler"]),
    ]
    let files =
      server.flags("audit-policy-file", as: "audit-policy-file")
      + server.flags("pod-security-admission-config-file", as: "admission-control-config-file")
    for (key, path) in components {
      let flags = (path == apiServer ? files : []) + server.flags(key, &draft)
      FlagConverter.set(flags: flags, of: path, in: &draft)
    }
    if let source = server.on("etcd-expose-metrics") {
      MetricsConverter.openMetrics(source, in: &draft)
    }
  }

  private func snapshots(_ draft: inout SpecDraft) {
    let path = SpecPath("etcd", "snapshots")
    if hasSQLite {
      draft.remark(root, routine: "etcd", "the database is etcd, with snapshots, instead of SQLite")
    }
    draft.set(path["keep"], 5)
    for source in self["etcd-snapshot-retention"] {
      // In the spec, 0 would turn the snapshots off.
      guard let count = Int(source.text ?? ""), count > 0 else { continue }
      draft.set(path["keep"], .integer(count), from: source)
    }
    for source in on("etcd-disable-snapshots") { draft.set(path["keep"], 0, from: source) }
    for source in self["etcd-snapshot-schedule-cron"] {
      guard let hours = Self.hours(ofCron: source.text ?? "") else { continue }
      draft.set(path["hours"], .integer(hours), from: source)
      draft.remark(source, "the spec keeps the interval, but not the time of day")
    }
  }

  /// Returns the hours between two runs; nil if the schedule has no fixed hourly interval.
  private static func hours(ofCron text: String) -> Int? {
    let fields = text.split(separator: " ").map { String($0) }
    guard fields.count == 5, Int(fields[0]) != nil, fields[2...].allSatisfy({ $0 == "*" }) else {
      return ["@hourly": 1, "@daily": 24, "@weekly": 168][text]
    }
    if fields[1].hasPrefix("*/") { return Int(fields[1].dropFirst(2)).map { min($0, 24) } }
    if fields[1] == "*" { return 1 }
    return Int(fields[1]) == nil ? nil : 24
  }

  private func security(_ draft: inout SpecDraft) {
    for source in self["secrets-encryption-provider"] {
      draft.copy(source, to: SpecPath("secretsEncryption", "provider"))
    }
    for node in nodes {
      for profile in node["profile"] {
        draft.leaveOut(profile, "all hosts get the settings of docs/security.md")
      }
    }
    for profile in self["profile"] where profile.text?.hasPrefix("cis") == true {
      draft.set(SpecDraft.controlPlane["podSecurity"], "restricted", from: profile)
      draft.warn(
        profile,
        "RKE2's NetworkPolicy objects for default, kube-public "
          + "and kube-system are missing: add them to spec.manifests"
      )
    }
  }
}
