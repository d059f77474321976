// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

@testable import Engine

@Suite struct PortForwardsTests {
  /// Nothing listens at this loopback address, which looks like a firewall that rejects.
  @Test(arguments: [(6443, "127.77.0.1:6443"), (2379, "127.0.0.1:2379")])
  func aRefusalShowsTheWayOnlyForTheAPI(_ port: Int, _ expected: String) async throws {
    let host = HostSpec(
      name: "a",
      ssh: SSHSpec(address: "127.77.0.1"),
      nodeIP: try #require(IPAddress("127.77.0.1")),
      roles: [.etcd, .controlPlane]
    )
    let forwards = PortForwards(
      fleet: Fleet(members: [Fleet.Member(spec: host, transport: ScriptedTransport(host: "a"))])
    )
    #expect(try await forwards.address(of: "a", port: port) == expected)
  }
}
