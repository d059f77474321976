// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// Orders the steps of a run.
///
/// `RunTargets`, `BinaryTransfers`, `EtcdPlan`, `DrainSteps`, `RegressionSteps` and `Removal` say which
/// hosts each step is for.
struct RunOrder {
  @Boxed private var observedState: ObservedState
  private let stages: [PlannedStage]
  @Boxed private var targets: RunTargets
  @Boxed private var transfers: BinaryTransfers
  @Boxed private var drains: DrainSteps
  /// Whether the plan follows a restore.
  private let isRestored: Bool
  /// The wait steps that the previous plan deferred to this plan.
  private var inherited: [Step] = []
  var regressionSteps: RegressionSteps = RegressionSteps()

  init(
    _ observedState: ObservedState,
    _ stages: [PlannedStage],
    isRestored: Bool,
    after last: ClusterPlan? = nil
  ) {
    self.observedState = observedState
    self.stages = stages
    self.isRestored = isRestored
    targets = RunTargets(observedState: observedState, stages: stages)
    transfers = BinaryTransfers(observedState: observedState, stages: stages)
    drains = DrainSteps(observedState)
    for case .postpone(let waits, _) in (last?.steps ?? []).map(\.action) { inherited += waits }
  }

  /// Whether charts or Jobs wait for the next plan; nodes and pods may not work without them.
  private var postpones: Bool { stages.last?.objects.last?.phase == .nextPlan }

  @StepList private var lastNodeWaits: [Step] {
    inherited
    if observedState.bringsNetwork || stages.last?.stage != .addons { targets.awaitNodes }
    if isRestored { on(observedState.workers, .wait(.ready)) }
  }

  /// This wait comes late, because any stage may repair the endpoint.
  @StepList var awaitEndpoint: [Step] {
    if observedState.isEndpointBroken { Step.Action.wait(.endpointWorks) }
  }

  @StepList var changes: [Step] {
    Step.Action.record(.agreed)
    observedState.identification
    Removal(observedState).mark
    Removal(observedState).deleteLostNodes
    if !stages.isEmpty { Removal(observedState).shareNodes }
    for stage in stages {
      (transfers.steps(before: stage.stage) + steps(of: stage)).within(stage.stage)
    }
    if !postpones {
      awaitEndpoint
      lastNodeWaits
      regressionSteps.last
      Step.Action.wait(.rolledOut)
      targets.awaitUncheckedServices
    }
    Step.Action.record(.applied)
    targets.endRestore
    if !postpones { Removal(observedState).departure }
  }

  /// The steps of an empty plan, which still checks health: hosts can match the spec and not work.
  @StepList var noChanges: [Step] {
    Step.Action.record(.unchanged)
    observedState.identification
    awaitEndpoint
    inherited
    on(isRestored ? observedState.workers : targets.mayBeRejected, .wait(.ready))
    regressionSteps.last
    Step.Action.wait(.rolledOut)
    targets.awaitUncheckedServices
    targets.endRestore
  }

  @StepList var renewal: [Step] {
    Step.Action.record(.agreed)
    for stage in stages { steps(of: stage).within(stage.stage) }
    Step.Action.record(.renewed)
    addonCredentials
  }

  /// Waits only until the new nodes have registered, so that a node that never becomes Ready delays
  /// no other join.
  @StepList var admission: [Step] {
    Step.Action.record(.agreed)
    observedState.identification
    // Pods on the new nodes must be reachable from their start.
    on(JoinScope.unreadWorkers(in: observedState), .shareNodes)
    for stage in stages where stage.stage != .addons {
      (transfers.steps(before: stage.stage) + steps(of: stage)).within(stage.stage)
    }
    Step.Action.record(.admitted)
    for stage in stages where stage.stage == .addons { steps(of: stage.objects).within(.addons) }
  }

  /// The step that gives add-ons their current certificates.
  ///
  /// Every renewal runs it, because nothing records whether an interrupted renewal got that far.
  @StepList var addonCredentials: [Step] {
    if observedState.cluster.addons.metrics != .none { Step.Action.renewSecrets }
  }

  /// Starts the services that a restore stopped; nodes may need the next plan's charts to become
  /// Ready.
  @StepList var start: [Step] {
    Step.Action.record(.agreed)
    observedState.identification
    transfers.all
    for stage in observedState.resumingNodes(in: stages) where stage.stage != .addons {
      steps(of: stage).within(stage.stage)
    }
    // Add-on rollouts would otherwise wait for pods on the lost nodes.
    Step.Action.deleteLostNodes
    Step.Action.record(.restored)
  }

