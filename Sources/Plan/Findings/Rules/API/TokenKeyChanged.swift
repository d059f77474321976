// SPDX-License-Identifier: Apache-2.0

import Values

/// An API server has a different signing key, so it rejects the pods' service account tokens.
enum TokenKeyChanged: HostRule {
  static let name = "token-key-changed"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let key = sample.tokenKey, !evidence.tokenKeys.isEmpty, !evidence.tokenKeys.contains(key)
    else { return [] }
    return [
      Finding(
        .broken,
        .machine(host.name, what: name),
        "its service account signing key is not the one in the state directory",
        remedies: [
          "if somebody has rotated it, get their state directory",
          "if the host's key is the wrong one, run `mv /etc/kubernetes/pki/sa.pub /root` there, and "
            + Remedies.up,
        ]
      )
    ]
  }
}
