// SPDX-License-Identifier: Apache-2.0

package import Engine
import Facts
import PKI
import Planner
package import Spec
import Transport
import Values

/// Takes over a cluster of kubeadm, or one made by hand: describes it as a spec, and copies its
/// keys.
///
/// It changes nothing on the hosts. `up` then replaces static pods and other services by its own
/// services.
package struct AdoptOperation: Sendable {
  private let name: String
  private let fleet: Fleet
  private let state: StateFolder
  private let events: EventSink

  package init(name: String, fleet: Fleet, state: StateFolder, events: @escaping EventSink) {
    self.name = name
    self.fleet = fleet
    self.state = state
    self.events = events
  }

  /// - Throws: `Failure` or `Failures` with everything that prevents it; nothing is written then.
  package func run() async throws -> ClusterSpec {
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
      // The output has keys, so no error may quote it.
      let result = try await member.transport.run(
        script: ClusterFiles.script,
        deadline: .seconds(60),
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
      return ExistingCluster.Host(
        ssh: member.spec.ssh,
        facts: facts,
        files: try ClusterFiles(result.standardOutput)
      )
    }
    let cluster = try ExistingCluster(
      name: name,
      hosts: fleet.members.compactMap { found[$0.spec.name] }
    )
    let spec = try cluster.spec()
    let keys = try cluster.keys()
    try state.create()
    try PKIStore(directory: state.pki).takeOver(
      authorities: keys.authorities,
      serviceAccountKey: keys.serviceAccount,
      encryptionKeys: cluster.encryption.keys
    )
    // No later run may start an empty etcd instead.
    try state.record(etcd: EtcdRecord().after(.adopt(folders: cluster.etcdData(spec))))
    try state.record(podSubnets: cluster.podSubnets(spec))
    for note in cluster.losses(spec) { await events(.note("warning: after `up`, \(note)")) }
    if let endpoint = spec.controlPlane.endpoint, !cluster.answersHealthChecks,
      !spec.hosts.contains(where: { $0.nodeIP.description == endpoint.host })
    {
      await events(
        .note(
          "warning: after `up`, API servers answer health checks without credentials with 401: before "
            + "you run it, let \(endpoint) accept that, or check the port only"
        )
      )
    }
    return spec
  }
}
