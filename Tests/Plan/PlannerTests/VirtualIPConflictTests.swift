// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@testable import Facts

/// A control plane at 192.0.2.2/24, and a worker at 192.0.2.1.
@Suite struct VirtualIPConflictTests {
  private static let holder = "virtual-ip 192.0.2.10\naddress 192.0.2.10/32"

  @Test(arguments: [
    ("192.0.2.10", "", HostConflictTests.Verdict.nothing),
    ("192.0.2.10", holder, .nothing),
    ("192.0.2.10", "address 192.0.2.10/24", .refuses("the virtual IP 192.0.2.10 is in use")),
    ("192.0.3.10", "", .refuses("not an address for hosts in 192.0.2.0/24, the subnet of eth0")),
    ("192.0.2.255", "", .refuses("not an address for hosts in 192.0.2.0/24")),
    ("192.0.2.10", "keepalived-address 192.0.2.9\nkeepalived-router 51", .nothing),
    ("192.0.2.10", "keepalived-address 192.0.2.10", .refuses("/etc/keepalived has that address")),
    ("192.0.2.10", "keepalived-router 10", .refuses("has the virtual_router_id 10")),
    ("192.0.2.10", "keepalived-router 10\n\(holder)", .nothing),
  ])
  func theAddressIsFreeAndInTheSubnet(
    _ address: String,
    _ lines: String,
    _ verdict: HostConflictTests.Verdict
  ) throws {
    try HostConflictTests.expect(verdict, "", other: lines) {
      $0.controlPlane = ControlPlaneSpec()
      $0.controlPlane.virtualIP = IPAddress(address)
    }
  }

  @Test func theVirtualIPCannotBecomeTheEndpointAtOnce() throws {
    try HostConflictTests.expect(.refuses("nodes would lose API access"), "", other: Self.holder) {
      $0.controlPlane.endpoint = Endpoint(host: "192.0.2.10")
    }
  }

  @Test func theUsersChainMustAcceptVRRP() {
    func chain(_ rule: String) -> FilterChain {
      FilterChain(name: "in", hook: .input, rules: [rule])
    }
    #expect(!chain("tcp dport 112 accept").mayAcceptVRRP(.ipv4))
    #expect(!chain("ip protocol vrrp drop").mayAcceptVRRP(.ipv4))
    #expect(chain("meta l4proto vrrp accept").mayAcceptVRRP(.ipv4))
    #expect(chain("meta l4proto 112 accept").mayAcceptVRRP(.ipv6))
    #expect(chain("ip saddr 192.0.2.0/24 accept").mayAcceptVRRP(.ipv4))
  }
}
