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

  /// The stable addresses with global scope, in the kernel's order.
  package private(set) var addresses: [Address] = []
  /// The subnets of all addresses, all route destinations, the gateways and the name servers.
  package private(set) var used: Set<CIDR> = []

  package static let script = Shell.library(PackageResources.networks_sh) + "\n"

  /// Flags that mark temporary or unusable IPv6 addresses.
  private static let passing: Set<String> = ["temporary", "deprecated", "dadfailed"]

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
      let all = AddressOrRoute.words(line)
      let words = Array(all.dropFirst())
      switch all.first {
      case "address": read(address: words)
      case "route4": exits[.ipv4, default: []].formUnion(read(route: words))
      case "route6": exits[.ipv6, default: []].formUnion(read(route: words))
      case "name-server": used.formUnion(words.compactMap(AddressOrRoute.network))
      default: continue
      }
    }
    for (index, own) in addresses.enumerated() {
      addresses[index].hasDefaultRoute = exits[own.address.family]?.contains(own.interface) == true
    }
  }

  private mutating func read(address words: [String]) {
    guard let use = AddressOrRoute(address: words), case .address(let address) = use.kind else {
      return
    }
    used.insert(use.network)
    used.formUnion(AddressOrRoute.values(of: "peer", in: words).compactMap(AddressOrRoute.network))
    guard AddressOrRoute.values(of: "scope", in: words) == ["global"],
      Self.passing.isDisjoint(with: words), !address.isLoopback, !address.isLinkLocal
    else { return }
    addresses.append(Address(address: address, subnet: use.network, interface: words[1]))
  }

  /// Reads a route, and returns its interfaces if it is a default route.
  private mutating func read(route words: [String]) -> [String] {
    guard let first = words.first, !AddressOrRoute.withoutTarget.contains(first) else { return [] }
    used.formUnion(AddressOrRoute.values(of: "via", in: words).compactMap(AddressOrRoute.network))
    if let use = AddressOrRoute(route: words) { used.insert(use.network) }
    guard first == "default", AddressOrRoute.values(of: "table", in: words).isEmpty else {
      return []
    }
    return AddressOrRoute.values(of: "dev", in: words)
  }
}
