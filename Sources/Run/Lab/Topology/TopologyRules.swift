// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks that a topology uses names, interfaces and addresses only once.
struct TopologyRules {
  private var machines: Set<String> = []
  private var interfaces: Set<String> = []
  /// The owner of each address.
  private var owners: [IPAddress: String] = [:]

  /// Each `claim` returns the reason for rejecting the claim; nil if it is accepted.
  mutating func claim(machine: String) -> String? {
    machines.insert(machine).inserted ? nil : "the name '\(machine)' is used by an earlier host"
  }

  mutating func claim(interface: String, of machine: String) -> String? {
    interfaces.insert("\(machine):\(interface)").inserted
      ? nil : "the interface \(interface) of '\(machine)' has a cable already"
  }

  /// Claims the address of a machine's eth0.
  mutating func claim(
    _ address: IPAddress,
    of machine: String,
    in management: CIDR
  ) -> String? {
    guard management.contains(address) else {
      return "\(address) is outside the management network \(management)"
    }
    switch address {
    case management.base: return "\(address) is the management network itself"
    case management.last: return "\(address) is the management network's broadcast address"
    case IPAddress(raw: management.base.raw + 1):
      return "\(address) is the operator's own address on the management network"
    default: return claim(address, for: machine)
    }
  }

  /// Claims the address of a link's end.
  mutating func claim(
    _ address: InterfaceAddress,
    on end: String,
    _ management: CIDR
  ) -> String? {
    guard !address.network.overlaps(management) else {
      return "\(address) overlaps the management network \(management)"
    }
    return claim(address.address, for: end)
  }

  /// Assigns the first free address from `offset` on to `machine`.
  mutating func freeAddress(
    in management: CIDR,
    from offset: UInt32,
    for machine: String
  ) -> IPAddress? {
    // Small networks do not have this offset, so the search starts after the operator's address.
    let start = UInt64(offset) < management.count - 1 ? offset : 2
    for offset in Array(start..<UInt32(management.count - 1)) + Array(2..<max(2, start)) {
      let address = IPAddress(raw: management.base.raw + offset)
      if owners[address] == nil {
        owners[address] = machine
        return address
      }
    }
    return nil
  }

  /// Returns why the ends of a link are incompatible; nil if they are compatible.
  static func problem(of link: NetworkLink) -> String? {
    var machines: Set<String> = []
    for end in link.ends where !machines.insert(end.machine).inserted {
      return "the link connects '\(end.machine)' to itself"
    }
    let addresses = link.ends.compactMap(\.address)
    if let first = addresses.first,
      let other = addresses.first(where: { $0.network != first.network })
    {
      return "\(other) is not in the network of the other end, \(first.network)"
    }
    return nil
  }

  private mutating func claim(_ address: IPAddress, for owner: String) -> String? {
    if let other = owners[address] { return "\(address) is the address of '\(other)' already" }
    owners[address] = owner
    return nil
  }
}
