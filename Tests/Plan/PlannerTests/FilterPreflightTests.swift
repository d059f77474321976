// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@testable import Facts

/// Errors for firewalls that Kubewright cannot configure.
@Suite struct FilterPreflightTests {
  private static func faults(
    _ roles: Set<Role> = [.etcd, .controlPlane, .worker],
    cni: CNIType = .bridge,
    firewalld: FirewalldFacts? = nil,
    chains: [FilterChain]? = nil,
    isIPv6: Bool = false
  ) -> [Failure] {
    let address = isIPv6 ? IPAddress(groups: [0xFD00, 1]) : IPAddress(raw: 0x0A00_0001)
    let host = HostSpec(name: "a", ssh: nil, nodeIP: address, roles: roles)
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [host]
    )
    if isIPv6 { cluster.network = .ipv6 }
    cluster.network.cni = cni
    let facts = HostFacts(hostname: "a", firewalld: firewalld, filterChains: chains)
    return Preflight.faults(cluster: cluster, facts: ["a": facts])
  }

  @Test(arguments: [("0.8.2", false, 1), ("0.9.11", false, 0), ("0.6.3", true, 0), ("", false, 1)])
  func rejectsFirewalldWithoutPolicies(
    _ version: String,
    _ usesIPTables: Bool,
    _ count: Int
  ) {
    let firewalld = FirewalldFacts(version: version, usesIPTables: usesIPTables)
    let found = Self.faults(firewalld: firewalld)
    #expect(found.count == count)
    #expect(found.allSatisfy { $0.remedy?.contains("FirewallBackend=iptables") == true })
  }

  private static let input = FilterChain(
    name: "input",
    hook: .input,
    rules: ["ct state established,related accept", "tcp dport { 22, 6443 } accept"]
  )

  @Test func reportsTheMissingRulesOfAChain() throws {
    let found = Self.faults(chains: [Self.input])
    #expect(found.count == 1)
    let text = try #require(found.first).description
    #expect(text.contains("the nftables chain inet filter input blocks the cluster's ports"))
    let lines = text.split(separator: "\n").filter { $0.contains("nft add rule") }
    #expect(
      lines.compactMap { $0.split(separator: "  #").first.map(String.init) } == [
        "    nft add rule inet filter input tcp dport 2379-2380 accept",
        "    nft add rule inet filter input tcp dport 10250 accept",
        "    nft add rule inet filter input tcp dport 30000-32767 accept",
        "    nft add rule inet filter input udp dport 30000-32767 accept",
      ]
    )
    #expect(text.contains("# etcd, from hosts of etcd and the control plane"))
  }

  /// A host with the suggested rules has no errors.
  @Test func theSuggestedRulesAreEnough() {
    var chain = Self.input
    chain.rules += [
      "tcp dport 2379-2380 accept", "tcp dport 10250 accept", "tcp dport 30000-32767 accept",
      "udp dport 30000-32767 accept",
    ]
    #expect(Self.faults(chains: [chain]).isEmpty)
    #expect(Self.faults([.controlPlane], chains: [Self.input]).isEmpty)
  }

  @Test(
    arguments: [
      ("ip", false, true), ("ip", true, false), ("ip6", false, false), ("ip6", true, true),
      ("inet", true, true),
    ],
    [FilterChain.Hook.input, .forward]
  )
  func onlyChainsForTheClustersFamilyCount(
    _ row: (family: String, isIPv6: Bool, blocks: Bool),
    _ hook: FilterChain.Hook
  ) {
    func blocks(_ rules: [String]) -> Bool {
      let chain = FilterChain(family: row.family, name: "own", hook: hook, rules: rules)
      return Self.faults(chains: [chain], isIPv6: row.isIPv6).contains { $0.what.contains(" own ") }
    }
    #expect(blocks([]) == row.blocks)
    let family = row.isIPv6 ? "ip6" : "ip"
    #expect(!blocks(["\(family) saddr @ours accept", "\(family) daddr @ours accept"]))
  }

  @Test func insertsRulesBeforeAFinalReject() throws {
    var chain = Self.input
    chain.rules.append("reject with icmpx admin-prohibited")
    let text = try #require(Self.faults(chains: [chain]).first).description
    #expect(text.contains("nft insert rule inet filter input tcp dport 10250 accept"))
  }

  @Test func reportsChainsThatBlockPods() throws {
    var chain = FilterChain(name: "forward", hook: .forward)
    let text = try #require(Self.faults(chains: [chain]).first).description
    #expect(text.contains("nft add rule inet filter forward ip saddr 10.244.0.0/16 accept"))
    #expect(text.contains("nft add rule inet filter forward ip daddr 10.244.0.0/16 accept"))
    #expect(Self.faults([.controlPlane], chains: [chain]).isEmpty)
    #expect(Self.faults(cni: .none, chains: [chain]).isEmpty)
    chain.rules = ["ip saddr 10.244.0.0/16 accept", "ip daddr 10.244.0.0/16 accept"]
    #expect(Self.faults(chains: [chain]).isEmpty)
  }
}
