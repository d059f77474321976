// SPDX-License-Identifier: Apache-2.0

import AWS
import Components
import EKSDiagnosis
import Facts
import Spec
import Values

/// Finds out whether an EKS cluster knows instances by their private DNS names or by their IDs.
///
/// The cluster itself is asked, because nodes may read neither access entries nor aws-auth.
struct InstanceNaming: Sendable {
  let membership: EKSMembership
  let cluster: ClusterSpec

  /// Completes the instances that have not joined yet; a node never changes its name.
  ///
  /// If the cluster does not answer or knows no such node, the answer of an earlier run stands. The
  /// checks of the connection and of the join explain these faults.
  func complete(
    _ facts: inout [String: HostFacts],
    recorded: [String: HostFacts],
    in fleet: Fleet
  ) async throws {
    // The in-tree provider ignores the kubelet's name, and registers the private DNS name.
    guard let eks = cluster.controlPlane.eks,
      membership.cloudProvider(at: cluster.kubernetes.version.minor) == .external
    else { return }
    let open: [String: InstanceIdentity] = facts.compactMapValues(\.instance)
      .filter { $1.naming == nil }
    let answers = try await fleet.each(of: Array(open.keys)) { try await knownNode($0, eks) }
    for (host, instance) in open {
      if let node = try? answers[host]?.get() {
        facts[host]?.instance?.takeNaming(from: node)
      } else {
        facts[host]?.instance?.naming =
          recorded.values.compactMap(\.instance).first { $0.id == instance.id }?.naming
      }
    }
  }

  /// Asks from the host, because this machine may not reach a private endpoint.
  private func knownNode(_ member: Fleet.Member, _ eks: EKSSpec) async throws -> String? {
    let token: Sensitive = try await member.withInstance(
      eks,
      settings: EKSKubeconfig.environment(of: membership)
    ) { try await $0.token(cluster: membership.cluster).token }
    let script: Sensitive = JoinProbe(membership, nodeName: "", runtimeUnit: "")
      .user(of: token, authority: membership.authority)
    return try JoinEvidence.parse(try await member.output(of: script.revealText())).knownNode
  }
}
