// SPDX-License-Identifier: Apache-2.0

import Values

/// The API server cannot reach a kubelet, which breaks `kubectl logs` and `kubectl exec`.
enum KubeletUnreachable: HostRule {
  static let name = "kubelet-unreachable"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let error = host.node?.proxyError else { return [] }
    let open: String = "open its port 10250 for the control planes"
    return [
      Finding(
        .broken,
        .node(host.name),
        "the API server does not reach its kubelet, so logs and exec fail",
        evidence: [error.why ?? error.what],
        log: "kubelet.service",
        repair: Remedies.up + ", which restores certificates and permissions",
        remedies: [open],
        assuming: [open: .kubeletPortIsClosed]
      )
    ]
  }
}
