// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

extension Planner {
  /// Returns the plan for an observed state; `earlier` lists the plans that the run has already
  /// applied.
  /// - Throws: `Failure` or `Failures` if a `PreflightCheck` applies, or if an upgrade makes no
  ///   progress.
  package static func plan(
    _ observedState: ObservedState,
    for intent: Intent,
    after earlier: [ClusterPlan] = []
  ) throws -> ClusterPlan {
    var observedState = observedState
    let isRestored = intent.followsRestore && earlier.isEmpty
    if isRestored { observedState = observedState.withKubeletsStopped }
    if intent.order == .start { observedState = observedState.postponingRemovals() }
    var plan = differences(observedState, for: intent)
    // Health checks are skipped after a CA has expired, because pods may not work until they
    // restart.
    let hasHealthChecks: Bool = intent.appliesSpec && !observedState.hasExpiredCA
    if hasHealthChecks { plan.stages = RegressionSteps.rolling(plan.stages, observedState) }
    var order = RunOrder(observedState, plan.stages, isRestored: isRestored, after: earlier.last)
    if hasHealthChecks {
      order.regressionSteps = RegressionSteps(observedState, plan.stages)
      plan.warnings += observedState.healthCheckWarnings
    }
    switch intent.order {
    case .removal:
      plan.steps = Removal(observedState).steps
      plan.warnings = Removal(observedState).warnings + observedState.warnings
    case .start:
      plan.steps = order.start
      if observedState.isPartial, earlier.isEmpty { plan.next = .afterRepair }
    case .renewal:
      plan.steps = (plan.isEmpty ? order.addonCredentials : order.renewal) + order.awaitEndpoint
    case .admission: plan.steps = order.admission
    case .changes where plan.isEmpty, .recovery where plan.isEmpty: plan.steps = order.noChanges
    case .changes, .recovery:
      plan.steps = order.changes
      plan.next = next(after: earlier, plan, observedState)
    }
    if intent.order == .recovery {
      plan.steps = RecoveryRules.withoutEndlessWaits(plan.steps, observedState)
    }
    if intent.appliesSpec {
      plan.warnings +=
        RecoveryRules.warnings(observedState) + APIServerSettingChecks(observedState).warnings
      plan.endingServers = observedState.endingServers
      plan.warnings += plan.endingServers.map {
        """
        kubeconfigs that name \($0) stop working: run `kubewright kubeconfig --merge` afterwards, \
        and renew other users' kubeconfigs
        """
      }
    }
    plan.warnings +=
      observedState.rebuildWarnings + DrainSteps(observedState).warnings(plan.announcedSteps)
    plan.warnings += OutageChecks(observedState)?.warnings(of: plan) ?? []
    if observedState.isPartial, plan.next != .done, intent.appliesSpec {
      plan.warnings.append(
        """
        a part of the cluster does not answer, so this plan may be incomplete; another plan follows
        """
      )
    }
    countMovingPods(of: &plan, observedState)
    if intent.order != .removal, !plan.isEmpty {
      let meaning = PlanSummary(plan, observedState)
      plan.meaning = meaning.lines
      plan.newWorkers = meaning.newWorkers
    }
    try PreflightCheck.check(.plan, of: observedState, plan, for: intent)
    try plan.requireProgress(since: earlier.last)
    if let last = earlier.last, last.next == .upgrade, plan.later.count >= last.later.count {
      throw Failure(
        .step,
        "the upgrade to \(plan.version) is not complete: some host changed in the meantime",
        why: PlanText.summary(plan),
        remedy: Remedy("\(.runAgain)")
      )
    }
    return plan
  }

