// SPDX-License-Identifier: Apache-2.0

import Spec
package import Values

/// Looks for the firewall rule or route behind findings that packet loss would explain.
extension Evidence {
  private static let trafficRules: Set<String> = [
    NodeCannotReachAPI.name, KubeletUnreachable.name, TrafficFails.name, RouteDiverted.name,
    ProxyUnsynced.name, EtcdIsolated.name, APIUnreachable.name,
    LeaderMissing.name, ControllerIdle.name, AddonDown.name, NodeNotReady.name, ChecksFail.name,
  ]

  func mayBeBlocked(_ finding: Finding) -> Bool {
    // A finding without a log means that the service is simply stopped, not waiting for a peer.
    let waitsForPeer: Bool =
      [ServerDown.name, EtcdDown.name].contains(finding.rule) && finding.log != nil
    return finding.severity == .broken && !finding.hasDifferences
      && (waitsForPeer || finding.isAboutTraffic || Self.trafficRules.contains(finding.rule))
  }

  /// The peer hosts of the failing connections.
  var pathEnds: [String] {
    let failed: [String] = probes.filter { !$0.works }.flatMap { [$0.source, $0.host] }
      .compactMap(\.self)
    let servers: [HostEvidence] = hosts.filter { $0.spec.roles != [.worker] }
    return Array((servers.map(\.name) + failed + hosts.map(\.name)).distinct.prefix(12))
  }

  /// The addresses for which each host looks up the kernel's route.
  package var trafficAddresses: [IPAddress] {
    let names: [String] = suspects
    let ends: [HostEvidence] = hosts.filter { names.contains($0.name) }
    let pods: [IPAddress] = ends.flatMap { $0.node?.subnets ?? [] }.compactMap { $0.address(at: 2) }
    let all: [IPAddress] =
      probes.filter { !$0.works }.compactMap(\.address).prefix(12)
      + [cluster.network.apiServiceAddress] + ends.flatMap(\.spec.nodeIPs.all) + pods
    return Array(all.distinct.prefix(48))
  }

  /// Inserts the traffic blocks of all hosts before the first finding that they may explain.
  func addingBlocks(to findings: [Finding]) -> [Finding] {
    guard let index = findings.firstIndex(where: mayBeBlocked) else { return findings }
    let subnets: [CIDR] = hosts.flatMap { $0.node?.subnets ?? [] }
    var all: [Finding] = findings
    var others: [Finding] = []
    for host in hosts {
      let blocks: [TrafficBlock] = Array(
        TrafficBlock.all(in: host.changes.network, of: cluster, subnets: subnets).prefix(3)
      )
      guard !blocks.isEmpty else { continue }
      var finding: Finding = Finding(
        .broken,
        .machine(host.name, what: "traffic"),
        "blocks traffic of the cluster",
        evidence: blocks.map(\.what),
        remedies: blocks.map {
          "on \(host.name), exclude the cluster from it, or remove it with `\($0.command)`"
        }
      )
      finding.rule = "traffic-blocked"
      if host.name == all[index].host {
        all[index].evidence += finding.evidence
        all[index].remedies.insert(contentsOf: finding.remedies, at: 0)
      } else {
        others.append(finding)
      }
    }
    all.insert(contentsOf: others, at: all[index] == findings[index] ? index : index + 1)
    return all
  }
}
