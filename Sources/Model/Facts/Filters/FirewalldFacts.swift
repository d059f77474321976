// SPDX-License-Identifier: Apache-2.0

extension HostFacts {
  /// Whether a firewall drops incoming packets of any IP family.
  package var hasFirewall: Bool { filtersInput || filtersIPv6Input == true }
}

/// A running firewalld.
package struct FirewalldFacts: Sendable, Hashable, Codable {
  /// Such as `0.6.3`; empty if it is unknown.
  package var version: String
  /// Whether its backend is iptables (CentOS 7) instead of nftables.
  package var usesIPTables: Bool = false

  /// The first two numbers of the version; missing ones are 0.
  package var release: (major: Int, minor: Int) {
    let numbers = version.split(separator: ".").prefix(2).map { Int($0) ?? 0 }
    return (numbers.first ?? 0, numbers.count > 1 ? numbers[1] : 0)
  }
}
