// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

@testable import Facts

/// The rules in firewalld, by its version and backend.
@Suite struct FirewalldComponentTests {
  static let hosts: [(name: String, facts: HostFacts)] = [
    (
      "centos-7",
      (try? RecordedHost.centOS7.facts(with: FirewalldFacts(version: "0.6.3", usesIPTables: true)))
        ?? HostFacts(hostname: "")
    ),
    (
      "el-9",
      HostFacts(
        hostname: "host",
        osID: "rhel",
        osVersion: "9.4",
        kernel: "5.14.0-427.13.1.el9_4.x86_64",
        packageManager: .dnf,
        filtersInput: true,
        firewalld: FirewalldFacts(version: "1.3.4")
      )
    ),
  ]

  private static func fixture(_ facts: HostFacts) -> Fixture {
    var fixture = Fixture()
    fixture.facts = facts
    return fixture
  }

  @Test(arguments: ["centos-7", "el-9"], ["alpha", "gamma"])
  func matchesTheGoldenFile(_ name: String, _ host: String) throws {
    let facts = try #require(Self.hosts.first { $0.name == name }).facts
    let context = Self.fixture(facts).context(host)
    let resources = try Firewalld.resources(context) + PodRoutes.resources(context)
    try GoldenTests.compare(
      resources.map(GoldenTests.describe).joined(separator: "\n"),
      "firewalld-\(name)-\(host).txt"
    )
  }

  /// Only the ports of a host's roles are open.
  @Test(arguments: [CNIType.bridge, .none])
  func policiesOpenWhatTheScriptOpens(_ cni: CNIType) throws {
    var fixture = Self.fixture(Self.hosts[1].facts)
    fixture.cluster.network.cni = cni
    for host in ["alpha", "beta", "gamma"] {
      let resources = try fixture.resources(host)
      let script = resources.text("/usr/local/libexec/kubewright-network")
      let opened = Set(
        script.matches(of: /-A KUBEWRIGHT-INPUT .*-p (.*) -j ACCEPT/).map { String($0.1) }
      )
      let policy = resources.text("/etc/firewalld/policies/kubewright-in.xml")
      #expect(!opened.isEmpty)
      #expect(policy.split(separator: "\n").count { $0.hasPrefix("  <port ") } == opened.count)
      let pods = resources.text("/etc/firewalld/policies/kubewright-pods.xml")
      #expect(pods.isEmpty == (host == "beta"))
      #expect(!pods.contains("target=\"ACCEPT\""))
      #expect(pods.contains("<source address=\"10.244.0.0/16\"/><accept/>") == (host != "beta"))
      #expect(pods.contains("<masquerade/>") == (cni == .bridge && host != "beta"))
    }
  }

  @Test(arguments: [0, 1], [true, false])
  func onlyWithoutThePodFirewallAllIsForwarded(_ index: Int, hasPodFirewall: Bool) throws {
    var fixture = Self.fixture(Self.hosts[index].facts)
    fixture.cluster.network.cni = .calico
    fixture.cluster.network.hasPodFirewall = hasPodFirewall
    let text = try Firewalld.resources(fixture.context("gamma")).map(GoldenTests.describe).joined()
    let all: String = index == 0 ? "FORWARD 0 -m comment" : "target=\"ACCEPT\""
    #expect(text.contains(all) == !hasPodFirewall)
  }

  @Test(arguments: [0, 1]) func rulesAreForBothFamilies(_ index: Int) throws {
    var fixture = Self.fixture(Self.hosts[index].facts)
    fixture.haveBothFamilies()
    let text = try Firewalld.resources(fixture.context("alpha")).map(GoldenTests.describe).joined()
    for family in ["ipv4", "ipv6"] {
      let lines = text.split(separator: "\n").filter { $0.contains(family) }
      #expect(lines.count { $0.lowercased().contains("masquerade") } == 1, "\(text)")
    }
    // A port of a policy is open for both.
    #expect(text.split(separator: "port=\"6443\"").count <= 2)
  }

  @Test(arguments: [0, 1]) func aServiceFollowsReloadsWithEachBackend(_ index: Int) throws {
    let resources = try PodRoutes.resources(Self.fixture(Self.hosts[index].facts).context("alpha"))
    #expect(resources.contains { $0.resource.id.name == "kubewright-firewalld.service" })
  }

  /// A reload of firewalld deletes other rules, so the units that created them must restore them.
  @Test func unitsWithRulesFollowAReload() throws {
    let id = ResourceID(kind: "firewalld", name: "policies")
    let resources = try Self.fixture(Self.hosts[1].facts).resources("gamma")
    for name in ["kubewright-routes.service", "kube-proxy.service"] {
      let reads = resources.contains { item in
        guard case .unit(let unit) = item.resource, unit.name == name else { return false }
        return unit.dependsOn.contains(id)
      }
      #expect(reads, "\(name)")
    }
  }

  @Test(arguments: [
    (FirewalldFacts(version: "0.9.0"), "policies"), (FirewalldFacts(version: "0.8.2"), nil),
    (FirewalldFacts(version: ""), nil), (FirewalldFacts(version: "2.0.1"), "policies"),
    (FirewalldFacts(version: "0.6.3", usesIPTables: true), "kubewright"),
    (FirewalldFacts(version: "1.3.4", usesIPTables: true), "kubewright"), (nil, nil),
  ])
  func usesTheMethodOfTheVersion(_ firewalld: FirewalldFacts?, _ name: String?) throws {
    var fixture = Fixture()
    fixture.facts.filtersInput = true
    fixture.facts.firewalld = firewalld
    let told = try fixture.resources("alpha").map(\.resource.id).filter {
      $0.kind.hasPrefix("firewalld")
    }
    #expect(told.map(\.name) == (name.map { [$0] } ?? []))
  }

  @Test func explainsTheActiveFirewall() throws {
    func answer(_ facts: HostFacts, _ subject: String = "firewall") throws -> String {
      try Explain.answer(for: subject, context: Self.fixture(facts).context("alpha"))
        .joined(separator: "\n")
    }
    #expect(try answer(Self.hosts[1].facts).contains("firewalld 1.3.4 filters on alpha"))
    #expect(try answer(Self.hosts[0].facts, "firewalld").contains("direct rules"))
    let path = "/etc/firewalld/policies/kubewright-in.xml"
    let text = try answer(Self.hosts[1].facts, path)
    #expect(text.contains("firewalld accepts connections") && text.contains("tcp 6443: the API"))
    var facts = Self.hosts[1].facts
    facts.firewalld = nil
    #expect(try answer(facts, "iptables").contains("KUBEWRIGHT-INPUT"))
    facts.filtersInput = false
    facts.filterChains = [FilterChain(name: "in", hook: .input)]
    #expect(
      try answer(facts, "nftables").contains("your own nftables filters: inet filter in.")
    )
    facts.filterChains = nil
    #expect(try answer(facts, "nftables").contains("alpha does not filter incoming traffic"))
  }
}
