// SPDX-License-Identifier: Apache-2.0

/// A host works, but has drifted from its state after the last `up`.
enum HostDrift: HostRule {
  static let name: String = "host-drift"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let drift: [String] = host.drift
    guard !drift.isEmpty else { return [] }
    return [
      Finding(
        .advice,
        .machine(host.name, what: name),
        "differs from the last `up`",
        evidence: drift,
        repair: Remedies.up + "; `kubewright plan` shows what it would change",
        remedies: []
      )
    ]
  }
}
