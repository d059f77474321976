// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Spec
import Values

/// Why the routes of the pod network `bridge` will probably not connect the pods of two hosts.
package enum PodNetworkBlocker: Sendable, Equatable {
  /// The cloud's network drops packets that have pod addresses.
  case cloud(Cloud)
  /// A router is between the two named hosts, and would need routes to the pod subnets.
  case subnets([String])
  /// A switch routes and announces only the interfaces of its own configuration.
  case switches

  /// Returns the pod network that works despite this blocker.
  package func workaround(in network: NetworkSpec) -> CNIType {
    self == .switches && !network.hasIPv6 ? .vxlan : .flannel
  }

  /// Returns nil if the facts show no blocker; the spec's pod network is not considered.
  package init?(cluster: ClusterSpec, facts: [String: HostFacts]) {
    // Control planes count because API servers connect to pods; etcd members do not.
    let hosts = cluster.hosts.filter { !$0.roles.isDisjoint(with: [.worker, .controlPlane]) }
      .compactMap { host in facts[host.name].map { (spec: host, facts: $0) } }
    if let cloud = hosts.compactMap(\.facts.cloud).first {
      self = .cloud(cloud)
      return
    }
    if hosts.contains(where: { $0.spec.profile(by: $0.facts) == .eos }) {
      self = .switches
      return
    }
    // Hosts that advertise a loopback interface address run a routing protocol that can advertise
    // the pod subnets as well.
    let areRouted = hosts.contains { $0.facts.hiddenAddresses?.contains($0.spec.nodeIP) == true }
    guard !areRouted else { return nil }
    // A subnet that contains the lowest and highest addresses contains all of them.
    let ordered = hosts.map(\.spec).sorted { $0.nodeIP < $1.nodeIP }
    let ends = [ordered.first, ordered.last].compactMap(\.self)
    for (host, facts) in hosts {
      // With DHCPv6, the address of a host does not reveal its subnet.
      guard let subnets = facts.subnets,
        host.nodeIP.family == .ipv4 || !subnets.contains(CIDR(only: host.nodeIP))
      else { continue }
      let far = ends.first { end in !subnets.contains { $0.contains(end.nodeIP) } }
      if let far, far.name != host.name {
        self = .subnets([host.name, far.name])
        return
      }
    }
    return nil
  }

  /// Returns a warning before the first `up` if the default pod network will probably not work.
  static func warning(cluster: ClusterSpec, facts: [String: HostFacts]) -> String? {
    guard cluster.network.routesPods, cluster.manages(.podNetwork),
      facts.values.allSatisfy({ $0.manifestCluster == nil && $0.foreign.isEmpty }),
      let blocker = PodNetworkBlocker(cluster: cluster, facts: facts),
      blocker != .switches || cluster.hosts.count > 1
    else { return nil }
    let why =
      switch blocker {
      case .cloud(let cloud):
        "the network of \(cloud.rawValue) usually drops packets with pod addresses"
      case .subnets(let hosts):
        "\(hosts.joined(separator: " and ")) are in different subnets, and the routers between them "
          + "would need routes to the pod subnets"
      case .switches: "EOS does not route to the Linux bridge of a switch's pods"
      }
    return "pods on different hosts will probably not reach each other: \(why); set "
      + "`network: {cni: {type: \(blocker.workaround(in: cluster.network).rawValue)}}` in the spec "
      + "now, because the pod network cannot be changed after the first `up`"
  }
}
