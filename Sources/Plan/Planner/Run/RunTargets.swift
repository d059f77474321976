// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Selects the hosts for the steps before and after the changes.
struct RunTargets {
  let observedState: ObservedState
  let stages: [PlannedStage]

  func hosts(in stage: Stage) -> [HostPlan] { stages.first { $0.stage == stage }?.hosts ?? [] }

  /// Returns the hosts that a stage's health check covers, excluding hosts that lose the stage's
  /// role.
  func hosts(_ plans: [HostPlan], of stage: Stage) -> [String] {
    let hosts = plans.map(\.host)
    return stage.role.map { observedState.names(with: $0).filter(Set(hosts).contains) } ?? hosts
  }

  /// The workers whose nodes change in the API.
  private var patched: Set<String> { Set((observedState.objects[.nodes] ?? []).compactMap(\.host)) }

  /// The workers that EKS may reject, even if they match the spec.
  var mayBeRejected: [String] { observedState.eks == nil ? [] : observedState.workers }

  /// The nodes that are about to change, and that no earlier step has waited for.
  ///
  /// They may not have registered yet: somebody may have just repaired a kubelet.
  var uncheckedNodes: [String] {
    let unchecked = patched.subtracting(hosts(in: .workers).map(\.host)).union(mayBeRejected)
    return observedState.workers.filter(unchecked.contains)
  }

  /// The steps that save an etcd snapshot before a minor upgrade or the takeover of an adopted
  /// cluster.
  ///
  /// Only a restore can undo such an upgrade, or a takeover that has damaged the data.
  var saveEtcd: [Step] {
    let wanted = observedState.cluster.kubernetes.version
    let previous: String? = hosts(in: .etcd).map(\.host).last(
      where: AdoptionSnapshot(observedState).sources.contains
    )
    let takeover: [Step] = on([previous].compactMap(\.self), .saveEtcd(before: nil))
    // Prefer a healthy member: one that an earlier run left broken is repaired only after this
    // step.
    let members: [String] = (observedState.etcd?.present ?? []).filter(observedState.canSaveEtcd)
    let healthy: String? = members.first { observedState.etcd?.unhealthy.contains($0) == false }
    guard let host = healthy ?? members.first else { return takeover }
    if let release = observedState.release, release.minor != wanted.minor {
      return takeover
        + on([host], .saveEtcd(before: observedState.later.last?.kubernetes ?? wanted))
    }
    guard takeover.isEmpty,
      let etcd = observedState.newEtcd.first(where: { $0.old.minor < $0.new.minor })
    else { return takeover }
    return on([host], .saveEtcd(before: etcd.new))
  }

  func begin(_ stage: PlannedStage) -> [Step] {
    let changing = Set(stage.hosts.map(\.host))
    let hosts = observedState.cluster.hosts.map(\.name).filter(changing.contains)
    return [Step(action: .begin(changes: stage.changeCount - stage.objects.count), hosts: hosts)]
  }

  func awaitHealth(of batch: [HostPlan], in stage: Stage) -> [Step] {
    let conditions: [Stage: Step.Condition] = [
      .etcd: .etcdHealthy, .controlPlane: .apiReady, .workers: .registered,
    ]
    return conditions[stage].map { on(hosts(batch, of: stage), .wait($0)) } ?? []
  }

  var awaitServers: [Step] { on(observedState.apiServers, .wait(.apiReady)) }

  /// Waits for the workers that an unfinished run has changed, before more workers get new
  /// settings.
  ///
  /// If a change has broken the first worker, the next run must not break another.
  func awaitLastRun(before stage: PlannedStage) -> [Step] {
    let bringsNews: Bool = stage.hosts.contains { plan in
      plan.restartsNode && !plan.rebuilds
        && observedState.hosts.first { $0.host == plan.host }?.isRestored(by: plan) != true
    }
    guard bringsNews else { return [] }
    // Nodes with pending patches are not awaited, because they may lack their pod subnets.
    let changed = Set(observedState.changedWorkers).subtracting(stage.hosts.map(\.host))
      .subtracting(
        patched
      )
    let hosts = observedState.workers.filter(changed.contains)
    let proxies = hosts.filter { host in
      observedState.desired(on: host).contains { $0.resource.id == HostPlan.proxyUnit }
    }
    return on(proxies, .wait(.proxySynced)) + on(hosts, .wait(.recovered))
  }

  /// Checks Services on the workers that already lack kube-proxy, before it is removed from more.
  func awaitServices(before batches: [[HostPlan]]) -> [Step] {
    let losing = Set(batches.flatMap { batch in batch.hosts { $0.proxyAction == .remove } })
    guard !losing.isEmpty else { return [] }
    return on(observedState.workers.filter { !losing.contains($0) }, .wait(.servicesWork))
  }

  /// Repeats the check of Services that an earlier run did not pass, unless kube-proxy is enabled
  /// again.
  var awaitUncheckedServices: [Step] {
    let hosts = observedState.workers.filter { observedState.uncheckedServices.contains($0) }
    let lacking = observedState.cluster.network.proxyMode == .none ? hosts : []
    return on(lacking, .wait(.servicesWork)) + on(hosts, .record(.servicesChecked))
  }

  /// Waits for the nodes whose hosts or objects were changed.
  var awaitNodes: [Step] {
    let changed = stages.filter { $0.stage >= .controlPlane }.flatMap(\.hosts)
    let touched = Set(changed.map(\.host))
    let isPatched = stages.contains { $0.stage == .nodes }
    // A new kube-proxy blocks no other host, so it may start while the run continues.
    return on(observedState.workers.filter { isPatched || touched.contains($0) }, .wait(.ready))
      + on(changed.hosts { [.create, .start].contains($0.proxyAction) }, .wait(.proxySynced))
  }

  /// The step that removes the working files of a restore.
  ///
  /// etcd now runs without the data that was moved aside, so no later restore may resume from that
  /// data.
  var endRestore: [Step] {
    let hosts = observedState.facts.filter {
      observedState.restore != nil
        || [EtcdRestore.aside, EtcdRestore.beside].contains(where: $1.paths.contains)
    }
    return on(hosts.keys.sorted(), .endRestore)
  }
}