  @StepList private func steps(of planned: PlannedStage) -> [Step] {
    let stage = planned.stage
    let batches = stage == .addons && postpones ? [] : planned.batches
    if stage == stages.first(where: { $0.stage >= .etcd })?.stage { targets.saveEtcd }
    // Add-ons need Ready nodes, unless they include the pod network that makes nodes Ready.
    if stage == .addons, !observedState.bringsNetwork { targets.awaitNodes }
    targets.begin(planned)
    let early = batches.filter { stage == .etcd && observedState.etcd?.precedesHealing($0) == true }
    for batch in early {
      on(batch.map(\.host), .change(batch))
      batch.map { EtcdStep(.awaitLeader, [$0.host]) }
    }
    if stage == .etcd { observedState.etcd?.firstSteps(changing: planned.hosts.map(\.host)) }
    targets.awaitHealth(of: early.flatMap(\.self), in: stage)
    if stage == .objects, targets.hosts(in: .controlPlane).isEmpty { targets.awaitServers }
    let resumes: Bool = isRestored && planned.hosts.allSatisfy(\.startsKubelet)
    if stage == .workers, !resumes { targets.awaitLastRun(before: planned) }
    if stage == .nodes { on(targets.uncheckedNodes, .wait(.registered)) }
    if stage != .etcd { steps(of: planned.objects) }
    if stage == .addons, postpones {
      Step.Action.postpone(waits: lastNodeWaits, drains: Removal(observedState).drains)
    }
    // A host service such as kube-proxy is removed only once its replacement workload is running.
    if stage == .addons, !batches.isEmpty { Step.Action.wait(.rolledOut) }
    if stage == .addons { targets.awaitServices(before: batches) }
    for batch in batches.filter({ !early.contains($0) }) { steps(of: batch, in: stage) }
    if stage == .etcd { observedState.etcd?.lastSteps }
    if stage == .controlPlane {
      on(targets.hosts(planned.hosts, of: stage), .wait(.newCertificate))
      if planned.hosts.contains(where: \.restartsControllers) { Step.Action.wait(.controllersRun) }
    }
    // If the member that has left was the leader, API servers are not ready until the election ends.
    if planned.hosts.contains(where: { $0.action(of: "etcd") == .remove }) { targets.awaitServers }
  }

  /// Returns the steps for API objects; the final removals wait until their replacements are
  /// running.
  @StepList private func steps(of objects: [ObjectChange]) -> [Step] {
    let last: [ObjectChange] = objects.filter { $0.followsRollouts && $0.phase != .nextPlan }
    for step in ObjectStep.all(for: objects.filter { !$0.followsRollouts }) {
      Step.Action.objects(step)
    }
    if last.contains(where: { $0.action == .remove }) { Step.Action.wait(.rolledOut) }
    for step in ObjectStep.all(for: last) { Step.Action.objects(step) }
  }

  @StepList private func steps(of batch: [HostPlan], in stage: Stage) -> [Step] {
    let hosts = batch.map(\.host)
    let nodes = stage == .workers ? batch.hosts(where: \.restartsNode) : []
    let losingProxy: [String] = stage == .addons ? batch.hosts { $0.proxyAction == .remove } : []
    let between = isRestored ? [] : observedState.between(before: batch, in: stage)
    let drain = drains.steps(for: batch, in: stages, between: between)
    let drained: [String] = drain.after.flatMap(\.hosts)
    let disturbed: [String] = batch.hosts { $0.restartsKubelet || drained.contains($0.host) }
    // After a CA has expired, pods may work only when they have restarted, which comes later.
    let pods: [String] = observedState.hasExpiredCA ? [] : disturbed
    let healthCheck = regressionSteps.steps(for: batch, in: stage)
    healthCheck.earlier
    // An earlier run may have left the other servers broken.
    if stage == .controlPlane, batch.contains(where: \.removesAPIServer) { targets.awaitServers }
    drain.before
    on(hosts.filter { nodes.contains($0) || pods.contains($0) }, .noteHealth)
    healthCheck.note
    observedState.etcd?.steps(before: batch, in: stage)
    if stage == .workers { on(hosts, .record(.changing)) }
    on(losingProxy, .record(.losingProxy))
    on(batch.hosts(where: \.rebuilds), .discardState)
    for host in hosts where stage == .workers {
      if let machine = observedState.previousMachine(of: host) {
        on([host], .deleteNode(host, machine: machine))
      }
    }
    on(hosts, .change(batch))
    on(batch.hosts(where: \.rebuilds), .record(.rebuilt))
    observedState.etcd?.steps(after: batch, in: stage)
    targets.awaitHealth(of: batch, in: stage)
    on(nodes, .wait(.readyAgain))
    on(batch.hosts { $0.proxyAction == .restart }, .wait(.proxySynced))
    on(observedState.startingPods(after: batch), .wait(.podStarts))
    on(losingProxy, .wait(.servicesWork))
    on(losingProxy, .record(.servicesChecked))
    if stage == .workers {
      on(batch.hosts(where: \.renewsCredentials), .wait(.credentialsAccepted))
    }
    healthCheck.wait
    drain.after
    on(pods, .wait(.podsReady))
  }
}

extension [Step] {
  func within(_ stage: Stage?) -> [Step] {
    map { Step(action: $0.action, hosts: $0.hosts, stage: stage) }
  }
}
