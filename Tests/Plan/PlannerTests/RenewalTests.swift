// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Planner

/// A host whose kubelet reads the certificate at its start, and whose etcd follows it.
///
/// Without `settings`, it has only what a renewal knows.
private func resources(_ text: String, settings: String? = nil, follows: Bool = true) -> [Resource]
{
  var certificate = File(path: "/etc/cert", text: text, reason: "")
  certificate.isCredential = true
  let files = settings.map { [Resource.file(File(path: "/etc/conf", text: $0, reason: ""))] } ?? []
  let own = [certificate.id]
  let others = files.map(\.id)
  let etcd = Unit(
    name: "etcd.service",
    dependsOn: follows ? others : others + own,
    follows: follows ? own : [],
    reason: ""
  )
  let kubelet = Unit(name: "kubelet.service", dependsOn: own + others, reason: "")
  return files + [.file(certificate), .unit(etcd), .unit(kubelet)]
}

struct RenewalTests {
  private func observedState(skew: Int = 0) -> ObservedState {
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 2)),
      controlPlane: ControlPlaneSpec(),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))]
    )
    cluster.upgrade.between.command = "healthy"
    var observedState = ObservedState(cluster)
    var facts = HostFacts(hostname: "a")
    facts.manifestCluster = "test"
    facts.freeMiB = 100
    facts.clockSkewSeconds = skew
    let wanted = resources("2")
    let active = Observation(exists: true, attributes: ["active": "active"])
    let observed = Dictionary(uniqueKeysWithValues: wanted.map { ($0.id, active) })
    let manifest = resources("1", settings: "a").map { ManifestEntry(id: $0.id) }
    observedState.route = []
    observedState.facts = ["a": facts]
    observedState.manifests = ["a": manifest]
    observedState.hosts = [
      HostState("a", wanted.map { StagedResource(.workers, $0) }, observed, manifest)
    ]
    observedState.running = RunningCluster()
    observedState.running?.nodes = []
    return observedState
  }

  @Test func `a renewal removes nothing, and runs no command`() throws {
    func kinds(_ plan: ClusterPlan) -> Set<String> { Set(plan.steps.map(\.description.name)) }
    let plan = try Planner.plan(Renewal.narrowed(observedState()), for: .renew)
    #expect(kinds(plan) == ["record", "begin", "noteHealth", "change", "wait"])
    #expect(plan.stages.flatMap(\.hosts).flatMap(\.changes).map(\.action) == [.update, .restart])
    #expect(try kinds(Planner.plan(observedState(), for: .up)).contains("awaitCommand"))
  }

  @Test(arguments: ["active", "inactive"])
  func `a restart for new certificates includes the running units that restart with it`(
    state: String
  ) {
    var client = Unit(name: "client.service", reason: "")
    client.restartsWith = ResourceID(kind: "unit", name: "kubelet.service")
    let wanted = resources("2") + [.unit(client)]
    let active = Observation(exists: true, attributes: ["active": "active"])
    var observed = Dictionary(uniqueKeysWithValues: wanted.map { ($0.id, active) })
    observed[client.id] = Observation(exists: true, attributes: ["active": state])
    let host = HostState("a", wanted.map { StagedResource(.workers, $0) }, observed, [])
    let expected = ["/etc/cert", "kubelet.service"] + (state == "active" ? [client.name] : [])
    #expect(Renewal.renewing(host).changes.map(\.id.name) == expected)
  }

  @Test(arguments: [(0, 0), (-200, 0), (-400, 1), (400, 1)])
  func `of the host checks, only a wrong clock counts`(skew: Int, count: Int) throws {
    #expect(
      try PreflightCheck.failures(.hosts, of: observedState(skew: skew), for: .renew).count == count
    )
    #expect(try !PreflightCheck.failures(.hosts, of: observedState(skew: skew), for: .up).isEmpty)
  }
}

/// The configuration hashes that the real renewal scripts leave.
@Suite(.needsRoot) struct RenewedConfigHashTests {
  private let host: Sandbox
  private let both = ["/etc/cert", "kubelet.service"]

  init() async throws { host = try await Sandbox() }

  /// Returns what it has planned; if it `isCut`, it ends before the restart.
  private func renew(to text: String, isCut: Bool = false) async throws -> [String] {
    let wanted = resources(text)
    let output = try await host.run(HostScript.observe(wanted)).output
    let state = try Renewal.renewing(
      HostState(
        "one",
        wanted.map { StagedResource(.workers, $0) },
        HostScript.parse(observations: output),
        host.manifest().entries
      )
    )
    try await run(host.script(for: state.desired.map(\.resource), state.changes), isCut: isCut)
    return state.changes.map(\.id.name)
  }

  private func run(_ script: String, isCut: Bool) async throws {
    let result = try await host.run(
      isCut ? script.replacing("step_2() {", with: "step_2() { exit 9") : script
    )
    #expect(result.exitCode == (isCut ? 9 : 0), "\(result.error)")
  }

  private func plan(_ text: String, settings: String = "a") async throws -> [String] {
    try await host.changes(for: resources(text, settings: settings)).map(\.id.name)
  }

  /// Older hashes also cover the files that a unit follows.
  @Test(arguments: [true, false]) func `an empty plan stays empty`(follows: Bool) async throws {
    try await host.converge(resources("1", settings: "a", follows: follows))
    #expect(try await renew(to: "1") == [])
    for text in ["2", "3"] {
      #expect(try await renew(to: text) == both)
      #expect(try await plan(text) == [])
      #expect(try await renew(to: text) == [])
    }
    #expect(try await plan("4") == both)
  }

  @Test func `a pending restart stays in the plan`() async throws {
    try await host.converge(resources("1", settings: "a"))
    try host.write("b", to: "/etc/conf")
    #expect(try await renew(to: "1") == [])
    #expect(try await renew(to: "2") == both)
    #expect(try await plan("2", settings: "b") == ["etcd.service", "kubelet.service"])
  }

  @Test func `the next renewal finishes an interrupted one`() async throws {
    try await host.converge(resources("1", settings: "a"))
    #expect(try await renew(to: "2", isCut: true) == both)
    #expect(try await plan("2") == ["kubelet.service"])
    #expect(try await renew(to: "2") == ["kubelet.service"])
    #expect(try await plan("2") == [])
  }

  @Test(arguments: [("2", "a", ["kubelet.service"]), ("1", "b", [])])
  func `of an interrupted up, it finishes only the renewal`(
    text: String,
    settings: String,
    restarted: [String]
  ) async throws {
    try await host.converge(resources("1", settings: "a"))
    let wanted = resources(text, settings: settings)
    try await run(host.script(for: wanted, host.changes(for: wanted)), isCut: true)
    #expect(try await renew(to: text) == restarted)
    #expect(try await renew(to: text) == [])
    #expect(try await plan(text, settings: settings).contains("kubelet.service"))
  }
}
