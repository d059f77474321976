// SPDX-License-Identifier: Apache-2.0

package import Components
package import Spec
package import Values

/// Decides which addresses and pod subnets from Node objects are used to configure other hosts.
///
/// A kubelet can write both to its Node, so the spec and the state directory take precedence.
package struct ReportedNodes: Sendable {
  /// The subnets to keep, by node name.
  package private(set) var subnets: [String: PerFamily<CIDR>]
  /// The nodes outside the spec that get a route and open ports.
  package private(set) var others: [OtherNode] = []
  package private(set) var warnings: [String] = []

  /// `addresses` has the recorded addresses of leaving hosts; the hosts in `removed` have already
  /// left.
  package init(
    _ nodes: [RunningCluster.Node],
    in cluster: ClusterSpec,
    recorded: [String: PerFamily<CIDR>],
    addresses: [String: IPAddress],
    removed: Set<String>
  ) {
    let hosts: Set<String> = Set(cluster.hosts.map(\.name))
    let present: Set<String> = hosts.union(nodes.map(\.name))
    subnets = recorded
    var owners: [CIDR: String] = [:]
    for (name, own) in recorded where present.contains(name) {
      for subnet in own.all { owners[subnet] = name }
    }
    var found: [OtherNode] = []
    // The hosts of the spec take their subnets first.
    for node in nodes.filter({ hosts.contains($0.name) })
      + nodes.filter({ !hosts.contains($0.name) })
    {
      let isHost: Bool = hosts.contains(node.name)
      let title: String = "the node \(TerminalText.escape(node.name))"
      guard isHost || !removed.contains(node.name) else {
        warnings.append(
          "\(title) belongs to a removed host, and gets no route and no open port; if somebody else "
            + "has the machine, run `kubewright revoke --host \(TerminalText.escape(node.name))`"
        )
        continue
      }
      if let reported = node.podSubnet, reported != recorded[node.name] {
        // If a host of the spec has no recorded subnet, its node's reported subnet is kept
        // unchecked. `PodSubnets` then fails if that subnet does not match the spec's pod network.
        let fault: String? =
          isHost && recorded[node.name] == nil
          ? nil : Self.fault(of: reported, for: node.name, owners, cluster.network)
        if let fault {
          warnings.append("skipped the pod subnet \(reported) of \(title), because \(fault)")
        } else {
          for subnet in recorded[node.name]?.all ?? [] { owners[subnet] = nil }
          for subnet in reported.all { owners[subnet] = node.name }
          subnets[node.name] = reported
        }
      }
      guard !isHost, let address = node.address else { continue }
      let known: IPAddress = addresses[node.name] ?? address.first
      found.append(
        OtherNode(
          name: node.name,
          address: known == address.first ? address : PerFamily(known),
          podSubnet: node.podSubnet == nil ? nil : subnets[node.name]
        )
      )
    }
    others = cluster.otherNodes(in: found)
  }

  private static func fault(
    of subnets: PerFamily<CIDR>,
    for node: String,
    _ owners: [CIDR: String],
    _ network: NetworkSpec
  ) -> String? {
    let families: [NetworkSpec] = network.byFamily
    guard subnets.all.count == families.count,
      zip(subnets.all, families).allSatisfy({
        $1.podCIDR.contains($0.base) && $0.prefix == $1.nodePrefix
      })
    else { return "it does not match network.podCIDR and network.nodePrefix" }
    return subnets.all.compactMap { owners[$0] }.first { $0 != node }.map {
      "it belongs to \(TerminalText.escape($0))"
    }
  }
}
