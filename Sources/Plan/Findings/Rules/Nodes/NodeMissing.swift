// SPDX-License-Identifier: Apache-2.0

import Spec

/// A worker's Node object was deleted.
///
/// The kubelet registers a new one only when it starts, and without the labels that `up` sets.
enum NodeMissing: HostRule {
  static let name = "node-missing"

  /// How many seconds a run may need to label a new node.
  private static let grace: Int = 60

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard host.spec.roles.contains(.worker), evidence.api.value != nil else { return [] }
    if let node = host.node {
      // A node with its pod subnet only waits for a label that is new in the spec.
      let missing: [String] = host.spec.labels.keys.filter { !node.labels.contains($0) }.sorted()
      guard evidence.cluster.manages(.servers), node.subnets.isEmpty, !missing.isEmpty,
        sample.time - node.created >= grace
      else { return [] }
      return [
        Finding(
          .broken,
          .node(host.name),
          "its node has registered without its labels",
          evidence: ["pods that select \(missing.joined(separator: ", ")) cannot run there"],
          remedies: [Remedies.up + ", which sets them"]
        )
      ]
    }
    return [
      Finding(
        .broken,
        .node(host.name),
        "has no node in the cluster",
        log: "kubelet.service",
        repair: Remedies.up + ", which registers it again",
        remedies: [Remedies.log(of: "kubelet", on: host.name)]
      )
    ]
  }
}
