// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
import Planner
package import Spec
import Values

extension [String: HostFacts] {
  /// The names of nodes that differ from their host's name, by host name.
  ///
  /// Only EKS has such nodes: it names them after their instance's private DNS name or ID, or
  /// their registration in AWS Systems Manager.
  package var nodeNames: [String: String] { compactMapValues(\.nodeName) }

  /// Gives instances the private DNS name that EC2 reported to an earlier run.
  ///
  /// That name lasts as long as the instance, whereas the name in the metadata changes with the
  /// VPC's DHCP options.
  mutating func keepNodeNames(of recorded: Self) {
    let previous = recorded.values.compactMap(\.instance)
      .filter { InstanceIdentity.isPrivateDNSName($0.hostname) }
    for (host, found) in self {
      guard let known = previous.first(where: { $0.id == found.instance?.id }) else { continue }
      self[host]?.instance?.hostname = known.hostname
    }
  }

  /// Gives instances their IPv6 address if the nodes of the EKS cluster have IPv6 addresses.
  mutating func takeNodeAddresses(in membership: EKSMembership) {
    guard membership.isIPv6 else { return }
    for (host, found) in self {
      if let address = found.instance?.ipv6Address { self[host]?.instance?.address = address }
    }
  }
}

extension ClusterSpec {
  /// Returns the spec with the names and addresses of the cluster's nodes.
  package func namedAsNodes(_ facts: [String: HostFacts]) -> ClusterSpec {
    var cluster = withAddresses(facts)
    for (index, host) in hosts.enumerated() {
      cluster.hosts[index].name = facts[host.name]?.nodeName ?? host.name
    }
    return cluster
  }

  /// Returns the spec with unspecified node IPs filled in from the instance metadata.
  func withAddresses(_ facts: [String: HostFacts]) -> ClusterSpec {
    var cluster = self
    for (index, host) in hosts.enumerated() where host.nodeIP == .unspecified {
      cluster.hosts[index].nodeIP = facts[host.name]?.instance?.address ?? .unspecified
    }
    return cluster
  }
}
