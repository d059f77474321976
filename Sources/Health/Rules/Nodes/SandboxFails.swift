// SPDX-License-Identifier: Apache-2.0

import Spec

/// A node is Ready, but its runtime or its pod network cannot set up pods.
enum SandboxFails: HostRule {
  static let name = "sandbox-fails"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let why = host.node?.sandboxError else { return [] }
    return [
      Finding(
        .broken,
        .pods(host.name),
        "cannot start new pods",
        evidence: [why],
        remedies: [
          Remedies.up + ", which restores plugins and images",
          Remedies.log(of: host.spec.runtime.engine.unit, on: host.name),
        ]
      )
    ]
  }
}
