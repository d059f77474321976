// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

/// Finds workers whose name servers the cluster's DNS cannot use.
struct ResolverConflicts {
  /// Whether CoreDNS depends on the name servers of its node.
  private let isNeeded: Bool
  /// Whether any worker resolves external names, so that pods are expected to resolve them too.
  private let anyResolves: Bool

  private static let remedy =
    "set addons.dns.upstreams to name servers that pods can reach, such as [192.0.2.53]"

  init(cluster: ClusterSpec, hosts: [ProbedHost]) {
    let dns = cluster.addons.dns
    // The DNS add-on is installed only if the spec has its own control plane.
    isNeeded =
      !cluster.hosts(with: .controlPlane).isEmpty && dns.type != DNSType.none
      && dns.upstreams.isEmpty && dns.plugins?.firstRange(of: "forward") == nil
    anyResolves = hosts.contains { $0.isWorker && $0.setup.resolvesNames }
  }

  func conflicts(on host: ProbedHost) -> [Conflict] {
    guard isNeeded, host.isWorker else { return [] }
    if let server = host.setup.localResolver {
      return [
        Conflict(
          // This is only a warning on a switch, whose local DNS cache may have no upstream server.
          host.spec.profile(by: host.facts) == .eos ? .doubtful : .fatal,
          "pods cannot use its name server \(server)",
          why: host.facts.hasNameServer == true
            ? "CoreDNS would forward queries to itself, and stop"
            : "pods cannot resolve names outside the cluster",
          remedy: Self.remedy
        )
      ]
    }
    guard anyResolves, host.facts.hasNameServer == false else { return [] }
    return [
      Conflict(
        .doubtful,
        "has no name server for the DNS pods",
        why:
          """
          DNS pods avoid this node; if most nodes have none, no pod resolves names outside the \
          cluster
          """,
        remedy: Self.remedy
      )
    ]
  }
}
