// SPDX-License-Identifier: Apache-2.0

package import Values

/// The addresses of a host, and the networks that it uses already.
package struct HostNetworks: Sendable, Equatable {
  /// An address that other hosts may be able to reach.
  package struct Address: Sendable, Equatable {
    package var address: IPAddress
    package var subnet: CIDR
    package var interface: String
    /// Whether a default route leads through the interface.
    package var hasDefaultRoute = false
  }

  /// The lasting addresses with global scope, in the kernel's order.
  package private(set) var addresses: [Address] = []
  /// The subnets of all addresses, the targets of all routes, the gateways and the name servers.
  package private(set) var used: Set<CIDR> = []

  package static let script = Shell.library(PackageResources.networks_sh) + "\n"

  /// Flags of IPv6 addresses that will go away, or do not work.
  private static let passing: Set<String> = ["temporary", "deprecated", "dadfailed"]
  /// Types of routes that lead to no machine, from ip-route(8).
  private static let withoutTarget: Set<String> = [
    "unreachable", "prohibit", "throw", "broadcast", "multicast", "anycast",
  ]

  /// Reads the output of `script`, which is untrusted.
  /// - Throws: `Failure` (`preflight`) if it is incomplete.
  package init(_ output: String) throws {
    let lines = output.split(separator: "\n")
    guard let start = lines.firstIndex(of: "kubewright-networks 1"),
      let end = lines.lastIndex(of: "end"), start < end
    else {
      throw Failure(
        .preflight,
        "the host's report about its networks is incomplete",
        remedy: "check that the login shell runs sh, and that nothing stops it early"
      )
    }
    var exits: [IPAddress.Family: Set<String>] = [:]
    for line in lines[(start + 1)..<end] {
      // `ip -o` prints a backslash in place of a line break.
      let all = line.split { $0.isWhitespace || $0 == "\\" }.map(String.init)
      let words = Array(all.dropFirst())
      switch all.first {
      case "address": read(address: words)
      case "route4": exits[.ipv4, default: []].formUnion(read(route: words))
      case "route6": exits[.ipv6, default: []].formUnion(read(route: words))
      case "name-server": used.formUnion(words.compactMap(Self.network))
      default: continue
      }
    }
    for (index, own) in addresses.enumerated() {
      addresses[index].hasDefaultRoute = exits[own.address.family]?.contains(own.interface) == true
    }
  }

  /// Reads `2: eth0 inet 192.0.2.11/24 brd 192.0.2.255 scope global eth0`.
  private mutating func read(address words: [String]) {
    guard words.count >= 4, let subnet = Self.network(words[3]),
      let address = IPAddress(String(words[3].prefix { $0 != "/" }))
    else { return }
    used.insert(subnet)
    used.formUnion(Self.values(of: "peer", in: words).compactMap(Self.network))
    guard Self.values(of: "scope", in: words) == ["global"], Self.passing.isDisjoint(with: words),
      !address.isLoopback, !address.isLinkLocal
    else { return }
    addresses.append(Address(address: address, subnet: subnet, interface: words[1]))
  }

  /// Reads `[TYPE] TARGET via GATEWAY dev INTERFACE`, and returns a default route's interfaces.
  private mutating func read(route words: [String]) -> [String] {
    guard let first = words.first, !Self.withoutTarget.contains(first) else { return [] }
    used.formUnion(Self.values(of: "via", in: words).compactMap(Self.network))
    if first == "default" {
      return Self.values(of: "table", in: words).isEmpty ? Self.values(of: "dev", in: words) : []
    }
    // A VPN replaces the default route with a few huge ones, such as 0.0.0.0/1 and 128.0.0.0/1.
    if let target = words.prefix(2).compactMap(Self.network).first, target.prefix >= 8 {
      used.insert(target)
    }
    return []
  }

  private static func values(of key: String, in words: [String]) -> [String] {
    zip(words, words.dropFirst()).filter { $0.0 == key }.map(\.1)
  }

  /// Parses an address with or without a prefix length.
  private static func network(_ text: String) -> CIDR? {
    let parts = text.split(separator: "/", maxSplits: 1)
    guard let address = parts.first.flatMap({ IPAddress(String($0)) }) else { return nil }
    guard parts.count == 2 else { return CIDR(only: address) }
    guard let length = Int(parts[1]), (1...address.family.width).contains(length) else {
      return nil
    }
    return CIDR(base: address, prefix: length)
  }
}
