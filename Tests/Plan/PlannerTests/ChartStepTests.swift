// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// The steps and the further plans that follow from the changes of charts.
@Suite struct ChartStepTests {
  private func observedState(_ phases: [ObjectChange.Phase], _ action: Change.Action = .update)
    -> ObservedState
  {
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])]
    )
    cluster.charts = [ChartSpec(name: "db", namespace: "shop")]
    var observedState = ObservedState(cluster)
    observedState.running = RunningCluster()
    observedState.objects[.addons] = phases.map { phase in
      var change = ObjectChange(action: action, name: "\(phase)", summary: "", reason: "")
      change.phase = phase
      change.chart = "shop/db"
      return change
    }
    return observedState
  }

  private static let cases: [([ObjectChange.Phase], String, ClusterPlan.Next)] = [
    (
      [.release, .definitions, .hooksBefore, .objects, .hooksAfter, .removals],
      "beginRelease applyObjects runHooks applyObjects awaitRollout runHooks pruneObjects "
        + "recordRelease", .charts
    ),
    ([.release], "beginRelease awaitRollout recordRelease", .charts),
    ([.objects, .objects], "applyObjects awaitRollout", .done),
    ([.nextPlan], "postpone", .charts),
  ]

  @Test(arguments: cases)
  func steps(_ phases: [ObjectChange.Phase], _ names: String, _ next: ClusterPlan.Next) throws {
    let plan = try Planner.plan(observedState(phases), for: .up)
    let found = plan.steps.filter { $0.stage == .addons }.map(\.description.name)
    #expect(found.joined(separator: " ") == "begin " + names)
    #expect(plan.next == next)
  }

  @Test func hooksFollowAtOnceIfAChartDoesNotWait() {
    var changes = observedState([.release, .objects, .hooksAfter]).objects[.addons] ?? []
    for index in changes.indices { changes[index].isAwaited = false }
    let names = ObjectStep.all(for: changes).map(\.description.name)
    #expect(names == ["beginRelease", "applyObjects", "runHooks", "recordRelease"])
  }

  @Test func nodesOfANewClusterAreAwaitedAfterTheirNetwork() throws {
    var new = observedState([.nextPlan], .create)
    new.running = nil
    new.bringsNetwork = true
    new.objects[.nodes] = [ObjectChange(action: .update, name: "node/a", summary: "", reason: "")]
    let first = try Planner.plan(new, for: .up)
    let second = try Planner.plan(observedState([.release], .create), for: .up, after: [first])
    let third = try Planner.plan(
      observedState([.objects], .create),
      for: .up,
      after: [first, second]
    )
    let plans = [first, second, third]
    func waits(_ condition: Step.Condition) -> [Bool] {
      plans.map { $0.steps.map(\.action).contains(.wait(condition)) }
    }
    #expect(plans.map(\.next) == [.afterCreation, .afterCreation, .done])
    #expect(waits(.ready) == [false, true, false])
    #expect(waits(.rolledOut) == [false, true, true])
  }

  @Test(arguments: [[], [.objects], [.nextPlan]] as [[ObjectChange.Phase]])
  func aLostNodeIsDeletedBeforeAnyWait(phases: [ObjectChange.Phase]) throws {
    var now = observedState(phases)
    now.lostNodes = ["c"]
    let plan = try Planner.plan(now, for: .up)
    let actions: [Step.Action] = plan.steps.map(\.action)
    #expect(plan.next == .afterDepartures)
    #expect(actions.starts(with: [.record(.agreed), .deleteNode("c", machine: nil)]))
  }

  private var departure: HostRemoval {
    let host = HostSpec(name: "e", ssh: nil, nodeIP: IPAddress(raw: 2), roles: [.etcd])
    let held = [ManifestEntry(id: ResourceID(kind: File.kind, name: "/etc/x"))]
    return HostRemoval(host, facts: HostFacts(hostname: "e"), recorded: nil, manifest: held)
  }

  @Test func hostsLeaveOnlyAfterPostponedCharts() throws {
    var now = observedState([.nextPlan])
    var then = observedState([.objects])
    now.departures = [departure]
    then.departures = [departure]
    let first = try Planner.plan(now, for: .up)
    let plans = [first, try Planner.plan(then, for: .up, after: [first])]
    #expect(plans.map { $0.steps.map(\.action).contains(.reset) } == [false, true])
    #expect(plans.map(\.next) == [.charts, .afterDepartures])
  }

  @Test func aHostThatLeavesInTheNextPlanIsRecordedAtOnce() throws {
    var now = observedState([.nextPlan])
    now.departures = [departure]
    let steps = try Planner.plan(now, for: .up).steps
    #expect(steps.prefix(2).map(\.action) == [.record(.agreed), .record(.leaving)])
  }

  @Test func aChartIsNotPostponedForEver() throws {
    let first = try Planner.plan(observedState([.nextPlan]), for: .up)
    let failure = #expect(throws: Failure.self) {
      try Planner.plan(observedState([.nextPlan]), for: .up, after: [first])
    }
    #expect(failure?.what == "cannot apply nextPlan")
  }
}
