// SPDX-License-Identifier: Apache-2.0

import Engine
import Facts
import Spec
import Values

/// Chooses the addresses by which the hosts of a new cluster reach each other.
enum NodeAddresses {
  private typealias Address = HostNetworks.Address

  /// Interfaces of containers and virtual machines, which lead to no other host.
  private static let localBridges = [
    "docker", "podman", "cni", "virbr", "lxcbr", "lxdbr", "incusbr",
  ]

  /// Returns an address for each host, in the same order and of one IP family, IPv4 if possible.
  ///
  /// The first of these that all hosts have wins: the addresses that the user named, addresses in
  /// one subnet, the addresses of the default routes, any addresses.
  /// - Throws: `Failure` or `Failures` (`preflight`) if the hosts have no such addresses.
  static func choose(for hosts: [NewCluster.Host]) throws -> [IPAddress] {
    let own = ownAddresses(of: hosts)
    let families = [IPAddress.Family.ipv4, .ipv6].map { family in
      own.map { $0.filter { $0.address.family == family } }
    }
    for lists in families {
      let named = zip(hosts, lists).map { host, list in
        list.filter { $0.address == IPAddress(host.ssh.address) }
      }
      let main = lists.map(mainAddresses)
      let subnets = (main.first ?? []).map { first in
        main.map { $0.filter { $0.subnet == first.subnet } }
      }
      let outward = main.map { $0.filter(\.hasDefaultRoute) }
      if let found = firstComplete([named] + subnets + [outward]) { return found }
    }
    if let found = firstComplete(families.map { $0.map(mainAddresses) }) { return found }
    let faults = zip(hosts, own).filter(\.1.isEmpty).map { host, _ in
      Failure(
        .preflight,
        host: host.argument,
        "has no address that only this host has and that the others can reach",
        why: host.networks.addresses.map(\.address.description).joined(separator: ", "),
        remedy: "name each machine once, and connect the machines to a common network"
      )
    }
    guard faults.isEmpty else { throw Failures(faults) }
    throw Failure(
      .preflight,
      "some hosts have only IPv4 addresses, and others only IPv6 addresses",
      remedy: "give all hosts an address of the same IP family"
    )
  }

  /// Returns the addresses of each host that no other has: behind NAT, all may have 10.0.2.15.
  private static func ownAddresses(of hosts: [NewCluster.Host]) -> [[Address]] {
    var owners: [IPAddress: Int] = [:]
    for host in hosts {
      for address in Set(host.networks.addresses.map(\.address)) {
        owners[address, default: 0] += 1
      }
    }
    return hosts.map { host in
      host.networks.addresses.filter { owners[$0.address] == 1 && !isLocalBridge($0.interface) }
    }
  }

  private static func isLocalBridge(_ interface: String) -> Bool {
    // Docker names the bridge of a network after the first 12 digits of its ID.
    localBridges.contains(where: interface.hasPrefix)
      || interface.hasPrefix("br-") && interface.dropFirst(3).count(where: \.isHexDigit) == 12
  }

  /// Returns the first address of each interface, that of the default route first.
  ///
  /// Further addresses of an interface often move between hosts.
  private static func mainAddresses(_ list: [Address]) -> [Address] {
    var seen: Set<String> = []
    let main = list.filter { seen.insert($0.interface).inserted }
    return main.filter(\.hasDefaultRoute) + main.filter { !$0.hasDefaultRoute }
  }

  /// Returns the first choice that has an address for every host.
  private static func firstComplete(_ choices: [[[Address]]]) -> [IPAddress]? {
    choices.first { !$0.contains(where: \.isEmpty) }?.compactMap { $0.first?.address }
  }
}
