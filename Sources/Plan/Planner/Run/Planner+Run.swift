// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

extension Planner {
  /// Returns what a run does about a survey, after it has applied the plans `earlier`.
  /// - Throws: `Failure` or `Failures` if a `Refusal` applies, or if an upgrade makes no progress.
  package static func plan(
    _ survey: Survey,
    for intent: Intent,
    after earlier: [ClusterPlan] = []
  ) throws -> ClusterPlan {
    var survey = survey
    let isRestored = intent.followsRestore && earlier.isEmpty
    if isRestored { survey = survey.withKubeletsStopped }
    if intent == .startRestored { survey = survey.postponingRemovals() }
    var plan = differences(survey, for: intent)
    // After a CA has expired, pods may work only when they have restarted.
    let hasGates: Bool = intent == .up && !survey.hasExpiredCA
    if hasGates { plan.stages = HostGates.rolling(plan.stages, survey) }
    var order = RunOrder(survey, plan.stages, isRestored: isRestored, after: earlier.last)
    if hasGates {
      order.gates = HostGates(survey, plan.stages)
      plan.warnings += survey.gateWarnings
    }
    switch intent {
    case .reset:
      plan.steps = Removal(survey).steps
      plan.warnings = Removal(survey).warnings + survey.warnings
    case .startRestored:
      plan.steps = order.start
      if survey.isPartial, earlier.isEmpty { plan.next = .afterRepair }
    case .renew:
      plan.steps = (plan.isEmpty ? order.addonCredentials : order.renewal) + order.awaitEndpoint
    case .admit: plan.steps = order.admission
    case _ where plan.isEmpty: plan.steps = order.noChanges
    default:
      plan.steps = order.changes
      plan.next = next(after: earlier, plan, survey)
    }
    if intent == .recover { plan.steps = Recovery.withoutEndlessWaits(plan.steps, survey) }
    if intent == .up {
      plan.warnings += Recovery.warnings(survey) + ServerChanges(survey).warnings
      plan.endingServers = survey.endingServers
      plan.warnings += plan.endingServers.map {
        "kubeconfigs that name \($0) stop working: run `kubewright kubeconfig --merge` afterwards, and renew those of other people"
      }
    }
    plan.warnings += survey.rebuildWarnings + Drains(survey).warnings(plan.announcedSteps)
    plan.warnings += OutageChecks(survey)?.warnings(of: plan) ?? []
    if survey.isPartial, plan.next != .done, intent == .up {
      plan.warnings.append(
        "a part of the cluster does not answer, so this plan may be incomplete; another one follows"
      )
    }
    countMovingPods(of: &plan, survey)
    if intent != .reset, !plan.isEmpty {
      let meaning = PlanMeaning(plan, survey)
      (plan.meaning, plan.newWorkers) = (meaning.lines, meaning.newWorkers)
    }
    try Refusal.check(.plan, of: survey, plan, for: intent)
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
  static func differences(_ survey: Survey, for intent: Intent = .up) -> ClusterPlan {
    let (cluster, etcd) = (survey.cluster, survey.etcd)
    let postponed = etcd?.postponed ?? []
    let server: String? =
      survey.servers?.lacksBuiltInRoles == true ? survey.running?.answeringServer : nil
    let all: [HostState] = survey.hosts.map { $0.host == server ? $0.restoringBuiltInRoles() : $0 }
    let hosts: [HostState] =
      all.filter { survey.isHeld($0.host) } + all.filter { !survey.isHeld($0.host) }
    var plan = ClusterPlan(
      cluster: cluster.name,
      version: cluster.kubernetes.version.description,
      credentials: survey.newCredentials,
      stages: stages(
        hosts: hosts.map { postponed.contains($0.host) ? $0.without(.etcd) : $0 },
        objects: survey.objects,
        // etcd allows one learner at a time.
        joining: (etcd?.learners ?? []) + (etcd?.joining ?? []),
        // A member that was alone refuses them until it has restarted.
        joinLast: survey.hasHiddenMember && etcd?.present.count == 1,
        unhealthy: etcd?.unhealthy ?? [],
        leader: etcd?.leader,
        // As long as etcd works, one host at a time does too.
        restartsTogether: survey.hasExpiredCA && etcd?.isUnknown == true,
        workersAtOnce: cluster.upgrade.maxUnavailable,
        notReady: Set((survey.running?.nodes ?? []).filter { !$0.isReady }.map(\.name))
      )
    )
    // Hosts keep a service as long as the workload that replaces it may be left out.
    let lacksCharts: Bool = survey.comparison?.scope == .infrastructure && intent != .rotate
    if lacksCharts || !survey.skippedObjects.isEmpty, plan.stages.last?.stage == .addons {
      plan.stages[plan.stages.count - 1].batches = []
      plan.stages.removeAll { $0.changeCount == 0 }
    }
    let drains = Drains(survey)
    plan.stages = drains.splitting(plan.stages)
    if survey.release != cluster.kubernetes.version { plan.former = survey.release }
    plan.isFirst = survey.facts.values.allSatisfy { $0.manifestCluster == nil }
    plan.postponedMembers = postponed
    plan.renewsAdmin = survey.renewsAdmin
    plan.skipped = cluster.hosts.compactMap { survey.skipped[$0.name]?.description }
    plan.skippedObjects = survey.skippedObjects.map(\.description)
    plan.skippedHosts = survey.skipped.keys.sorted()
    plan.warnings = MachineChecks.warnings(survey) + survey.warnings
    plan.warnings += NewPortLimits.warnings(survey) + SwitchChecks.warnings(survey)
    for host in etcd?.unhealthy ?? [] {
      plan.warnings.append("etcd is not healthy on \(host): run `kubewright status`")
    }
    plan.leaving = Removal(survey).leaving
    plan.leftovers = (survey.leaving?.remaining ?? []).map(\.description)
    plan.later = survey.later
    for (index, upgrade) in survey.later.enumerated() {
      let steps = drains.forecast(upgrade.hosts, at: upgrade.kubernetes)
      (plan.later[index].drained, plan.later[index].staying) = (steps.drained, steps.staying)
    }
    plan.losses = plan.derivedLosses(survey)
    return plan
  }

  private static func next(
    after earlier: [ClusterPlan],
    _ plan: ClusterPlan,
    _ survey: Survey
  ) -> ClusterPlan.Next {
    // A worker's former tunnel listens until a reboot.
    let closesPort: Bool = survey.cluster.hosts.contains { host in
      survey.cluster.closingPorts(of: host, survey.facts[host.name]).contains {
        !$0.isUDP || !host.roles.contains(.worker)
      }
    }
    // Firewalls and keepalived still count a host that stops being a server during the plan.
    let leavesPortsOpen =
      (survey.facts.values.contains(where: \.hasFirewall)
        || survey.cluster.controlPlane.virtualIP != nil || survey.cluster.closesPorts)
      && survey.cluster.hosts.contains { $0.servedRoles(by: survey.facts[$0.name]) != $0.roles }
      || closesPort
    let hasForgotten = earlier.contains { $0.next == .afterDepartures }
    let left = Set(earlier.filter(\.postponed.isEmpty).flatMap(\.leaving).map(\.host))
    let going: [String] = plan.postponed.isEmpty ? plan.leaving.map(\.host) : survey.lostNodes
    let leaves = !left.isSuperset(of: going)
    if leavesPortsOpen && !hasForgotten || leaves { return .afterDepartures }
    if !plan.later.isEmpty { return .upgrade }
    // A second look is enough: the first plan repairs the cluster, or fails.
    if earlier.isEmpty, survey.isPartial { return .afterRepair }
    return plan.nextForCharts(of: survey, after: earlier)
  }

  private static func countMovingPods(of plan: inout ClusterPlan, _ survey: Survey) {
    for step in plan.steps {
      guard case .drain = step.action,
        let stage = plan.stages.firstIndex(where: { $0.stage == step.stage })
      else { continue }
      for (batch, hosts) in plan.stages[stage].batches.enumerated() {
        for (index, host) in hosts.enumerated()
        where step.hosts.contains(host.host) && !host.disruptions.isEmpty {
          plan.stages[stage].batches[batch][index].leavingPods =
            survey.moves?.pods?[survey.nodeName(of: host.host)] ?? 0
        }
      }
    }
  }
}
