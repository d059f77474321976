// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

/// `hostDefaults` and `groups`.
struct GroupTests {
  /// Returns a spec whose lines 5 and 6 have the defaults and the groups, and line 9 the host b.
  static func text(defaults: String = "{}", group: String = "{}", host: String = "") -> String {
    """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: demo}
    spec:
      hostDefaults: \(defaults)
      groups: {big: \(group)}
      hosts:
        - {name: a, ssh: {address: a}, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}
        - {name: b, group: big, ssh: {address: b}, nodeIP: 192.0.2.2\(host.isEmpty ? "" : ", " + host)}
        - {name: c, group: big, ssh: {address: c}, nodeIP: 192.0.2.3}
      kubernetes: {version: v1.34.1}

    """
  }

  @Test func aLaterHeirOfAMappingHasItsPositions() {
    let text = Self.text(
      defaults: "{roles: [worker], system: {sysctls: {vm.swappiness: 1, net.ipv4.ip_forward: 0}}}"
    )
    let found = SpecFixture.read(text.replacing("control-plane, worker", with: "control-plane"))
      .diagnostics
      .filter { $0.severity == .error }
    #expect(found.map { "\($0.position.line):\($0.position.column)" } == ["5:72"])
    #expect(found.first?.message.hasSuffix("(b inherits it)") == true)
  }

  @Test func aBrokenFirstHeirHidesNoError() {
    let text = Self.text(defaults: "{roles: [worker], labels: {kubernetes.io/x: y}}")
    let found = SpecFixture.read(text.replacing("name: a,", with: "name: a, group: none,"))
      .diagnostics
    #expect(found.contains { $0.message.hasPrefix("Kubernetes reserves") })
  }

  @Test(arguments: [(1990, false), (2000, true)])
  func theLimitCountsWhatHostsInherit(hosts: Int, isRefused: Bool) {
    let labels = (0..<1000).map { "l\($0): v" }.joined(separator: ", ")
    let more = (2..<hosts).map {
      "    - {name: h\($0), group: big, ssh: h\($0), nodeIP: 198.18.\($0 / 250).\($0 % 250 + 1)}\n"
    }
    let text = Self.text(group: "{roles: [worker], labels: {\(labels)}}")
      .replacing(
        "  kubernetes:",
        with: more.joined() + "  network: {podCIDR: 10.128.0.0/9}\n  kubernetes:"
      )
    let errors = SpecFixture.read(text).diagnostics.filter { $0.severity == .error }.map(\.message)
    #expect(
      errors.map { $0.hasPrefix("the hosts inherit more than 4,000,000") }
        == (isRefused ? [true] : [])
    )
  }

  @Test func hostsByRoleFollowEachChange() throws {
    let original = try #require(SpecFixture.read(Self.text(defaults: "{roles: [worker]}")).spec)
    var changed = original
    #expect(original.hosts(with: .etcd).count == 1)
    changed.hosts[1].roles = [.etcd]
    #expect([changed, original].map { $0.hosts(with: .etcd).count } == [2, 1])
  }

  private static func hosts(_ text: String) throws -> [HostSpec] {
    let result = SpecFixture.read(text)
    #expect(result.diagnostics == [])
    return try #require(result.spec).hosts
  }

  static let layered = text(
    defaults: "{ssh: {user: ubuntu}, roles: [worker], labels: {site: x, tier: a}, "
      + "taints: ['a:NoSchedule'], system: {sysctls: {vm.swappiness: 1}}}",
    group: "{ssh: {port: 2222}, labels: {tier: b, disk: ssd}, taints: ['b:NoSchedule'], "
      + "system: {packages: [nfs-common], sysctls: {vm.max_map_count: 262144}}}",
    host: "labels: {site: null, disk: hdd}, taints: null, system: {packages: [], sysctls: ~}"
  )

  @Test func mappingsMergeListsReplaceAndNullRemoves() throws {
    let hosts = try Self.hosts(Self.layered)
    #expect(hosts.map(\.ssh?.user) == ["ubuntu", "ubuntu", "ubuntu"])
    #expect(hosts.map(\.ssh?.port) == [nil, 2222, 2222])
    #expect(hosts.map(\.roles) == [Set(Role.allCases), [.worker], [.worker]])
    #expect(
      hosts.map(\.labels) == [
        ["site": "x", "tier": "a"], ["tier": "b", "disk": "hdd"],
        ["site": "x", "tier": "b", "disk": "ssd"],
      ]
    )
    #expect(hosts.map { $0.taints.map(\.key) } == [["a"], [], ["b"]])
    #expect(hosts.map(\.system.packages) == [[], [], ["nfs-common"]])
    #expect(hosts.map(\.system.sysctls.count) == [1, 0, 2])
  }

  @Test(arguments: [
    (1, ["ssh", "user"], "spec.hostDefaults.ssh.user"),
    (1, ["ssh", "port"], "spec.groups.big.ssh.port"),
    (1, ["labels", "disk"], "spec.hosts[].labels.disk"),
    (1, ["runtime", "engine"], "spec.hosts[].runtime.engine"),
    (
      0, ["system", "sysctls", "vm.swappiness"], "spec.hostDefaults.system.sysctls['vm.swappiness']"
    ),
    (2, ["system", "packages"], "spec.groups.big.system.packages"),
  ])
  func hostsKnowTheirSources(host: Int, keys: [String], source: String) throws {
    #expect(try Self.hosts(Self.layered)[host].source(of: keys) == source)
  }

  /// User data carry such a text.
  @Test func theWrittenSpecHasCompleteHosts() throws {
    var spec = try #require(SpecFixture.read(Self.layered).spec)
    for index in spec.hosts.indices { spec.hosts[index].sources = HostSources() }
    #expect(SpecFixture.read(spec.text).spec == spec)
  }

  @Test func thisMachineInheritsNoLogin() throws {
    let text = Self.text(defaults: "{ssh: {user: u}, roles: [worker]}")
    #expect(try Self.hosts(text.replacing("ssh: {address: a}", with: "ssh: null"))[0].ssh == nil)
  }

  @Test func defaultLabelsDoNotWarnOfHostsThatAreNoNodes() throws {
    let text = Self.text(defaults: "{labels: {a: b}}", group: "{roles: [etcd]}")
    #expect(try Self.hosts(text).count == 3)
  }
}
