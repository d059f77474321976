// SPDX-License-Identifier: Apache-2.0

package import Conversion
package import Engine
import Facts
import PKI
import Planner
package import Spec
import Transport
import Values

/// Takes over a kubeadm or hand-built cluster: describes it as a spec, and copies its keys.
///
/// It changes nothing on the hosts. `up` then replaces static pods and other services with
/// Kubewright's services.
package struct AdoptOperation: Sendable {
  private let name: String
  /// Empty, or with a trailing slash.
  private let directory: String
  private let fleet: Fleet
  private let state: StateDirectory
  private let events: EventSink

  /// `file` is the path of the new spec; the files that the spec references are written next to it.
  package init(name: String, file: String, fleet: Fleet, events: @escaping EventSink) {
    self.name = name
    directory = file.lastIndex(of: "/").map { String(file[...$0]) } ?? ""
    self.fleet = fleet
    state = StateDirectory(besideSpec: file, cluster: name)
    self.events = events
  }

  /// - Throws: `Failure` or `Failures` with everything that blocks the adoption; nothing is written
  ///   then.
  package func run() async throws -> (spec: ClusterSpec, settings: ClusterAdoption) {
    await events(.phase("read the cluster"))
    let found = try await fleet.all { member in
      let facts = try await member.access.probe().facts
      if let owner = facts.manifestCluster {
        throw Failure(
          .preflight,
          host: member.spec.name,
          "belongs to the cluster '\(owner)' of Kubewright already",
          remedy: "it needs no adoption; " + MissingKeys.remedy
        )
      }
      let files: ClusterFiles = try await Self.read(ClusterFiles.script, on: member)
      return ExistingHost(ssh: member.spec.ssh, facts: facts, files: files)
    }
    var hosts: [ExistingHost] = fleet.members.compactMap { found[$0.spec.name] }
    let nodes: [String] = try ExistingCluster(name: name, hosts: hosts).nodeNames
    if let server = hosts.firstIndex(where: { $0.flags(of: "kube-apiserver") != nil }) {
      for start in stride(from: 0, to: nodes.count, by: 10) {
        let script: String = ClusterFiles.script(forKubeletsOf: Array(nodes[start...].prefix(10)))
        hosts[server].files.add(try await Self.read(script, on: fleet.members[server]))
      }
    }
    let cluster = try ExistingCluster(name: name, hosts: hosts)
    let (spec, settings) = try cluster.takeover()
    let copies = AdoptedFiles(of: settings, in: directory)
    try copies.requireFree()
    let keys = try AdoptedKeys(cluster: cluster).read()
    try state.create()
    try PKIStore(directory: state.pki).takeOver(
      authorities: keys.authorities,
      serviceAccountKey: keys.serviceAccount,
      encryptionKeys: cluster.encryption.keys
    )
    let directories: [String: String]? = AdoptedHosts(cluster: cluster).etcdData(spec)
    // Record that etcd already has data, so that no later run bootstraps an empty one.
    try state.record(etcd: EtcdRecord().after(.adopt(directories: directories)))
    try state.record(podSubnets: ExistingNetwork(cluster: cluster).podSubnets(spec))
    try state.update { record in
      record.adopt(kubeletsOf: spec.hosts(with: .worker))
      record.keep(defaultsOf: spec)
    }
    try Checkout(ofSpec: directory + "cluster.yaml").ignoreSecrets(and: settings.secrets)
    try copies.write()
    for note in cluster.losses(spec) + settings.warnings {
      await events(.note("warning: after `up`, \(note)"))
    }
    if let endpoint = spec.controlPlane.endpoint, !cluster.answersHealthChecks,
      !spec.hosts.contains(where: { $0.nodeIP.description == endpoint.host })
    {
      await events(
        .note(
          "warning: after `up`, API servers answer unauthenticated health checks with 401: before "
            + "you run it, let \(endpoint) accept that, or check the port only"
        )
      )
    }
    for note in settings.notes { await events(.note("note: \(note)")) }
    return (spec, settings)
  }

  /// Runs a script that reads cluster files; errors must not quote its output, which contains keys.
  private static func read(_ script: String, on member: Fleet.Member) async throws -> ClusterFiles {
    let result = try await member.transport.run(
      script: script,
      deadline: .seconds(120),
      onLine: { _ in }
    )
    guard result.exitCode == 0 else {
      throw Failure(
        .step,
        host: member.spec.name,
        "cannot read the files of its cluster",
        why: result.standardError,
        remedy: "log in as root, or as a user who may run sudo"
      )
    }
    return try ClusterFiles(result.standardOutput)
  }
}
