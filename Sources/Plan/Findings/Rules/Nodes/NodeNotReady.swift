// SPDX-License-Identifier: Apache-2.0

import Spec

/// A node is not Ready, although the services of its host run.
enum NodeNotReady: HostRule {
  static let name = "node-not-ready"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let node = host.node, !node.isReady else { return [] }
    let needsNetwork = node.lacksNetwork && !evidence.cluster.manages(.podNetwork)
    return [
      Finding(
        .broken,
        .node(host.name),
        node.lacksNetwork ? "its node has no pod network" : "its node is not Ready",
        evidence: [node.reason],
        log: node.lacksNetwork ? nil : "kubelet.service",
        repair: needsNetwork ? nil : Remedies.up + ", which restores its files",
        remedies: [
          needsNetwork
            ? "install a pod network, or repair its pod on this node"
            : Remedies.log(of: "kubelet", on: host.name)
        ]
      )
    ]
  }
}
