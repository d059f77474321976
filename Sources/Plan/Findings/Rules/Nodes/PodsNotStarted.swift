// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A node is Ready, but does not even start pods that have no dependencies outside the node.
enum PodsNotStarted: HostRule {
  static let name: String = "pods-not-started"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let node = host.node, !node.waitingPods.isEmpty else { return [] }
    return [
      Finding(
        .broken,
        .pods(host.name),
        "does not start the pod \(node.waitingPods.brief)",
        evidence: Array(node.stuckPods.map(\.message).distinct.prefix(2)),
        log: "kubelet.service",
        repair: Remedies.up + ", which restores its files",
        remedies: [Remedies.log(of: "kubelet", on: host.name)]
      )
    ]
  }
}
