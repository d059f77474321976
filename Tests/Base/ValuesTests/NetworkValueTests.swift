// SPDX-License-Identifier: Apache-2.0

import Essentials
import Testing
import Values

struct IPAddressTests {
  @Test(arguments: [
    ("0.0.0.0", 0), ("1.2.3.4", 0x0102_0304), ("192.0.2.1", 0xC000_0201),
    ("255.255.255.255", 0xFFFF_FFFF), ("10.99.100.209", 0x0A63_64D1),
  ])
  func parsesAndPrints(text: String, raw: UInt32) throws {
    let address = try #require(IPAddress(text))
    #expect(address.raw == raw)
    #expect(address.description == text)
    #expect(address.octets.map(String.init).joined(separator: ".") == text)
  }

  @Test(arguments: [
    "", "1", "1.2.3", "1.2.3.4.5", "1.2.3.256", "01.2.3.4", "1.2.3.00", "+1.2.3.4", "-1.2.3.4",
    "1.2.3.4 ", " 1.2.3.4", "1..3.4", "1.2.3.", "0x1.2.3.4", "１.2.3.4", "1.2.3.4\n", "1.2.3.4444",
    ":", ":::", ":1", "1:", "1:2:3:4:5:6:7", "1:2:3:4:5:6:7:8:9", "1::2::3", "::12345", "::g",
    "::+1",
    "fe80::1%eth0", "::ffff:192.0.2.1", "::1.2.3", "1.2.3.4::", "[::1]", "1:2:3:4:5:6:7::8",
  ])
  func rejects(text: String) {
    #expect(IPAddress(text) == nil)
  }

  /// The text that Go's net.IP writes, after another one for the same address.
  @Test(arguments: [
    ("::", "::"), ("::1", "::1"), ("FD00::", "fd00::"), ("fd00:0:0:0:0:0:0:1", "fd00::1"),
    ("2001:db8::0001", "2001:db8::1"), ("2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"),
    ("2001:0:0:1:0:0:0:1", "2001:0:0:1::1"), ("2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1"),
    ("64:ff9b::192.0.2.33", "64:ff9b::c000:221"), ("1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7:8"),
    ("0:0:3:4:5:6:0:0", "::3:4:5:6:0:0"),
  ])
  func writesIPv6AsGoDoes(text: String, canonical: String) throws {
    let address = try #require(IPAddress(text))
    #expect(address.description == canonical && address.family == .ipv6)
    #expect(address.host == "[\(canonical)]")
    #expect(IPAddress(canonical) == address && IPAddress(octets: address.octets) == address)
  }

  @Test func sortsNumerically() throws {
    let texts = ["9.0.0.0", "10.0.0.0", "10.0.0.10", "10.0.0.9"]
    #expect(
      texts.compactMap { IPAddress($0) }.sorted().map(\.description) == [
        "9.0.0.0", "10.0.0.0", "10.0.0.9", "10.0.0.10",
      ]
    )
  }
}

struct HostAndPortTests {
  @Test(
    arguments: [
      ("a.example", "a.example", nil), ("192.0.2.1:53", "192.0.2.1", "53"), ("a:", "a", ""),
      ("[FD00::1]", "fd00::1", nil), ("[fd00::1]:443", "fd00::1", "443"), ("fd00::1", nil, nil),
      ("[fd00::1", nil, nil), ("[fd00::1]443", nil, nil), ("[192.0.2.1]:53", nil, nil),
      ("", "", nil),
    ] as [(String, String?, String?)]
  )
  func splits(_ text: String, host: String?, port: String?) {
    let parts = HostAndPort(text)
    #expect(parts?.host == host && parts?.port == port)
  }
}

struct CIDRTests {
  @Test(arguments: [
    ("0.0.0.0/0", "0.0.0.0", "255.255.255.255", UInt64(1) << 32),
    ("10.0.0.0/8", "255.0.0.0", "10.255.255.255", 1 << 24),
    ("10.10.0.0/22", "255.255.252.0", "10.10.3.255", 1024),
    ("192.0.2.128/31", "255.255.255.254", "192.0.2.129", 2),
    ("192.0.2.1/32", "255.255.255.255", "192.0.2.1", 1),
  ])
  func parsesAndMeasures(text: String, netmask: String, last: String, count: UInt64) throws {
    let network = try #require(CIDR(text))
    #expect(network.description == text)
    #expect(network.netmask.description == netmask)
    #expect(network.last.description == last)
    #expect(network.count == count)
    #expect(network.contains(network.base) && network.contains(network.last))
    #expect(network.address(at: UInt32(truncatingIfNeeded: count - 1)) == network.last)
    #expect(count > UInt32.max || network.address(at: UInt32(count)) == nil)
  }

