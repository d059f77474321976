// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// A node of the cluster that is not a host of the spec, such as a worker that left it.
///
/// It still runs pods, so all hosts need a route to those pods, and must accept its tunnel traffic.
package struct OtherNode: Sendable, Equatable, Codable {
  package var name: String
  package var address: PerFamily<IPAddress>
  /// nil if its pod network assigns addresses by itself.
  package var podSubnet: PerFamily<CIDR>?

  package init(name: String, address: PerFamily<IPAddress>, podSubnet: PerFamily<CIDR>?) {
    self.name = name
    self.address = address
    self.podSubnet = podSubnet
  }
}

extension ClusterSpec {
  /// Returns those of `nodes` that are not hosts of the spec, sorted by name.
  ///
  /// A node with the address of a host is left out: that host has another name now.
  package func otherNodes(in nodes: [OtherNode]) -> [OtherNode] {
    let names = Set(hosts.map(\.name))
    let addresses = Set(hosts.map(\.nodeIP))
    return nodes.filter { !names.contains($0.name) && !addresses.contains($0.address.first) }
      .sorted { $0.name < $1.name }
  }
}
