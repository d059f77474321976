// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Testing
import Values

/// What `init` reads: its arguments, and the hosts' reports about their networks.
@Suite struct InitReportTests {
  @Test(arguments: [
    ("alias_1", SSHSpec(address: "alias_1")),
    ("ubuntu@192.0.2.11", SSHSpec(address: "192.0.2.11", user: "ubuntu")),
    ("ubuntu@a.example.com:2222", SSHSpec(address: "a.example.com", port: 2222, user: "ubuntu")),
    ("me@example.com@a", SSHSpec(address: "a", user: "me@example.com")),
    ("root@2001:db8::22", SSHSpec(address: "2001:db8::22", user: "root")),
    ("[2001:db8::1]", SSHSpec(address: "2001:db8::1")),
    ("root@[2001:db8::1]:22", SSHSpec(address: "2001:db8::1", port: 22, user: "root")),
  ])
  func hostsAreParsed(argument: String, expected: SSHSpec) {
    #expect(SSHSpec(argument: argument) == expected)
  }

  @Test(arguments: [
    "", "@a", "a@", "a:", "a:0", "a:65536", "a:ssh", "u@-v", "-u@a", "a b", "[a]:22",
  ])
  func otherArgumentsAreRejected(argument: String) {
    #expect(SSHSpec(argument: argument) == nil)
  }

  @Test func addressesAndRoutesAreRead() throws {
    let networks = try HostNetworks(
      #"""
      Welcome
      kubewright-networks 1
      address 1: lo    inet 127.0.0.1/8 scope host lo\       valid_lft forever
      address 2: ens3    inet 192.0.2.11/24 metric 100 brd 192.0.2.255 scope global dynamic ens3\  valid_lft 9sec
      address 2: ens3    inet6 2001:db8::9/64 scope global temporary dynamic \       valid_lft 9sec
      address 2: ens3    inet6 2001:db8::11/64 scope global dynamic mngtmpaddr \       valid_lft 9sec
      address 2: ens3    inet6 fe80::1/64 scope link \       valid_lft forever
      address 3: tun0    inet 10.8.0.6 peer 10.8.0.5/32 scope global tun0\       valid_lft forever
      address 4: odd    inet 10.9.0.1/99 scope global
      address
      route4 default dev tun0 table 51820 scope link
      route4 default proto static \ nexthop via 10.1.0.1 dev ens3 onlink \ nexthop via 10.2.0.1 dev ens4
      route4 10.50.0.0/16 dev tun0 table 52
      route4 blackhole 10.60.0.0/26 proto bird
      route4 unreachable 10.0.0.0/8
      route6 2000::/3 dev tun0
      name-server 10.96.0.2
      end
      """#
    )
    #expect(
      networks.addresses.map { "\($0.interface) \($0.address) \($0.subnet) \($0.hasDefaultRoute)" }
        == [
          "ens3 192.0.2.11 192.0.2.0/24 true", "ens3 2001:db8::11 2001:db8::/64 false",
          "tun0 10.8.0.6 10.8.0.6/32 false",
        ]
    )
    #expect(
      networks.used.map(\.description).sorted() == [
        "10.1.0.1/32", "10.2.0.1/32", "10.50.0.0/16", "10.60.0.0/26", "10.8.0.5/32", "10.8.0.6/32",
        "10.96.0.2/32", "127.0.0.0/8", "192.0.2.0/24", "2001:db8::/64", "fe80::/64",
      ]
    )
  }

  @Test(arguments: ["", "kubewright-networks 1\naddress", "end\nkubewright-networks 1"])
  func anIncompleteReportIsRejected(text: String) {
    #expect(throws: Failure.self) { try HostNetworks(text) }
  }
}
