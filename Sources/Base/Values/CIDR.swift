// SPDX-License-Identifier: Apache-2.0

/// An IPv4 or IPv6 network: a base address whose host bits are zero, and a prefix length.
package struct CIDR: Sendable, Hashable, TextCodable, LosslessStringConvertible {
  package static let noun = "IP network"

  package let base: IPAddress
  package let prefix: Int

  /// Creates the network that contains `base`; `prefix` is at most the width of its family.
  package init(base: IPAddress, prefix: Int) {
    self.prefix = prefix
    self.base = base.masked(prefix)
  }

  /// Creates the network with only one address.
  package init(only address: IPAddress) {
    self.init(base: address, prefix: address.family.width)
  }

  /// Parses `ADDRESS/LENGTH`; rejects host bits, because 10.0.0.1/8 is nearly always a mistake.
  package init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(String(parts[0])), let length = Int(parts[1]),
      (0...address.family.width).contains(length), String(length) == parts[1],
      address.masked(length) == address
    else { return nil }
    base = address
    prefix = length
  }

  package var description: String { "\(base)/\(prefix)" }

  package var family: IPAddress.Family { base.family }

  /// The number of host bits in its addresses.
  package var hostBits: Int { family.width - prefix }

  /// The number of addresses, including the first and the last; `.max` if there are more.
  package var count: UInt64 { hostBits < 64 ? 1 << UInt64(hostBits) : .max }

  /// The netmask of an IPv4 network as an address: 255.255.255.0 for /24.
  package var netmask: IPAddress { IPAddress(raw: .max).masked(prefix) }

  /// The last address of the network (the broadcast address of an ordinary IPv4 subnet).
  package var last: IPAddress { base.masked(prefix, last: true) }

  package func contains(_ address: IPAddress) -> Bool {
    address.family == family && address.masked(prefix) == base
  }

  package func overlaps(_ other: CIDR) -> Bool {
    contains(other.base) || other.contains(base)
  }

  /// The address at `offset` from the base, or nil outside the network.
  package func address(at offset: UInt32) -> IPAddress? {
    UInt64(offset) < count ? base.advanced(by: UInt64(offset)) : nil
  }

  /// The subnet with prefix length `length` at `index`, or nil if there is none.
  package func subnet(length: Int, index: UInt32) -> CIDR? {
    guard (prefix...family.width).contains(length),
      length - prefix >= 32 || UInt64(index) < 1 << UInt64(length - prefix)
    else { return nil }
    // The index's bit offset from the right of the 128-bit address.
    let shift = family.width - length
    let offset = UInt64(index).multipliedFullWidth(by: 1 << UInt64(shift % 64))
    let subnet =
      shift >= 64
      ? base.adding(high: offset.low, low: 0) : base.adding(high: offset.high, low: offset.low)
    return CIDR(base: subnet, prefix: length)
  }
}
