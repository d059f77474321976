// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@Suite struct PodSubnetTests {
  private func cluster(pods: String, prefix: Int = 24, hosts: [String]) throws -> ClusterSpec {
    let network = try #require(CIDR(pods))
    return ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      network: NetworkSpec(podCIDR: network, nodePrefix: prefix),
      hosts: hosts.enumerated().map { index, name in
        HostSpec(
          name: name,
          ssh: nil,
          nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
          roles: [.worker]
        )
      }
    )
  }

  @Test func eachHostGetsTheNextSubnet() throws {
    let given = try PodSubnets.allocate(
      for: cluster(pods: "10.16.0.0/16", hosts: ["a", "b", "c"]),
      recorded: [:]
    )
    #expect(
      given
        == ["a": "10.16.0.0/24", "b": "10.16.1.0/24", "c": "10.16.2.0/24"]
        .compactMapValues { PerFamily(text: $0) }
    )
  }

  @Test func aRecordedSubnetNeverMoves() throws {
    let recorded = [
      "b": try #require(PerFamily<CIDR>(text: "10.16.0.0/24")),
      "gone": try #require(PerFamily<CIDR>(text: "10.16.1.0/24")),
    ]
    let given = try PodSubnets.allocate(
      for: cluster(pods: "10.16.0.0/16", hosts: ["a", "b"]),
      recorded: recorded
    )
    #expect(given["b"]?.description == "10.16.0.0/24")
    #expect(
      given["a"]?.description == "10.16.2.0/24",
      "the subnet of a host that left is not reused"
    )
  }

  /// The network has four subnets, and `gone` says in which order those of previous hosts may go.
  @Test func aFullNetworkTakesTheSubnetsOfHostsThatLeft() throws {
    let recorded = try PodSubnets.allocate(
      for: cluster(pods: "10.16.0.0/22", hosts: ["old", "older", "a"]),
      recorded: [:]
    )
    func subnets(_ hosts: [String]) throws -> [String: String] {
      try PodSubnets.allocate(
        for: cluster(pods: "10.16.0.0/22", hosts: hosts),
        recorded: recorded,
        gone: ["older", "old"]
      ).mapValues(\.description)
    }
    let roomy = try subnets(["a", "b"])
    #expect(roomy["b"] == "10.16.3.0/24" && roomy.count == 4, "another subnet was free")
    let full = try subnets(["a", "b", "c"])
    #expect(Set(full.keys) == ["a", "b", "c", "old"])
    #expect(full["a"] == "10.16.2.0/24" && full["old"] == "10.16.0.0/24", "subnets never move")
    #expect(Set(full.values).count == 4)
    let failure = try #require(throws: Failure.self) { try subnets(["a", "b", "c", "d", "e"]) }
    #expect(failure.host == "e")
    #expect(failure.remedy?.contains("first remove another host from the spec") == true)
  }

  private func dualStack(hosts: [String]) throws -> ClusterSpec {
    var spec = try cluster(pods: "10.16.0.0/16", hosts: hosts)
    spec.network.podCIDRs.second = NetworkSpec.ipv6.podCIDR
    spec.network.serviceCIDRs.second = NetworkSpec.ipv6.serviceCIDR
    spec.network.nodePrefixes.second = 64
    return spec
  }

  @Test func withDualStackEachHostGetsTwoSubnets() throws {
    let first = try PodSubnets.allocate(for: dualStack(hosts: ["a"]), recorded: [:])
    let given = try PodSubnets.allocate(for: dualStack(hosts: ["b", "a"]), recorded: first)
    #expect(given["a"]?.description == "10.16.0.0/24,fd00:10:244::/64")
    #expect(given["b"]?.description == "10.16.1.0/24,fd00:10:244:1::/64")
  }

  /// Kubernetes never changes the subnets of a node.
  @Test func aRunningClusterKeepsItsFamilies() throws {
    let one = try cluster(pods: "10.16.0.0/16", hosts: ["a"])
    let two = try dualStack(hosts: ["a"])
    for (previous, new) in [(one, two), (two, one)] {
      let recorded = try PodSubnets.allocate(for: previous, recorded: [:])
      let failure = try #require(throws: Failure.self) {
        try PodSubnets.allocate(for: new, recorded: recorded)
      }
      #expect(failure.what.contains("cannot change between single-stack and dual-stack"))
    }
  }

  @Test func aFullNetworkIsAnError() throws {
    let failure = try #require(throws: Failure.self) {
      try PodSubnets.allocate(
        for: cluster(pods: "10.16.0.0/23", hosts: ["a", "b", "c"]),
        recorded: [:]
      )
    }
    #expect(failure.kind == .invalidInput)
    #expect(failure.host == "c")
  }

  @Test func aMovedNetworkIsAnError() throws {
    let recorded = ["a": try #require(PerFamily<CIDR>(text: "10.99.0.0/24"))]
    let failure = try #require(throws: Failure.self) {
      try PodSubnets.allocate(
        for: cluster(pods: "10.16.0.0/16", hosts: ["a"]),
        recorded: recorded
      )
    }
    #expect(failure.what.contains("10.99.0.0/24"))
  }

  @Test func aResizedSubnetIsAnError() throws {
    let recorded = ["a": try #require(PerFamily<CIDR>(text: "10.16.0.0/24"))]
    let failure = try #require(throws: Failure.self) {
      try PodSubnets.allocate(
        for: cluster(pods: "10.16.0.0/16", prefix: 25, hosts: ["a"]),
        recorded: recorded
      )
    }
    #expect(failure.what.contains("10.16.0.0/24") && failure.what.contains("network.nodePrefix"))
  }

  /// No two hosts share a subnet and no subnet changes, whichever hosts join or leave.
  @Test(arguments: 0..<20) func allocationsStayApart(seed: UInt64) throws {
    var generator = SplitMix(state: seed)
    var recorded: [String: PerFamily<CIDR>] = [:]
    for _ in 0..<10 {
      let hosts = (0..<12).map { "h\($0)" }.filter { _ in Bool.random(using: &generator) }
      let given = try PodSubnets.allocate(
        for: cluster(pods: "10.16.0.0/20", hosts: hosts),
        recorded: recorded
      )
      #expect(Set(given.values).count == given.count)
      for (host, subnet) in recorded { #expect(given[host] == subnet) }
      recorded = given
    }
  }
}

/// A small seeded generator, so that a failing case can be run again.
struct SplitMix: RandomNumberGenerator {
  var state: UInt64

  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var z = state
    z = (z ^ (z >> 30)) &* 0xBF58_476D_1CE4_E5B9
    z = (z ^ (z >> 27)) &* 0x94D0_49BB_1331_11EB
    return z ^ (z >> 31)
  }
}
