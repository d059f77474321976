// SPDX-License-Identifier: Apache-2.0

import Spec

/// A worker has no Node object, and its kubelet registers one only when it starts.
enum NodeMissing: HostRule {
  static let name = "node-missing"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard host.spec.roles.contains(.worker), evidence.api.value != nil, host.node == nil else {
      return []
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
