// SPDX-License-Identifier: Apache-2.0

/// `kubectl logs` and `exec` need the way from the API server to the kubelet.
enum KubeletUnreachable: HostRule {
  static let name = "kubelet-unreachable"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let why = host.node?.proxyError else { return [] }
    return [
      Finding(
        .broken,
        .node(host.name),
        "the API server does not reach its kubelet, so logs and exec fail",
        evidence: [why],
        log: "kubelet.service",
        remedies: [
          "open its port 10250 for the control planes",
          Remedies.up + ", which restores its certificate",
        ]
      )
    ]
  }
}