  /// Returns the plan without its steps.
  static func differences(_ observedState: ObservedState, for intent: Intent = .up) -> ClusterPlan {
    let cluster = observedState.cluster
    let etcd = observedState.etcd
    let postponed = etcd?.postponed ?? []
    let server: String? =
      observedState.servers?.lacksBuiltInRoles == true
      ? observedState.running?.answeringServer : nil
    let all: [HostState] = observedState.hosts.map {
      $0.host == server ? $0.restoringBuiltInRoles() : $0
    }
    let hosts: [HostState] =
      all.filter { observedState.isHeld($0.host) } + all.filter { !observedState.isHeld($0.host) }
    var plan = ClusterPlan(
      cluster: cluster.name,
      version: cluster.kubernetes.version.description,
      credentials: observedState.newCredentials,
      stages: stages(
        hosts: hosts.map { postponed.contains($0.host) ? $0.without(.etcd) : $0 },
        objects: observedState.objects,
        // etcd allows one learner at a time.
        joining: (etcd?.learners ?? []) + (etcd?.joining ?? []),
        // If members connect from addresses other than their own, a single existing member rejects
        // them until it has restarted with the setting that allows this.
        joinLast: observedState.hasHiddenMember && etcd?.present.count == 1,
        unhealthy: etcd?.unhealthy ?? [],
        leader: etcd?.leader,
        // As long as etcd works, hosts can restart one at a time.
        restartsTogether: observedState.hasExpiredCA && etcd?.isUnknown == true,
        workersAtOnce: cluster.upgrade.maxUnavailable,
        notReady: Set((observedState.running?.nodes ?? []).filter { !$0.isReady }.map(\.name))
      )
    )
    // A host service such as kube-proxy is not removed if its replacement workload may be skipped.
    let lacksCharts: Bool =
      observedState.comparison?.scope == .infrastructure && intent.differences != .refused
    if lacksCharts || !observedState.skippedObjects.isEmpty, plan.stages.last?.stage == .addons {
      plan.stages[plan.stages.count - 1].batches = []
      plan.stages.removeAll { $0.changeCount == 0 }
    }
    let drains = DrainSteps(observedState)
    plan.stages = drains.splitting(plan.stages)
    if observedState.release != cluster.kubernetes.version { plan.former = observedState.release }
    plan.isFirst = observedState.facts.values.allSatisfy { $0.manifestCluster == nil }
    plan.postponedMembers = postponed
    plan.renewsAdmin = observedState.renewsAdmin
    plan.skipped = observedState.skippedFaults.map(\.description)
    plan.skippedObjects = observedState.skippedObjects.map(\.description)
    plan.skippedHosts = observedState.skipped.keys.sorted()
    plan.warnings = MachineChecks.warnings(observedState) + observedState.warnings
    plan.warnings += observedState.goneMemberWarnings
    plan.warnings += NewPortLimits.warnings(observedState) + SwitchChecks.warnings(observedState)
    plan.warnings += AddonImageChecks.warnings(observedState)
    for host in etcd?.unhealthy ?? [] {
      plan.warnings.append("etcd is not healthy on \(host): run `kubewright status`")
    }
    plan.leaving = Removal(observedState).leaving
    plan.leftovers = (observedState.leaving?.remaining ?? []).map(\.description)
    plan.later = observedState.later
    for (index, upgrade) in observedState.later.enumerated() {
      let steps = drains.forecast(upgrade.hosts, at: upgrade.kubernetes)
      plan.later[index].drained = steps.drained
      plan.later[index].staying = steps.staying
    }
    plan.losses = plan.derivedLosses(observedState)
    return plan
  }

  private static func next(
    after earlier: [ClusterPlan],
    _ plan: ClusterPlan,
    _ observedState: ObservedState
  ) -> ClusterPlan.Next {
    // UDP ports of workers are ignored, because a previous tunnel keeps listening until a reboot.
    let closesPort: Bool = observedState.cluster.hosts.contains { host in
      observedState.cluster.closingPorts(of: host, observedState.facts[host.name]).contains {
        !$0.isUDP || !host.roles.contains(.worker)
      }
    }
    // This plan's firewall rules and keepalived settings still include hosts that lose a server
    // role, so another plan must remove them.
    let leavesPortsOpen =
      (observedState.facts.values.contains(where: \.hasFirewall)
        || observedState.cluster.controlPlane.virtualIP != nil || observedState.cluster.closesPorts)
      && observedState.cluster.hosts.contains {
        $0.servedRoles(by: observedState.facts[$0.name]) != $0.roles
      }
      || closesPort
    let hasForgotten = earlier.contains { $0.next == .afterDepartures }
    let left = Set(earlier.filter(\.postponed.isEmpty).flatMap(\.leaving).map(\.host))
    let going: [String] =
      plan.postponed.isEmpty ? plan.leaving.map(\.host) : observedState.lostNodes
    let leaves = !left.isSuperset(of: going)
    if leavesPortsOpen && !hasForgotten || leaves { return .afterDepartures }
    if !plan.later.isEmpty { return .upgrade }
    // A second plan is enough: the first plan repairs the cluster, or fails.
    if earlier.isEmpty, observedState.isPartial { return .afterRepair }
    return plan.nextForCharts(of: observedState, after: earlier)
  }

  private static func countMovingPods(of plan: inout ClusterPlan, _ observedState: ObservedState) {
    for step in plan.steps {
      guard case .drain = step.action,
        let stage = plan.stages.firstIndex(where: { $0.stage == step.stage })
      else { continue }
      for (batch, hosts) in plan.stages[stage].batches.enumerated() {
        for (index, host) in hosts.enumerated()
        where step.hosts.contains(host.host) && !host.disruptions.isEmpty {
          plan.stages[stage].batches[batch][index].leavingPods =
            observedState.moves?.pods?[observedState.nodeName(of: host.host)] ?? 0
        }
      }
    }
  }
}