  @Test(arguments: [
    "", "10.0.0.0", "10.0.0.0/", "/8", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/+8", "10.0.0.0/08",
    "10.0.0.1/8", "10.0.0.0/8/8", "10.0.0/8", "10.0.0.0/8 ", "0.0.0.1/0",
    "10.0.0.0/99999999999999999999",
  ])
  func rejects(text: String) {
    #expect(CIDR(text) == nil)
  }

  @Test(arguments: [
    ("10.0.0.0/8", "10.1.0.0/16", true), ("10.1.0.0/16", "10.0.0.0/8", true),
    ("10.0.0.0/16", "10.1.0.0/16", false), ("0.0.0.0/0", "255.255.255.255/32", true),
    ("10.0.0.0/9", "10.128.0.0/9", false),
  ])
  func overlaps(left: String, right: String, expected: Bool) throws {
    let left = try #require(CIDR(left))
    let right = try #require(CIDR(right))
    #expect(left.overlaps(right) == expected)
  }

  @Test(arguments: [
    ("fd00::/48", "fd00::ffff:ffff:ffff:ffff:ffff", UInt64.max),
    ("fd00:10:96::/112", "fd00:10:96::ffff", 65536), ("fd00::8/127", "fd00::9", 2),
    ("::/0", "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", .max), ("fd00::1/128", "fd00::1", 1),
  ])
  func measuresIPv6(text: String, last: String, count: UInt64) throws {
    let network = try #require(CIDR(text))
    #expect(network.description == text && network.count == count)
    #expect(network.last.description == last)
    #expect(network.contains(network.last) && !network.contains(IPAddress(raw: 0)))
  }

  @Test(
    arguments: [
      ("fd00::/48", 64, 1, "fd00:0:0:1::/64"), ("fd00::/48", 64, 65535, "fd00:0:0:ffff::/64"),
      ("fd00::/48", 64, 65536, nil), ("fd00::/56", 72, 257, "fd00:0:0:1:100::/72"),
      ("fd00::/112", 120, 3, "fd00::300/120"), ("::/0", 128, .max, "::ffff:ffff/128"),
      ("fd00::/48", 129, 0, nil),
    ] as [(String, Int, UInt32, String?)]
  )
  func dividesIPv6(text: String, length: Int, index: UInt32, subnet: String?) throws {
    #expect(try #require(CIDR(text)).subnet(length: length, index: index)?.description == subnet)
  }

  @Test func clearsHostBits() {
    #expect(CIDR(base: IPAddress(raw: 0x0A01_0203), prefix: 16).description == "10.1.0.0/16")
    #expect(CIDR(base: IPAddress(raw: .max), prefix: 0).description == "0.0.0.0/0")
  }

  @Test func subnetsCoverTheNetworkWithoutOverlap() throws {
    let network = try #require(CIDR("10.16.0.0/22"))
    let subnets = (0..<5).map { network.subnet(length: 24, index: $0) }
    #expect(
      subnets.map { $0?.description } == [
        "10.16.0.0/24", "10.16.1.0/24", "10.16.2.0/24", "10.16.3.0/24", nil,
      ]
    )
    #expect(network.subnet(length: 22, index: 0) == network)
    #expect(network.subnet(length: 21, index: 0) == nil)
    #expect(network.subnet(length: 33, index: 0) == nil)
    let all = try #require(CIDR("0.0.0.0/0"))
    #expect(all.subnet(length: 32, index: .max)?.description == "255.255.255.255/32")
    #expect(all.subnet(length: 0, index: 0) == all)
  }

  @Test func roundTripsThroughJSON() throws {
    let networks = ["10.0.0.0/8", "192.0.2.0/24"].compactMap { CIDR($0) }
    let json = try JSONEncoder().encode(networks)
    #expect(try JSONDecoder().decode([CIDR].self, from: json) == networks)
    #expect(throws: InvalidValue.self) {
      try JSONDecoder().decode([CIDR].self, from: Data("[\"10.0.0.1/8\"]".utf8))
    }
    #expect(throws: InvalidValue.self) {
      try JSONDecoder().decode([IPAddress].self, from: Data("[\"10.0.0\"]".utf8))
    }
  }
}
