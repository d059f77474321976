// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Spec
import Testing
import Values

/// What a kubelet writes into its Node object affects only that node.
@Suite struct ReportedNodesTests {
  private let cluster = ClusterSpec(
    name: "demo",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
    controlPlane: ControlPlaneSpec(),
    hosts: [HostSpec(name: "b", ssh: SSHSpec(address: "b"), nodeIP: .unspecified, roles: [.worker])]
  )

  private func read(
    _ name: String,
    _ subnet: String,
    addresses: [String: IPAddress] = [:],
    removed: Set<String> = []
  ) throws -> ReportedNodes {
    let node = RunningCluster.Node(
      name: name,
      address: PerFamily(text: "198.51.100.9"),
      podSubnet: PerFamily(text: subnet)
    )
    let recorded = ["b": try #require(PerFamily<CIDR>(text: "10.244.1.0/24"))]
    return ReportedNodes(
      [node],
      in: cluster,
      recorded: recorded,
      addresses: addresses,
      removed: removed
    )
  }

  @Test func aNodeOutsideTheSpecKeepsItsRoute() throws {
    let found = try read("x", "10.244.9.0/24")
    #expect(found.others.map { $0.podSubnet?.description } == ["10.244.9.0/24"])
    #expect(found.warnings.isEmpty)
  }

  @Test(arguments: [
    ("x", "10.9.0.0/24"), ("x", "10.244.1.0/24"), ("x", "10.244.0.0/17"), ("b", "10.9.0.0/24"),
  ])
  func aWrongSubnetIsSkipped(node: String, subnet: String) throws {
    let found = try read(node, subnet)
    #expect(found.others.allSatisfy { $0.podSubnet == nil })
    #expect(found.warnings.first?.hasPrefix("skipped the pod subnet \(subnet)") == true)
    let subnets = try PodSubnets.allocate(for: cluster, recorded: found.subnets)
    #expect(subnets.mapValues(\.description) == ["b": "10.244.1.0/24"])
  }

  @Test func aRemovedHostGetsNoRoute() throws {
    let found = try read("x", "10.244.9.0/24", removed: ["x"])
    #expect(found.others.isEmpty)
    #expect(found.warnings.first?.contains("revoke --host x") == true)
  }

  @Test func aLeavingHostKeepsItsRecordedAddress() throws {
    let found = try read(
      "x",
      "10.244.9.0/24",
      addresses: ["x": try #require(IPAddress("10.0.0.9"))]
    )
    #expect(found.others.map(\.address.description) == ["10.0.0.9"])
  }
}
