// SPDX-License-Identifier: Apache-2.0

import Spec

/// The API works, but not at the address that a kubelet uses.
enum NodeCannotReachAPI: HostRule {
  static let name = "node-cut-off"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard evidence.api.value != nil, let link = sample.link,
      [.silent, .refused, .unresolved].contains(link.reply)
    else { return [] }
    let isEndpoint = evidence.cluster.controlPlane.endpoint?.description == link.server
    return [
      Finding(
        .broken,
        .link(host.name),
        link.reply == .unresolved
          ? "cannot resolve the name of the API, \(link.server)"
          : "does not reach the API at \(link.server)",
        evidence: [link.error],
        remedies: [
          link.reply == .unresolved
            ? "add the name to DNS, or to system.hostAliases in the spec, and \(Remedies.up)"
            : "check the firewalls on both hosts, and any load balancer in between",
          "if the API has moved, " + (isEndpoint ? "correct controlPlane.endpoint and " : "")
            + Remedies.up,
        ]
      )
    ]
  }
}
