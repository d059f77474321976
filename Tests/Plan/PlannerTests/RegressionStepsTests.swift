// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Testing
import Values

@testable import Planner
@testable import Resources

/// Where a run compares hosts with their baselines.
@Suite struct RegressionStepsTests {
  private static let units: [Character: (String, Stage)] = [
    "s": ("kube-apiserver.service", .controlPlane), "k": ("kubelet.service", .workers),
  ]

  /// `restarts` has `s` for the API server and `k` for the kubelet, by host.
  private func observedState(_ restarts: [String: String]) -> ObservedState {
    let names = ["a", "b", "c"]
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 2)),
        controlPlane: ControlPlaneSpec(),
        hosts: names.map {
          HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: Set(Role.allCases))
        }
      )
    )
    observedState.hosts = names.map { name in
      let desired = (restarts[name] ?? "").compactMap { Self.units[$0] }.map {
        StagedResource($0.1, .unit(Resources.Unit(name: $0.0, reason: "")))
      }
      let ids = desired.map(\.resource.id)
      let active = Observation(exists: true, attributes: ["active": "active"])
      return HostState(
        host: name,
        desired: desired,
        observed: Dictionary(uniqueKeysWithValues: ids.map { ($0, active) }),
        changes: ids.map { Change(id: $0, action: .restart, summary: "", reason: "") }
      )
    }
    observedState.nodes = names.map { .init(name: $0, isReady: true) }
    observedState.running = RunningCluster()
    let listed = observedState.nodes
    observedState.running?.nodes = listed
    return observedState
  }

  private func order(_ observedState: ObservedState, _ intent: Intent = .up) throws -> String {
    try Planner.plan(observedState, for: intent).steps.compactMap { step -> String? in
      let word: String? =
        switch step.action {
        case .noteBaseline: "note"
        case .change: "change"
        case .wait(.noWorse): "gate"
        case .uncordon: "uncordon"
        default: nil
        }
      return word.map { "\($0) \(step.hosts.joined())" }
    }.joined(separator: ", ")
  }

  private func stop(_ observedState: inout ObservedState, at index: Int) {
    var baseline = Baseline(.spec)
    baseline.harms = ["it burns"]
    observedState.baselines[observedState.cluster.hosts[index].name] = baseline
    observedState.nodes?[index].isCordonedByRun = true
  }

  @Test(
    arguments: [
      (["a": "k", "b": "k"], "note a, change a, gate a, note b, change b, gate b"),
      (["a": "s", "b": "s"], "note a, change a, gate a, note b, change b, gate b"),
      (
        ["a": "sk", "b": "sk"],
        "note a, change a, note b, change b, change a, gate a, change b, gate b"
      ),
    ] as [([String: String], String)]
  )
  func eachHostIsComparedBeforeTheNext(_ restarts: [String: String], _ expected: String) throws {
    #expect(try order(observedState(restarts)) == expected)
  }

  @Test(
    arguments: [
      ([:], "gate b, uncordon b"), (["c": "k"], "gate b, uncordon b, note c, change c, gate c"),
      (["a": "k", "b": "k"], "change b, gate b, note a, change a, gate a"),
    ] as [([String: String], String)]
  )
  func theNextRunBeginsWhereTheLastStopped(_ restarts: [String: String], _ expected: String) throws
  {
    var observedState = observedState(restarts)
    stop(&observedState, at: 1)
    #expect(try order(observedState) == expected)
    #expect(
      try Planner.plan(observedState, for: .up).warnings.contains { $0.hasSuffix("it burns") }
    )
  }

  @Test func serversThatStillHaveTheirBaselinesWaitToo() throws {
    var observedState = observedState(["b": "k", "c": "k"])
    observedState.baselines = ["b": Baseline(.spec), "c": Baseline(.spec)]
    stop(&observedState, at: 0)
    #expect(try order(observedState) == "gate a, uncordon a, change b, gate b, change c, gate c")
  }

  @Test(
    arguments: [
      (["a": "k", "b": "sk"], true, ["a"]), (["a": "k", "b": "sk"], false, []),
      (["a": "sk", "b": "sk"], true, []), (["a": "k", "b": "k"], true, []), (["b": "sk"], true, []),
    ] as [([String: String], Bool, [String])]
  )
  func anAPIServerWaitsForThatOfTheLastRun(
    _ restarts: [String: String],
    _ isNextReady: Bool,
    _ awaited: [String]
  ) throws {
    var observedState = observedState(restarts)
    observedState.baselines["a"] = Baseline(.spec)
    observedState.running?.nodes?[1].isReady = isNextReady
    let early: ArraySlice<Step> = try Planner.plan(observedState, for: .up).steps.prefix {
      if case .change = $0.action { false } else { true }
    }
    let hosts: [String] = early.filter { $0.action == .wait(.apiReady) }.flatMap(\.hosts)
    #expect(hosts == awaited)
  }

  @Test func noUpgradeBeginsBeforeAnEarlierRegressionIsOver() throws {
    var observedState = observedState(["a": "sk", "b": "sk"])
    stop(&observedState, at: 1)
    observedState.running?.nodes?[0].kubelet = KubernetesVersion(1, 29, 1)
    #expect(try order(observedState).hasPrefix("gate b, uncordon b, note b, change b"))
  }

  @Test(arguments: [true, false]) func theUsersSysctlsReachOneHostFirst(_ isUsers: Bool) throws {
    var observedState = observedState([:])
    for index in observedState.hosts.indices {
      let name = observedState.hosts[index].host
      observedState.cluster.hosts[index].system.sysctls = ["vm.swappiness": "1"]
      observedState.facts[name] = HostFacts(hostname: name, manifestCluster: "test")
      let reason = isUsers ? "The spec asks for it." : "Kubelets need it."
      let setting = Resource.sysctl(Sysctl(key: "vm.swappiness", value: "1", reason: reason))
      observedState.hosts[index].desired = [StagedResource(.prepare, setting)]
      observedState.hosts[index].changes = [
        Change(id: setting.id, action: .create, summary: "", reason: "")
      ]
    }
    let rolling = ["a", "b", "c"].map { "note \($0), change \($0), gate \($0)" }
    #expect(try order(observedState) == (isUsers ? rolling.joined(separator: ", ") : "change abc"))
  }

  @Test(
    arguments: [
      ([:], "note a, change a, gate a, note b, change b, gate b"),
      (["c": "s"], "change ab, note c, change c, gate c"),
    ] as [([String: String], String)]
  )
  func firewallRulesReachOneHostFirst(_ restarts: [String: String], _ expected: String) throws {
    var observedState = observedState(restarts)
    let script = Resource.file(File(path: PodRoutes.scriptPath, text: "", mode: 0o755, reason: ""))
    for (index, name) in ["a", "b"].enumerated() {
      observedState.facts[name] = HostFacts(hostname: name, manifestCluster: "test")
      observedState.hosts[index].desired = [StagedResource(.prepare, script)]
      observedState.hosts[index].changes = [
        Change(id: script.id, action: .update, summary: "", reason: "")
      ]
    }
    #expect(try order(observedState) == expected)
  }

  @Test func aNewHostHasNothingToLose() throws {
    var observedState = observedState(["a": "k", "b": "k"])
    observedState.facts["a"] = HostFacts(hostname: "a")
    observedState.facts["b"] = HostFacts(hostname: "b", manifestCluster: "test")
    #expect(try order(observedState) == "change a, note b, change b, gate b")
  }

  @Test func aRepairDoesNotWaitForAnotherHost() throws {
    var observedState = observedState(["c": "k"])
    stop(&observedState, at: 1)
    observedState.running?.nodes?[2].isReady = false
    #expect(try order(observedState) == "note c, change c, gate c, gate b, uncordon b")
  }

  @Test func aHostThatHasDiedSinceIsNamed() throws {
    var observedState = observedState(["a": "k"])
    observedState.cluster.hosts[1].roles = [.worker]
    observedState.baselines["b"] = Baseline(.spec)
    observedState.skipped["b"] = Failure(.unreachable, "no route")
    #expect(try order(observedState) == "note a, change a, gate a")
    #expect(
      try Planner.plan(observedState, for: .up).warnings.contains { $0.hasPrefix("b has failed") }
    )
  }

  @Test(arguments: [RecoveryPhase.trusting, .signing, .distrusting])
  func upComparesHostsWhileARecoveryIsUnfinished(phase: RecoveryPhase) throws {
    var observedState = observedState(["a": "k"])
    observedState.givenRecord.recovery = phase
    #expect(try order(observedState) == "note a, change a, gate a")
  }

  @Test func nothingHoldsUpNewCAsAfterThePreviousOnesExpired() throws {
    var observedState = observedState(["a": "k"])
    observedState.hasExpiredCA = true
    #expect(try order(observedState) == "change a")
  }
}
