// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A host has lost the address that its certificates, etcd and routes refer to.
enum AddressLost: HostRule {
  static let name = "address-lost"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let lost = host.conflicts.first(where: { $0.kind == .address })?.failure else {
      return []
    }
    let address = host.spec.nodeIP
    let isEndpoint = evidence.cluster.controlPlane.endpoint?.host == address.description
    let keys = isEndpoint ? "nodeIP and controlPlane.endpoint" : "nodeIP"
    return [
      Finding(
        .broken,
        .host(host.name),
        lost.what,
        evidence: [lost.why ?? ""],
        remedies: [
          "restore the host's address",
          "write the new address into \(keys), and run `kubewright up`",
        ]
      )
    ]
  }
}
