// SPDX-License-Identifier: Apache-2.0

package import Values

/// An address or a route of a host, as `ip -o` prints it.
package struct AddressOrRoute: Sendable, Equatable, Codable {
  package enum Kind: Sendable, Equatable, Codable {
    case address(IPAddress)
    case route(gateway: IPAddress?)
  }

  package var kind: Kind
  /// The subnet of the address, or the destination of the route.
  package var network: CIDR
  /// nil for a route that drops packets.
  package var interface: String?

  package init(_ kind: Kind, network: CIDR, interface: String?) {
    self.kind = kind
    self.network = network
    self.interface = interface
  }

  /// Types of routes that have no next hop, from ip-route(8).
  static let withoutTarget: Set<String> = [
    "unreachable", "prohibit", "throw", "broadcast", "multicast", "anycast",
  ]

  /// Reads `2: eth0 inet 192.0.2.11/24 brd 192.0.2.255 scope global eth0`.
  init?(address words: [String]) {
    guard words.count >= 4, let subnet = Self.network(words[3]),
      let address = IPAddress(String(words[3].prefix { $0 != "/" }))
    else { return nil }
    self.init(.address(address), network: subnet, interface: words[1])
  }

  /// Reads `[TYPE] TARGET via GATEWAY dev INTERFACE`; returns nil for a default route.
  init?(route words: [String]) {
    // A VPN replaces the default route with a few huge ones, such as 0.0.0.0/1 and 128.0.0.0/1.
    guard let first = words.first, !Self.withoutTarget.contains(first),
      let target = words.prefix(2).compactMap(Self.network).first, target.prefix >= 8
    else { return nil }
    self.init(
      .route(gateway: Self.values(of: "via", in: words).first.flatMap { IPAddress($0) }),
      network: target,
      interface: Self.values(of: "dev", in: words).first
    )
  }

  /// Splits a line of `ip -o`, which prints a backslash in place of a line break.
  static func words(_ line: some StringProtocol) -> [String] {
    line.split { $0.isWhitespace || $0 == "\\" }.map { String($0) }
  }

  static func values(of key: String, in words: [String]) -> [String] {
    zip(words, words.dropFirst()).filter { $0.0 == key }.map(\.1)
  }

  /// Parses an address with or without a prefix length.
  static func network(_ text: String) -> CIDR? {
    let parts = text.split(separator: "/", maxSplits: 1)
    guard let address = parts.first.flatMap({ IPAddress(String($0)) }) else { return nil }
    guard parts.count == 2 else { return CIDR(only: address) }
    guard let length = Int(parts[1]), (1...address.family.width).contains(length) else {
      return nil
    }
    return CIDR(base: address, prefix: length)
  }
}

extension AddressOrRoute: CustomStringConvertible {
  /// `address 10.0.0.1/24 on eth1`, `route to 10.0.0.0/24 via 192.0.2.1 on eth0`.
  package var description: String {
    let place = interface.map { " on \($0)" } ?? ""
    return switch kind {
    case .address(let address): "address \(address)/\(network.prefix)\(place)"
    case .route(let gateway): "route to \(network)\(gateway.map { " via \($0)" } ?? "")\(place)"
    }
  }
}
