// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// Assigns a permanent pod subnet to every host.
///
/// It reuses the subnets of removed hosts only if no other subnet is free.
package enum PodSubnets {
  /// Returns the subnets of all hosts, by host name.
  ///
  /// `recorded` has the subnets that earlier runs assigned. The subnets of the hosts in `gone`,
  /// which are neither in the spec nor nodes, may be reassigned in that order.
  ///
  /// - Throws: `Failure` (`invalidInput`) if the pod network has no free subnet, or if a recorded
  ///   subnet does not fit the spec.
  package static func allocate(
    for cluster: ClusterSpec,
    recorded: [String: PerFamily<CIDR>],
    gone: [String] = []
  ) throws -> [String: PerFamily<CIDR>] {
    for (host, subnets) in recorded.sorted(by: { $0.key < $1.key })
    where (subnets.second != nil) != cluster.network.isDualStack {
      throw Failure(
        .invalidInput,
        host: host,
        "a running cluster cannot change between single-stack and dual-stack",
        why: "Kubernetes never changes the pod subnet of a node, which is \(subnets)",
        remedy: "restore the previous nodeIP, podCIDR and serviceCIDR, or create another cluster"
      )
    }
    let families = cluster.network.byFamily
    let names = Set(cluster.hosts.map(\.name))
    var recorded = recorded
    for host in gone {
      let last = UInt32(max(names.union(recorded.keys).count, 1) - 1)
      let isFull = families.contains {
        $0.podCIDR.subnet(length: $0.nodePrefix, index: last) == nil
      }
      guard isFull else { break }
      recorded[host] = nil
    }
    let first = try allocate(for: cluster, families[0], recorded.mapValues(\.first))
    guard families.count > 1 else { return first.mapValues { PerFamily($0) } }
    let second = try allocate(for: cluster, families[1], recorded.compactMapValues(\.second))
    return Dictionary(
      uniqueKeysWithValues: first.map { ($0, PerFamily($1, second[$0])) }
    )
  }

  /// Allocates the subnets of one IP family.
  private static func allocate(
    for cluster: ClusterSpec,
    _ network: NetworkSpec,
    _ recorded: [String: CIDR]
  ) throws -> [String: CIDR] {
    var given = recorded
    for (host, subnet) in recorded.sorted(by: { $0.key < $1.key }) {
      guard network.podCIDR.contains(subnet.base) else {
        throw Failure(
          .invalidInput,
          host: host,
          "the host's pod subnet \(subnet) is outside network.podCIDR "
            + "\(network.podCIDR)",
          remedy:
            "restore the previous podCIDR: the pod network of a running cluster cannot change"
        )
      }
      // A node's subnet cannot be changed in the API, and its bridge would keep the previous address.
      guard subnet.prefix == network.nodePrefix else {
        throw Failure(
          .invalidInput,
          host: host,
          "the host's pod subnet \(subnet) does not have the prefix /\(network.nodePrefix) of "
            + "network.nodePrefix",
          remedy:
            "restore the previous nodePrefix: the subnets of a running cluster cannot change"
        )
      }
    }
    var next: UInt32 = 0
    var taken = Set(given.values)
    for host in cluster.hosts where given[host.name] == nil {
      while let subnet = network.podCIDR.subnet(length: network.nodePrefix, index: next),
        taken.contains(subnet)
      {
        next += 1
      }
      guard let subnet = network.podCIDR.subnet(length: network.nodePrefix, index: next) else {
        throw Failure(
          .invalidInput,
          host: host.name,
          "network.podCIDR \(network.podCIDR) has no free /\(network.nodePrefix) left",
          remedy: recorded.isEmpty
            ? "use a larger podCIDR or a longer nodePrefix"
            : "first remove another host from the spec, and run `kubewright up`: the pod network of a "
              + "running cluster cannot change"
        )
      }
      given[host.name] = subnet
      taken.insert(subnet)
    }
    return given
  }
}
