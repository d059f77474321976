// SPDX-License-Identifier: Apache-2.0

import Facts
import Values

/// The pod network reports that it is unavailable on a node that is still Ready.
enum NetworkUnavailable: HostRule {
  static let name: String = "network-unavailable"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let why = host.node?.networkError else { return [] }
    let patch: String =
      #"{"status":{"conditions":[{"type":"NetworkUnavailable","$patch":"delete"}]}}"#
    return [
      Finding(
        .broken,
        .pods(host.name),
        "its node has the condition NetworkUnavailable, and gets no pods",
        evidence: [why],
        remedies: [
          "repair the pod network's pod there: "
            + "`kubectl get pods -A --field-selector spec.nodeName=\(host.nodeName)`",
          "if a previous pod network has left the condition, remove it with "
            + "`kubectl patch node \(host.nodeName) --subresource status -p \(Shell.quote(patch))`",
        ]
      )
    ]
  }
}
