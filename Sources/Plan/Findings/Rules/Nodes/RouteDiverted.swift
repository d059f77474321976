// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The kernel ignores the route to a node's pods, because a rule or another route takes precedence.
enum RouteDiverted: HostRule {
  static let name: String = "route-diverted"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let subnets: [CIDR] = evidence.hosts.flatMap { $0.node?.subnets ?? [] }
    let lines: [String] = sample.divertedRoutes.compactMap { address, answer in
      subnets.first { $0.contains(address) }.map { "for \($0), `ip route get` says: \(answer)" }
    }
    guard !lines.isEmpty else { return [] }
    return [
      Finding(
        .broken,
        .pods(host.name),
        "its kernel does not use the cluster's routes to pods",
        evidence: Array(lines.prefix(3)),
        remedies: ["exclude \(evidence.cluster.network.podCIDRs) from the rule or the VPN"]
      )
    ]
  }
}
