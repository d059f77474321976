// SPDX-License-Identifier: Apache-2.0

import Values

/// The entries of NO_PROXY, as Go programs parse them.
///
/// An entry with a port does not count, because a cluster uses several ports of each host.
///
/// Source: golang.org/x/net/http/httpproxy, Config.NoProxy.
struct NoProxy {
  private let entries: [String]
  private let networks: [CIDR]

  init(_ entries: [String]) {
    self.entries = entries
    networks = entries.compactMap { entry in
      let parts = entry.split(separator: "/")
      guard let address = parts.first.flatMap({ IPAddress(String($0)) }),
        let prefix = parts.count > 1 ? Int(parts[1]) : address.family.width,
        (0...address.family.width).contains(prefix)
      else { return nil }
      return CIDR(base: address, prefix: prefix)
    }
  }

  func covers(_ network: CIDR) -> Bool {
    entries.contains("*") || networks.contains { $0.includes(network) }
  }

  /// Whether connections to an address or a DNS name bypass the proxy.
  func covers(host: String) -> Bool {
    if let address = IPAddress(host) { return address.isLoopback || covers(CIDR(only: address)) }
    let name = host.lowercased()
    return entries.contains { entry in
      let domain = entry.hasPrefix("*.") ? String(entry.dropFirst()) : entry
      return entry == "*" || name == entry
        || name.hasSuffix(domain.hasPrefix(".") ? domain : "." + domain)
    }
  }
}

extension CIDR {
  func includes(_ other: CIDR) -> Bool { prefix <= other.prefix && contains(other.base) }
}
