// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
package import Values

/// Finds the changes of `up` that need a drain, and adds the steps before and after them.
package struct DrainSteps {
  private let observedState: ObservedState
  /// The hosts whose nodes leave the cluster in this run.
  package let leaving: [String]
  private var decisions: DrainDecisions

  package init(_ observedState: ObservedState) {
    self.observedState = observedState
    let registered = Set((observedState.nodes ?? []).map(\.name))
    let losing = observedState.hosts.filter {
      $0.changes.contains { $0.disruptions.contains(.lostRole) }
    }
    .map(\.host)
    leaving =
      observedState.cluster.hosts.filter { !$0.roles.contains(.worker) }.map(\.name)
      .filter { losing.contains($0) || registered.contains($0) }
      + observedState.departures.map(\.host.name) + observedState.lostNodes
    decisions = DrainDecisions(observedState, leaving: Set(leaving))
    decisions.expectUncordoned(leftCordoned)
  }

  private func need(of plan: HostPlan, at release: KubernetesVersion) -> DrainDecisions.Requirement?
  {
    let reasons: [(Disruption, Drain.Reason)] = [
      (.lostRole, .lostRole), (.rebuild, .rebuild), (.podLimit, .restart),
      (.cgroupDriver, .restart), (.storage, .restart), (.runtimeRestart, .restart),
      (.runtimeSource, .restart), (.resourceManagers, .restart), (.sandbox, .restart),
      (.kubeletRelease, .upgrade(release.minor)),
    ]
    let disruptions = plan.disruptions
    return reasons.first { disruptions.contains($0.0) }.map {
      DrainDecisions.Requirement(
        host: plan.host,
        node: observedState.nodeName(of: plan.host),
        reason: $0.1
      )
    }
  }

  private func need(of plan: HostPlan) -> DrainDecisions.Requirement? {
    need(of: plan, at: observedState.cluster.kubernetes.version)
  }

  /// Returns the drain decisions for `batch`, assuming that the workers before it have changed.
  private func decisions(for batch: [HostPlan], in stages: [PlannedStage]) -> DrainDecisions {
    var decisions = decisions
    let workers = stages.filter { $0.stage == .workers }.flatMap(\.hosts).map(\.host)
    decisions.expectBack(Array(workers.prefix { $0 != batch.first?.host }))
    // The run first waits for the workers that the previous run changed.
    let awaited = Set(observedState.changedWorkers).subtracting(workers)
    if !batch.contains(where: \.rebuilds) {
      decisions.expectBack(observedState.workers.filter(awaited.contains))
    }
    if batch.contains(where: \.removesKubelet) { decisions.expectAsInSpec(observedState.workers) }
    return decisions
  }

  /// Predicts the drains if `hosts` upgrade to `release` one at a time, and all workers are
  /// healthy.
  package func forecast(_ hosts: [HostPlan], at release: KubernetesVersion) -> [Step] {
    let needs = hosts.compactMap { need(of: $0, at: release) }
    var decisions = decisions
    decisions.expectAsInSpec(observedState.workers)
    return needs.flatMap { decisions.steps(for: [$0]) }
  }

  /// Returns the stages with batches that leave other nodes available for the pods.
  func splitting(_ stages: [PlannedStage]) -> [PlannedStage] {
    stages.map { stage in
      var stage = stage
      stage.batches = stage.batches.flatMap { batch in
        batch.count == 1 ? [batch] : decisions(for: batch, in: stages).split(batch, need: need)
      }
      return stage
    }
  }

  /// Returns the steps before and after a batch of `stages` changes.
  ///
  /// The steps in `between` run before the drain, once the nodes of earlier drains are uncordoned.
  func steps(for batch: [HostPlan], in stages: [PlannedStage], between: [Step]) -> (
    before: [Step], after: [Step]
  ) {
    func pods(of batch: [HostPlan]) -> [Step] {
      let needs = batch.compactMap(need)
      return needs.isEmpty ? [] : decisions(for: batch, in: stages).steps(for: needs)
    }
    func isFirst(_ test: ([HostPlan]) -> Bool) -> Bool {
      test(batch) && stages.lazy.flatMap(\.batches).first(where: test) == batch
    }
    let steps = pods(of: batch)
    let hosts = steps.drained
    var before = isFirst { $0.contains(where: \.removesKubelet) } ? successors : []
    guard !hosts.isEmpty else { return (between + before + steps, []) }
    if isFirst({ !pods(of: $0).drained.isEmpty }) {
      before += on(leftCordoned.filter { !hosts.contains($0) }, .uncordon)
    }
    before += between + on(observedState.apiServers, .wait(.nodesFollow))
    let ending: [String] = hosts.filter(leaving.contains)
    before += observedState.countingReplicas(around: steps, leaving: ending)
    if !between.isEmpty { before += observedState.between(beforeRemovalOf: ending) }
    return (before, on(hosts.filter { !leaving.contains($0) }, .uncordon))
  }

  /// Waits until the remaining nodes can take pods, and cordons all nodes that leave.
  @StepList private var successors: [Step] {
    Step.Action.patchNodes
    // Without a pod network the nodes are not Ready yet.
    if !observedState.bringsNetwork { on(observedState.workers, .wait(.ready)) }
    on(leaving, .cordon)
  }

  /// The workers that an interrupted run may have left cordoned.
  private var leftCordoned: [String] {
    let workers = observedState.names(with: .worker)
    guard let nodes = observedState.nodes else { return workers }
    let cordoned = Set(nodes.filter(\.isCordonedByRun).map(\.name))
    return workers.filter { cordoned.contains(observedState.nodeName(of: $0)) }
  }

  /// Returns warnings about the effects of this and later upgrades on pods that are not drained.
  func warnings(_ steps: [Step]) -> [String] {
    func hosts(_ disruption: Disruption) -> String {
      observedState.disrupted.hosts { $0.disruptions.contains(disruption) }.joined(separator: ", ")
    }
    let regrouped = hosts(.cgroupDriver)
    let moved = hosts(.storage)
    let staying = steps.staying
    return [
      hosts(.runtimeMinor).isEmpty
        ? nil : "pods that stay on their node restart when CRI-O changes its minor version",
      regrouped.isEmpty
        ? nil
        : "all pods of \(regrouped) restart, because the kubelet gets the cgroup driver that fits "
          + "the host",
      moved.isEmpty
        ? nil
        : "all pods of \(moved) restart, because their storage moves off the root file system; "
          + "images that are not in an archive are pulled again (docs/eos.md)",
    ].compactMap(\.self)
      + staying.filter { leaving.contains($0.key) }.lines("are deleted with their node")
      + staying.filter { !leaving.contains($0.key) && $0.value != .unwanted }.lines("stay")
  }
}

extension ObservedState {
  /// Whether pods can work now; after a CA expiry or a restore, they work only after later steps.
  var awaitsWorkloads: Bool { drainBlocker != .restore && !hasExpiredCA }

  /// Counts ready pods before `drains`, and waits for the pods moved off the `leaving` hosts.
  ///
  /// Pods of other hosts may be able to run only on their original node, so the wait for them,
  /// `podsReady`, comes after the uncordon.
  @StepList func countingReplicas(around drains: [Step], leaving: [String]) -> [Step] {
    let hosts: [String] = awaitsWorkloads ? drains.drained : []
    on(hosts, .noteReplicas(isRepair: repairs(hosts) || hosts.contains(where: isHeld)))
    drains
    on(hosts.filter(leaving.contains), .wait(.podsMoved))
  }

  /// The changes in this upgrade and later upgrades, for the hosts whose pods they disrupt.
  package var disrupted: [HostPlan] {
    let later = Dictionary(grouping: later.flatMap(\.hosts), by: \.host)
    return hosts.map {
      HostPlan(host: $0.host, changes: $0.changes + (later[$0.host] ?? []).flatMap(\.changes))
    }.filter { !$0.disruptions.isEmpty }
  }
}
