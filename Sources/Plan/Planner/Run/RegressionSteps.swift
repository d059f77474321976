// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Adds health checks around batches, so that a rollout stops at the first host with a regression.
///
/// A host's baseline is recorded before its first restart. A server is compared with its baseline
/// only after all its changes, because its services may be incompatible between two stages.
struct RegressionSteps {
  private struct Batch: Hashable {
    let stage: Stage
    let hosts: [String]
  }

  private var earlier: [Batch: [Step]] = [:]
  private var notes: [Batch: [Step]] = [:]
  private var waits: [Batch: [Step]] = [:]
  /// The health checks for the hosts that no batch has checked.
  ///
  /// They run last, because changes to charts and Node objects may repair these hosts.
  private(set) var last: [Step] = []

  /// Creates no health checks, because nothing may block a restore, a recovery or a renewal.
  init() {}

  init(_ observedState: ObservedState, _ stages: [PlannedStage]) {
    let altered: Set<String> = observedState.alteredSystems(in: stages)
    let batches: [(batch: Batch, plans: [HostPlan])] = stages.flatMap { planned in
      planned.batches.filter { plans in
        switch planned.stage {
        case .prepare: plans.contains { altered.contains($0.host) }
        // Batches that repair etcd run outside the normal order.
        case .etcd: observedState.etcd?.precedesHealing(plans) != true
        default: true
        }
      }.map { (Batch(stage: planned.stage, hosts: $0.map(\.host)), $0) }
    }
    var lastBatch: [String: Batch] = [:]
    for (batch, _) in batches {
      for host in batch.hosts { lastBatch[host] = batch }
    }
    let leaving: Set<String> = Set(batches.flatMap(\.plans).hosts(where: \.removesKubelet))
    // A node that registers is not Ready until a later stage gives it a pod subnet.
    let unregistered: Set<String> = Set(
      (observedState.objects[.nodes] ?? []).compactMap(\.unregisteredHost)
    )
    let change: Baseline.Change = observedState.changesMinor ? .upgrade : .spec
    var open: [String] = observedState.uncomparedHosts
    // Hosts left unchecked by an earlier run are checked first, unless this run changes them, which
    // may repair them. Before a new upgrade they are checked anyway, because only a restore can
    // undo it.
    var first: [String] = open.filter {
      lastBatch[$0] == nil || change == .upgrade && observedState.baselines[$0]?.change != .upgrade
    }
    // An API server may run without being ready, while its host still waits for a later stage.
    let changing: [String] = batches.filter { $0.batch.stage == .controlPlane }.flatMap(
      \.batch.hosts
    )
    var servers: [String] = observedState.apiServers.filter {
      open.contains($0) && !changing.contains($0)
    }
    for (batch, plans) in batches {
      let risky: [String] = plans.hosts {
        ($0.restartsServices || batch.stage == .prepare) && !observedState.isNew($0.host)
      }
      if risky.contains(where: { !observedState.isHeld($0) || first.contains($0) }),
        !observedState.repairs(batch.hosts)
      {
        earlier[batch] = Self.compare(first, in: observedState)
        open.removeAll(where: first.contains)
        first = []
      }
      if plans.contains(where: \.restartsAPIServer), !observedState.repairs(batch.hosts) {
        earlier[batch, default: []] += on(servers.filter(open.contains), .wait(.apiReady))
        servers = []
      }
      let new: [String] = risky.filter { !open.contains($0) && !leaving.contains($0) }
      notes[batch] = on(new, .noteBaseline(change))
      open += new
      let due: [String] = plans.hosts { plan in
        let isWhole: Bool =
          batch.stage >= .workers || lastBatch[plan.host] == batch
          || batch.stage == .prepare && !plan.changes.contains { $0.action == .remove }
        return isWhole && open.contains(plan.host) && !unregistered.contains(plan.host)
      }
      waits[batch] = on(due, .wait(.noWorse))
      open.removeAll(where: due.contains)
      first.removeAll(where: due.contains)
    }
    last = Self.compare(open, in: observedState)
  }

