// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
package import Values

extension Planner {
  /// Returns the one plan that the user confirms; it has all changes on hosts.
  /// - Throws: `Failure` or `Failures` if the cluster would not work with the data.
  package static func plan(
    _ observedState: ObservedState,
    restoring record: RestoreRecord,
    _ validation: RestoreValidation,
    at now: Timestamp
  ) throws -> ClusterPlan {
    try validation.check(for: observedState.cluster)
    var plan: ClusterPlan = differences(observedState.withKubeletsStopped)
    let order = RestoreOrder(observedState, record)
    plan.steps = order.preparation + order.switching
    plan.restored = validation.lines(at: now)
    plan.warnings += validation.warnings(for: observedState.cluster) + regressedNodes(observedState)
    plan.warnings += unconfirmedKeys(observedState)
    plan.losses = validation.losses + newerKeys(observedState) + plan.losses
    return plan
  }

  /// Returns a warning for each worker that failed a health check and becomes schedulable again.
  ///
  /// A restore keeps no node cordoned, because the restored cluster may need all of them.
  private static func regressedNodes(_ observedState: ObservedState) -> [String] {
    observedState.workers.filter { !observedState.isNew($0) }.compactMap { host in
      observedState.baselines[host]?.harms.map {
        "\(host) is schedulable after the restore, although a run has stopped there: "
          + "\(TerminalText.escape($0.joined(separator: "; "))); "
          + "unless that is resolved, drain it afterwards"
      }
    }
  }

  /// Returns a loss for each key or CA that the hosts have, but the state directory lacks.
  ///
  /// `up` refuses such an outdated directory. A restore accepts it, because an old backup may be
  /// all that is left. The user has asked for the old data, but not for keys that may be revoked.
  private static func newerKeys(_ observedState: ObservedState) -> [Loss] {
    guard let keys = observedState.keys else { return [] }
    let cluster = observedState.cluster
    let facts = observedState.facts
    let found: [(name: String, fault: Failure?)] = [
      ("encryption key", KeyChecks.lostSecretsKey(cluster, facts: facts, keys: keys.secrets)),
      ("token signing key", KeyChecks.lostTokenKey(cluster, facts: facts, keys: keys.tokens)),
      ("CA", TrustedAuthority.fault(of: observedState.hosts, observedState.manifests)),
    ]
    return found.filter { $0.fault != nil }.map {
      Loss(
        .discarded,
        "the hosts' \($0.name)",
        detail: "an older one returns, even if it was revoked; use a newer backup or state "
          + "directory, or \(revokeAgain)",
        isSideEffect: true
      )
    }
  }

  /// Returns a warning if no control plane has keys to compare with.
  private static func unconfirmedKeys(_ observedState: ObservedState) -> [String] {
    guard observedState.names(with: .controlPlane).allSatisfy(observedState.isNew) else {
      return []
    }
    return [
      "new hosts cannot tell whether the cluster's keys were revoked after they were saved; if "
        + "they were, \(revokeAgain)"
    ]
  }

  private static let revokeAgain: String = "run `kubewright revoke --operator` after the restore"
}

extension ObservedState {
  /// Whether a host runs, or will run, an etcd member or an API server.
  package func hasServer(_ host: String) -> Bool {
    if cluster.hosts.contains(where: { $0.name == host && $0.roles != [.worker] }) { return true }
    guard let found = facts[host], found.manifestCluster == cluster.name else { return false }
    return found.holdsEtcdData || hasAPIServerUnit(host)
  }

  /// Whether an API server is installed on a host, whatever its roles in the spec are.
  package func hasAPIServerUnit(_ host: String) -> Bool {
    manifests[host]?.contains { $0.id == HostState.apiServerUnit } == true
  }

  /// Omits changes that the restored cluster does not need to start, and changes that may need
  /// another confirmation.
  func postponingRemovals() -> Self {
    var kept: Self = with(hosts: hosts.map { $0.losesRole ? $0.withoutRemovals : $0 })
    if var comparison {
      comparison.changes[.nodes]?.removeAll { $0.action == .remove }
      kept = kept.with(comparison)
    }
    guard var moves else { return kept }
    moves.strandedVolumes = []
    return kept.with(moves)
  }

  /// The observed state with drains disabled.
  ///
  /// Kubelets are stopped during a restore, and the pods in the restored data are outdated.
  var withKubeletsStopped: Self {
    var stopped: Moves = moves ?? Moves()
    stopped.blocker = .restore
    return with(stopped)
  }

  /// Moves the nodes whose kubelets are stopped into one batch, right after the control plane.
  ///
  /// This is urgent: controllers soon remove the pods of an unresponsive node from their Services,
  /// and then evict them. API objects come later, because their webhooks may need a running
  /// kubelet.
  func resumingNodes(in stages: [PlannedStage]) -> [PlannedStage] {
    guard let index = stages.firstIndex(where: { $0.stage == .workers }) else { return stages }
    let nodes = Set(hosts.filter { $0.observed[Planner.kubeletUnit]?.exists == true }.map(\.host))
    func isStopped(_ plan: HostPlan) -> Bool { plan.startsKubelet && nodes.contains(plan.host) }
    var order: [PlannedStage] = stages
    order[index].batches = stages[index].batches.map { $0.filter { !isStopped($0) } }
      .filter { !$0.isEmpty }
    order.insert(
      PlannedStage(stage: .workers, batches: [stages[index].hosts.filter(isStopped)]),
      at: stages.count { $0.stage < .objects }
    )
    return order.filter { $0.changeCount > 0 }
  }

  /// The errors for hosts with static pods, which would keep running after a restore stops the
  /// kubelet.
  var staticPodFaults: [Failure] {
    hosts.filter { $0.changes.contains { $0.id.kind == StaticPod.kind } }.map {
      Failure(
        .preflight,
        host: $0.host,
        "still has the static pods of kubeadm, which a restore cannot stop",
        remedy: "run `kubewright up` first; if that fails, move their files out of "
          + "/etc/kubernetes/manifests, and wait until the kubelet has stopped them"
      )
    }
  }
}

extension HostState {
  static let apiServerUnit = ResourceID(kind: Unit.kind, name: "\(APIServer.name).service")
  private static let serverUnits: [ResourceID] = [
    apiServerUnit, ResourceID(kind: Unit.kind, name: "etcd.service"),
  ]

  fileprivate var losesRole: Bool {
    changes.contains {
      $0.action == .remove && (Self.serverUnits + [Planner.kubeletUnit]).contains($0.id)
    }
  }

  /// The state without its removals.
  ///
  /// The local load balancer of a previous worker is still removed, because it holds the API
  /// server's port.
  var withoutRemovals: HostState {
    let balancer = ResourceID(kind: Unit.kind, name: LocalLoadBalancer.unit)
    var state: HostState = self
    state.changes.removeAll { $0.action == .remove && $0.id != balancer }
    return state
  }

  func withServersStopped(_ manifest: [ManifestEntry]) -> HostState {
    var stopped: [ResourceID: Observation] = observed
    for unit in Self.serverUnits { stopped[unit]?.attributes["active"] = "inactive" }
    return HostState(host, desired, stopped, manifest)
  }
}
