// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Resources
import Spec
import Values

/// The real components that the simulation needs.
enum SimulatedRendering {
  private static let known = Memo<Input, [StagedResource]>()

  @Sendable static func resources(_ context: HostContext) throws -> [StagedResource] {
    let resources = try known.result(for: Input(context)) { try render(context) }
    guard context.scope == .everything,
      context.facts.hasFirewall || context.cluster.showsMetrics
        || !context.cluster.openGroups.isEmpty
    else { return resources }
    return try (resources + PodRoutes.resources(context)).sorted { $0.stage < $1.stage }
  }

  private static func render(_ context: HostContext) throws -> [StagedResource] {
    let version = context.cluster.kubernetes.version
    // A host with a runtime counts as a node.
    let unit = Unit(name: "containerd.service", reason: "")
    let runtime =
      context.host.roles.contains(.worker) ? [StagedResource(.workers, .unit(unit))] : []
    return try runtime + names(context)
      + DesiredState.resources(
        for: context,
        components: [
          Etcd.self, EtcdSnapshots.self, APIServer.self, Kubelet.self, MemberCredentials.self,
        ]
      ).map { item in
        // The last line tells for which version the unit was written.
        guard case .file(let unit) = item.resource else { return item }
        var file = unit
        guard file.path.hasSuffix(".service"),
          !file.path.contains("etcd")
        else { return item }
        file.content = .open(file.bytes + Array("# \(version)\n".utf8))
        return StagedResource(item.stage, .file(file))
      }
  }

  /// A file represents the lines in /etc/hosts, on the hosts that get some.
  private static func names(_ context: HostContext) -> [StagedResource] {
    let text = EtcdServers.hostLines(context).map { "\($0)\n" }.joined()
    guard context.scope == .everything, !text.isEmpty else { return [] }
    return [StagedResource(.prepare, .file(File(path: "/etc/hosts", text: text, reason: "")))]
  }

  /// Everything in a context that these components use.
  private final class Input: Hashable, Sendable {
    /// Without workers, which these components do not know of.
    let cluster: ClusterSpec
    let host: HostSpec
    let scope: HostContext.Scope
    /// The contents of the user's files, whose paths differ between sequences.
    let files: [[UInt8]?]
    /// Of the facts, only these vary and matter.
    let paths: [String]
    /// Without the certificates of other hosts.
    let pki: PKIBundle
    let podSubnet: PerFamily<CIDR>?
    let binaries: [String: BinaryFile]
    let hasSnapshots: Bool
    let initialCluster: EtcdInitialCluster?
    let identity: EtcdIdentity?

    init(_ context: HostContext) {
      var cluster = context.cluster
      cluster.hosts.removeAll { $0.roles.count == 1 && $0.roles.contains(.worker) }
      for index in cluster.hosts.indices {
        cluster.hosts[index].roles.remove(.worker)
        cluster.hosts[index].system = SystemSpec()
        cluster.hosts[index].taints = []
      }
      cluster.manifests = []
      cluster.charts = []
      cluster.upgrade = UpgradeSpec()
      self.cluster = cluster
      var host = context.host
      files = host.system.files.compactMap(\.from).map { try? context.userFiles.bytes(of: $0) }
      host.system = SystemSpec()
      self.host = host
      scope = context.scope
      paths = context.facts.paths
      var pki = context.pki
      let suffix = "@\(context.host.name)"
      pki.leaves = pki.leaves.filter { leaf in
        let name = leaf.key.description
        return name.hasSuffix(suffix) || !name.contains("@")
      }
      self.pki = pki
      podSubnet = context.podSubnets[context.host.name]
      binaries = context.binaries
      hasSnapshots = context.installed.contains(
        ResourceID(kind: Directory.kind, name: EtcdSnapshots.directory)
      )
      initialCluster = context.etcdInitialCluster
      identity = context.etcdIdentity
    }

    static func == (left: Input, right: Input) -> Bool {
      left.paths == right.paths && left.initialCluster == right.initialCluster
        && left.identity == right.identity && left.files == right.files
        && left.podSubnet == right.podSubnet && left.host == right.host && left.pki == right.pki
        && left.binaries == right.binaries && left.cluster == right.cluster
        && left.hasSnapshots == right.hasSnapshots && left.scope == right.scope
    }

    func hash(into hasher: inout Hasher) {
      hasher.combine(host.nodeIP)
      hasher.combine(host.roles)
      hasher.combine(podSubnet)
      hasher.combine(identity)
      hasher.combine(files)
      hasher.combine(cluster.kubernetes.version)
      hasher.combine(paths.count)
      for host in cluster.hosts {
        hasher.combine(host.nodeIP)
        hasher.combine(host.roles)
      }
      hasher.combine(pki.leaves.values.reduce(0) { $0 ^ $1.certificate.hashValue })
    }
  }
}