  /// Returns the stages, with separate batches for hosts whose `system` or firewall changes.
  static func rolling(_ stages: [PlannedStage], _ observedState: ObservedState) -> [PlannedStage] {
    let altered: Set<String> = observedState.alteredSystems(in: stages)
    guard let index = stages.firstIndex(where: { $0.stage == .prepare }), !altered.isEmpty else {
      return stages
    }
    var stages: [PlannedStage] = stages
    let plans: [HostPlan] = stages[index].hosts.filter { altered.contains($0.host) }
    let servers: Set<String> = Set(
      observedState.names(with: .etcd) + observedState.names(with: .controlPlane)
    )
    let held: [HostPlan] = plans.filter { observedState.isHeld($0.host) }
    let rest: [HostPlan] = plans.filter { !observedState.isHeld($0.host) }
    let others: [HostPlan] = stages[index].hosts.filter { !altered.contains($0.host) }
    let workers: [[HostPlan]] = WorkerBatches(
      size: observedState.cluster.upgrade.maxUnavailable,
      notReady: []
    )
    .groups(of: rest.filter { !servers.contains($0.host) })
    stages[index].batches =
      ([others, held] + workers + rest.filter { servers.contains($0.host) }.map { [$0] })
      .filter { !$0.isEmpty }
    return stages
  }

  /// Compares hosts with their baselines, and uncordons those that earlier runs have left drained.
  static func compare(_ hosts: [String], in observedState: ObservedState) -> [Step] {
    on(hosts, .wait(.noWorse))
      + on(observedState.leftDrained.filter(hosts.contains), .uncordon)
  }

  /// Returns the steps before a batch is drained, before it changes, and before it is uncordoned.
  func steps(for batch: [HostPlan], in stage: Stage) -> (
    earlier: [Step], note: [Step], wait: [Step]
  ) {
    let key: Batch = Batch(stage: stage, hosts: batch.map(\.host))
    return (earlier[key] ?? [], notes[key] ?? [], waits[key] ?? [])
  }
}

extension ObservedState {
  /// The hosts that an earlier run changed and that have not passed their health check.
  var uncomparedHosts: [String] {
    cluster.hosts.map(\.name).filter { baselines[$0] != nil && skipped[$0] == nil }
  }

  /// Whether the host is new and so cannot regress; an adopted host counts as a member from the
  /// start.
  package func isNew(_ host: String) -> Bool {
    facts[host].map { $0.manifestCluster == nil } == true
  }

  /// Whether an earlier run stopped at this host, so that further changes to it may be the repair.
  func isHeld(_ host: String) -> Bool {
    baselines[host].map { $0.harms != nil || leftDrained.contains(host) } == true
  }

  /// Whether changing these hosts may repair a service or the API.
  func repairs(_ hosts: [String]) -> Bool {
    if rebuiltHosts.contains(where: hosts.contains) { return true }
    guard let nodes = running?.nodes ?? nodes else { return eks == nil }
    let broken: [String] = nodes.filter { !$0.isReady }.map(\.name) + (etcd?.unhealthy ?? [])
    return hosts.contains { broken.contains(nodeName(of: $0)) }
  }

  fileprivate var changesMinor: Bool {
    let own: Set<String> = Set(workers.map(nodeName))
    let kubelets: [KubernetesVersion] = (running?.nodes ?? nodes ?? [])
      .filter { own.contains($0.name) }.compactMap(\.kubelet)
    return (kubelets + [release].compactMap(\.self)).contains {
      $0.minor != cluster.kubernetes.version.minor
    }
  }

  /// Returns the running hosts that get new firewall rules or any change to `system`.
  fileprivate func alteredSystems(in stages: [PlannedStage]) -> Set<String> {
    let specs: [String: HostSpec] = Dictionary(cluster.hosts.map { ($0.name, $0) }) { $1 }
    let plans: [HostPlan] = stages.first { $0.stage == .prepare }?.hosts ?? []
    // Firewall rules contain the servers' addresses and ports. If the servers change too, the rules
    // match only afterwards, so they cannot be checked host by host.
    let keepsServers: Bool = !stages.contains { [.etcd, .controlPlane].contains($0.stage) }
    let rules: ResourceID = ResourceID(kind: File.kind, name: PodRoutes.scriptPath)
    return Set(
      plans.hosts { plan in
        guard let host = specs[plan.host], facts[plan.host]?.manifestCluster != nil else {
          return false
        }
        let changed: Set<ResourceID> = Set(plan.changes.map(\.id))
        if keepsServers, changed.contains(rules) { return true }
        return host.system != SystemSpec()
          && desired(on: plan.host).contains {
            changed.contains($0.resource.id) && host.asks(for: $0.resource)
          }
      }
    )
  }

  var healthCheckWarnings: [String] {
    cluster.hosts.map(\.name).compactMap { host -> String? in
      guard let baseline = baselines[host] else { return nil }
      guard skipped[host] == nil else {
        return
          """
          \(host) has failed since a run began to change it; that change may break the next host \
          too
          """
      }
      return baseline.harms.map {
        """
        the last run has stopped at \(host), where this must be resolved before the rollout \
        continues: 
        """
          + TerminalText.escape($0.joined(separator: "; "))
      }
    }
  }
}
