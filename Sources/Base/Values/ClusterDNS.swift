// SPDX-License-Identifier: Apache-2.0

/// The address of the cluster's DNS service.
package struct ClusterDNS: Sendable, Equatable {
  package let address: IPAddress
  /// How the address was chosen.
  package let source: String

  /// Takes the tenth address of the service network, like EKS and kubeadm; nil if there is none.
  package init?(serviceNetwork: CIDR, source: String) {
    guard let address = serviceNetwork.address(at: 10) else { return nil }
    self.address = address
    self.source = "the tenth address of \(serviceNetwork) (\(source))"
  }

  /// Derives the address if the service network is unknown.
  ///
  /// EKS uses 10.100.0.0/16, or 172.20.0.0/16 if the VPC is in 10/8 (awslabs/amazon-eks-ami, al2
  /// bootstrap.sh). The host's address alone is not enough: it may be in a secondary network.
  package init(host: IPAddress, vpcNetworks: [CIDR]) {
    let ten = CIDR(base: IPAddress(raw: 10 << 24), prefix: 8)
    if let network = vpcNetworks.first(where: { ten.overlaps($0) }) {
      address = Self.inside
      source = "fallback: the VPC's network \(network) lies in \(ten)"
    } else if ten.contains(host) {
      address = Self.inside
      source = "fallback: the host's address \(host) is in \(ten)"
    } else {
      address = Self.outside
      source = "fallback: the host's address \(host) is not in \(ten)"
    }
  }

  private static let outside = IPAddress(raw: 10 << 24 | 100 << 16 | 10)
  private static let inside = IPAddress(raw: 172 << 24 | 20 << 16 | 10)
}
