// SPDX-License-Identifier: Apache-2.0

import Facts
import Values

/// A private network in which each host of a new cluster has an address.
struct PrivateNetwork {
  let network: CIDR
  /// In the order of the hosts.
  let addresses: [IPAddress]

  /// The ranges of RFC 1918, RFC 6598, RFC 2544 and RFC 4193.
  private static let ranges: [CIDR] = [
    "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "198.18.0.0/15", "fc00::/7",
  ].compactMap { CIDR($0) }

  static func isPublic(_ address: IPAddress) -> Bool { !ranges.contains { $0.contains(address) } }

  /// Returns the smallest shared network; nil if there is none, or only one host.
  ///
  /// `known` has each host's subnets and route destinations. Routes count, because some providers
  /// give each host a /32.
  static func shared(by hosts: [NodeAddresses.Host], knowing known: [Set<CIDR>]) -> Self? {
    guard hosts.count > 1, let first = known.first else { return nil }
    let own: [[IPAddress]] = NodeAddresses.ownAddresses(of: hosts).map { list in
      NodeAddresses.mainAddresses(list).map(\.address).filter { !isPublic($0) }
    }
    func rank(_ network: CIDR) -> (Int, IPAddress) {
      (network.hostBits, network.base)
    }
    let common: Set<CIDR> = known.reduce(first) { $0.intersection($1) }
    for network in common.sorted(by: { rank($0) < rank($1) }) {
      let found: [IPAddress] = own.compactMap { list in list.first { network.contains($0) } }
      if found.count == hosts.count { return Self(network: network, addresses: found) }
    }
    return nil
  }
}
