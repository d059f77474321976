// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// Refuses the changes that are not safe during an `Outage`.
///
/// `EtcdPlan` checks the quorum and membership changes.
struct OutageChecks {
  private let observedState: ObservedState
  private let outage: Outage

  /// Returns nil if all servers answer.
  init?(_ observedState: ObservedState) {
    self.observedState = observedState
    outage = observedState.outage
    if outage.isEmpty { return nil }
  }

  var restore: Failure {
    outage.refusal(
      to: "restore the cluster",
      because: "a restore must stop every server that uses the previous data",
      ifLost: "remove it from the spec, and run \(.repeatRestore)"
    )
  }

  private var upgrade: Failure {
    outage.refusal(
      to: "upgrade the cluster",
      because: "a server that returns with the previous release may not work with the others"
    )
  }

  /// The error if the spec changes the Kubernetes release, which can be checked before any
  /// download.
  var releaseFault: Failure? {
    observedState.release.flatMap { $0 == observedState.cluster.kubernetes.version ? nil : upgrade }
  }

  func fault(of plan: ClusterPlan) -> Failure? {
    if upgrades(plan) { return upgrade }
    if let etcd = observedState.etcd, etcd.healing.isEmpty {
      // Only healthy members are protected, because a restart may repair a broken or full member.
      let working = etcd.present.filter { !etcd.unhealthy.contains($0) }
      let stopping = plan.hosts(in: .etcd).hosts(where: \.stopsMember).filter(working.contains)
      let action = "restart etcd on \(stopping.joined(separator: ", "))"
      if !stopping.isEmpty,
        let fault = outage.quorumFault(to: action, members: observedState.names(with: .etcd))
      {
        return fault
      }
    }
    guard let last = lastServer(restartedBy: plan), !onlyRenews(last) else { return nil }
    return outage.refusal(
      to: "restart the API server on \(last.host)",
      because: "no other API server works"
    )
  }

  func warnings(of plan: ClusterPlan) -> [String] {
    guard let last = lastServer(restartedBy: plan) else { return [] }
    return ["the API pauses while its last server, on \(last.host), restarts"]
  }

  /// Whether the plan upgrades the cluster.
  ///
  /// A new kubelet does not count if the worker only catches up with an upgrade that all servers
  /// have finished.
  private func upgrades(_ plan: ClusterPlan) -> Bool {
    let isFinished = observedState.etcdRecord.release == observedState.cluster.kubernetes.version
    let binaries = ["etcd", APIServer.name] + (isFinished ? [] : [Kubelet.name])
    return !plan.later.isEmpty
      || plan.stages.flatMap(\.hosts).flatMap(\.changes).contains { change in
        change.id.kind == Binary.kind && change.action == .update
          && binaries.contains { change.id.name.hasSuffix("/\($0)") }
      }
  }

  private func lastServer(restartedBy plan: ClusterPlan) -> HostPlan? {
    guard !outage.hosts(with: .controlPlane).isEmpty, let running = observedState.running,
      running.nodes != nil
    else { return nil }
    let changed = plan.hosts(in: .controlPlane)
    // The run first starts the servers that have stopped.
    let usable = observedState.apiServers.filter { host in
      running.releases[host] != nil || changed.contains { $0.host == host }
    }
    return changed.first { usable == [$0.host] && $0.restartsAPIServer }
  }

  /// Whether the host's changes only renew credentials.
  ///
  /// That may restart the last API server: a brief outage is better than expired certificates.
  private func onlyRenews(_ plan: HostPlan) -> Bool {
    let credentials =
      observedState.hosts.first { $0.host == plan.host }.map(Renewal.credentials) ?? []
    return plan.changes.allSatisfy { $0.id.kind == Unit.kind || credentials.contains($0.id) }
  }
}

extension ClusterPlan {
  fileprivate func hosts(in stage: Stage) -> [HostPlan] {
    stages.filter { $0.stage == stage }.flatMap(\.hosts)
  }
}
