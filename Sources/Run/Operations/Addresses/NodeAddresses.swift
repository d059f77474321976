// SPDX-License-Identifier: Apache-2.0

import Facts
import Values

/// Chooses the addresses by which the hosts of a cluster reach each other.
enum NodeAddresses {
  typealias Address = HostNetworks.Address

  /// A host, and the addresses that it has reported.
  struct Host {
    var name: String
    /// The address that the user logs in to.
    var named: IPAddress?
    var addresses: [Address]
    /// The interface that the user has asked for.
    var interface: String?
    /// Its addresses in the cluster so far.
    var previous: [IPAddress] = []
    var isSwitch: Bool = false
  }

  /// Interfaces of containers, pods and virtual machines, which cannot reach other hosts.
  private static let localBridges = [
    "docker", "podman", "cni", "virbr", "lxcbr", "lxdbr", "incusbr", "flannel", "kube-", "cilium",
    "vxlan.calico", "vxlan-v6.calico", "nodelocaldns", "kubewright",
  ]

  /// Returns an address for each host, in the same order and of one IP family, IPv4 if possible.
  ///
  /// It uses the first of these that all hosts have: the SSH addresses that the user gave, the
  /// loopback addresses of switches, addresses in one subnet, addresses on the default route's
  /// interface, any addresses.
  /// - Throws: `Failure` or `Failures` (`preflight`) if the hosts have no such addresses.
  static func choose(for hosts: [Host]) throws -> [IPAddress] {
    let own = ownAddresses(of: hosts)
    let families = [IPAddress.Family.ipv4, .ipv6].map { family in
      own.map { $0.filter { $0.address.family == family } }
    }
    for lists in families {
      let named = zip(hosts, lists).map { host, list in
        list.filter { $0.address == host.named }
      }
      // Prefer a switch's loopback address, which survives the failure of a link. Other hosts keep
      // their SSH address.
      let loopbacks = zip(hosts, lists).map { host, list in
        list.filter { host.isSwitch ? isLoopback($0) : $0.address == host.named }
      }
      let main = lists.map(mainAddresses)
      let subnets = (main.first ?? []).map { first in
        main.map { $0.filter { $0.subnet == first.subnet } }
      }
      let outward = main.map { $0.filter(\.hasDefaultRoute) }
      if let found = firstComplete([named, loopbacks] + subnets + [outward]) { return found }
    }
    if let found = firstComplete(families.map { $0.map(mainAddresses) }) { return found }
    let faults = zip(hosts, own).filter(\.1.isEmpty).map { host, _ in
      Failure(
        .preflight,
        host: host.name,
        "has no unique address that the other hosts can reach",
        why: host.addresses.map(\.address.description).joined(separator: ", "),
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

  /// Returns an address of `family` for each host, by name, in a cluster that has `peers` already.
  ///
  /// In order of preference: the host's previous address if it still has it, an address in a peer's
  /// subnet, an address of its `nodeInterface` (the SSH address, or else the first), and the result
  /// of `choose(for:)`.
  /// - Throws: `Failure` or `Failures` (`preflight`) if hosts have no such address.
  static func choose(_ family: IPAddress.Family, for hosts: [Host], beside peers: Set<IPAddress>)
    throws -> [String: IPAddress]
  {
    var chosen: [String: IPAddress] = [:]
    var open: [Host] = []
    var faults: [Failure] = []
    for host in hosts {
      var narrowed = host
      narrowed.addresses = host.addresses.filter {
        $0.address.family == family && !peers.contains($0.address)
          && $0.interface == host.interface ?? $0.interface
      }
      let usable = narrowed.addresses.map(\.address)
      if usable.isEmpty {
        faults.append(lacking(family, on: host))
      } else if let kept = host.previous.first(where: { usable.contains($0) }) {
        chosen[host.name] = kept
      } else if host.interface != nil {
        chosen[host.name] =
          near(peers, among: narrowed.addresses, named: host.named)
          ?? usable.first { $0 == host.named } ?? usable[0]
      } else {
        open.append(narrowed)
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    let settled = peers.union(chosen.values)
    for (host, own) in zip(open, ownAddresses(of: open)) {
      chosen[host.name] = near(settled, among: own, named: host.named)
    }
    let rest = open.filter { chosen[$0.name] == nil }
    for (host, address) in zip(rest, try choose(for: rest)) { chosen[host.name] = address }
    return chosen
  }

  /// Returns IPv4, unless a host can only use IPv6.
  static func family(of hosts: [Host]) -> IPAddress.Family {
    let needsIPv6 = zip(hosts, ownAddresses(of: hosts)).contains { host, own in
      let usable =
        host.interface == nil ? own : host.addresses.filter { $0.interface == host.interface }
      return !usable.isEmpty && usable.allSatisfy { $0.address.family == .ipv6 }
    }
    return needsIPv6 ? .ipv6 : .ipv4
  }

  private static func near(_ peers: Set<IPAddress>, among list: [Address], named: IPAddress?)
    -> IPAddress?
  {
    let found = list.filter { own in peers.contains { own.subnet.contains($0) } }
    return (found.first { $0.address == named } ?? mainAddresses(found).first)?.address
  }

  private static func lacking(_ family: IPAddress.Family, on host: Host) -> Failure {
    let place = host.interface.map { " on its nodeInterface \($0)" } ?? ""
    let found = host.addresses.map { "\($0.address) on \(TerminalText.escape($0.interface))" }
    return Failure(
      .preflight,
      host: host.name,
      "has no \(family == .ipv4 ? "IPv4" : "IPv6") address of its own\(place)",
      why: found.isEmpty ? nil : "it has " + found.joined(separator: ", "),
      remedy: "give the host such an address, or set its nodeInterface or nodeIP in the spec"
    )
  }

  /// Returns each host's unique addresses; behind NAT, all hosts may have 10.0.2.15.
  static func ownAddresses(of hosts: [Host]) -> [[Address]] {
    var owners: [IPAddress: Int] = [:]
    for host in hosts {
      for address in Set(host.addresses.map(\.address)) {
        owners[address, default: 0] += 1
      }
    }
    return hosts.map { host in
      host.addresses.filter { owners[$0.address] == 1 && !isLocalBridge($0.interface) }
    }
  }

  /// EOS names the interface Loopback0 `lo0`.
  private static func isLoopback(_ address: Address) -> Bool {
    address.interface.hasPrefix("lo") && address.interface.dropFirst(2).allSatisfy(\.isNumber)
  }

  private static func isLocalBridge(_ interface: String) -> Bool {
    // Docker names the bridge of a network after the first 12 digits of its ID.
    localBridges.contains(where: interface.hasPrefix)
      || interface.hasPrefix("br-") && interface.dropFirst(3).count(where: \.isHexDigit) == 12
  }

  /// Returns the first address of each interface, starting with the default route's interface.
  ///
  /// Secondary addresses of an interface often move between hosts.
  static func mainAddresses(_ list: [Address]) -> [Address] {
    var seen: Set<String> = []
    let main = list.filter { seen.insert($0.interface).inserted }
    return main.filter(\.hasDefaultRoute) + main.filter { !$0.hasDefaultRoute }
  }

  /// Returns the first choice that has an address for every host.
  private static func firstComplete(_ choices: [[[Address]]]) -> [IPAddress]? {
    choices.first { !$0.contains(where: \.isEmpty) }?.compactMap { $0.first?.address }
  }
}
