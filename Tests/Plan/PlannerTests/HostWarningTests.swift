// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@testable import Facts

@Suite struct HostWarningTests {
  /// Returns the warnings for workers with these addresses, such as `10.0.0.1/24`.
  private static func warnings(
    _ addresses: [String],
    minor: Int = 34,
    cni: CNIType = .bridge,
    edit: (inout HostFacts) -> Void = { _ in }
  ) throws -> [String] {
    var facts: [String: HostFacts] = [:]
    let hosts = try zip(["a", "b", "c"], addresses).map { name, text in
      let parts = text.split(separator: "/")
      let address = try #require(IPAddress(String(parts[0])))
      var found = HostFacts(hostname: name, addresses: [address])
      found.subnets = [CIDR(base: address, prefix: try #require(Int(parts[1])))]
      edit(&found)
      facts[name] = found
      return HostSpec(name: name, ssh: nil, nodeIP: address, roles: [.worker])
    }
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: hosts
    )
    cluster.network.cni = cni
    return Preflight.warnings(cluster: cluster, facts: facts)
  }

  private static let apart = ["10.0.0.1/24", "10.0.0.2/24", "10.0.1.3/24"]

  @Test(
    arguments: [
      (["10.0.0.1/24", "10.0.0.2/24"], nil), (["10.0.0.1/16", "10.0.1.2/16"], nil),
      (["10.0.0.1/32"], nil), (["fd00::1/128", "fd00::2/128"], nil), (apart, "a and c"),
      (["10.0.0.1/32", "10.0.0.2/32"], "a and b"), (["fd00:1::1/64", "fd00:2::1/64"], "a and b"),
    ] as [([String], String?)]
  )
  func hostsInSeveralSubnets(_ addresses: [String], _ named: String?) throws {
    let warnings = try Self.warnings(addresses)
    #expect(warnings.count == (named == nil ? 0 : 1))
    #expect(warnings.allSatisfy { $0.contains("\(named ?? "") are in different subnets") })
  }

  @Test func aCloudIsNamedWithTheWayOut() throws {
    let warning = try #require(try Self.warnings(["10.0.0.1/24"]) { $0.cloud = .aws }.first)
    #expect(warning.contains("AWS") && warning.contains("network: {cni: {type: flannel}}"))
  }

  @Test(
    arguments: [
      (["10.0.0.1/32"], CNIType.bridge, nil), (["10.0.0.1/24", "10.0.0.2/24"], .bridge, "vxlan"),
      (["10.0.0.1/32", "10.0.0.2/32"], .bridge, "vxlan"),
      (["10.0.0.1/32", "10.0.0.2/32"], .vxlan, nil),
    ] as [([String], CNIType, String?)]
  )
  func switchesNeedTunnels(_ addresses: [String], _ cni: CNIType, _ advice: String?) throws {
    let warnings = try Self.warnings(addresses, cni: cni) {
      $0.osID = "eos"
      $0.flash = FlashFacts(fileSystem: "ext4", freeMiB: 4000)
      $0.hiddenAddresses = $0.addresses
    }
    #expect(
      warnings.map { $0.contains("{type: \(advice ?? "")}") } == (advice == nil ? [] : [true])
    )
  }

  @Test func noAlarmWhereItDoesNotHelp() throws {
    #expect(try Self.warnings(Self.apart, cni: .flannel) == [])
    #expect(try Self.warnings(Self.apart, cni: .none) == [])
    #expect(try Self.warnings(Self.apart) { $0.subnets = nil } == [])
    #expect(try Self.warnings(Self.apart) { $0.hiddenAddresses = $0.addresses } == [])
    #expect(
      try Self.warnings(Self.apart) { if $0.hostname == "a" { $0.manifestCluster = "demo" } } == []
    )
  }

  @Test(
    arguments: [
      (34, "1.6.20", nil), (35, "1.7.24", "2.3"), (35, "2.3.0", nil), (36, "2.2.1", "2.3"),
      (37, "2.3.9", nil),
    ] as [(Int, String, String?)]
  )
  func oldContainerd(_ minor: Int, _ version: String, _ needed: String?) throws {
    let warnings = try Self.warnings(["10.0.0.1/24"], minor: minor) {
      $0.offeredContainerd = version
    }
    #expect(warnings.count == (needed == nil ? 0 : 1))
    #expect(warnings.allSatisfy { $0.contains("containerd \(needed ?? "") or later") })
  }
}
