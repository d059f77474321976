// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

/// Orders the steps of `kubewright reboot`.
struct RebootOrder {
  private let selection: RebootSelection
  private let hosts: [String]
  private let members: [String]
  private let servers: [String]
  private let nodes: [String]
  private let proxies: [String]

  private var observedState: ObservedState { selection.observedState }
  private var request: RebootRequest { selection.request }

  init(_ selection: RebootSelection) {
    self.selection = selection
    hosts = selection.hosts
    members = selection.members
    nodes = selection.nodes
    servers = selection.servers.filter { selection.observedState.skipped[$0] == nil }
    proxies = selection.hosts(running: "kube-proxy", as: .worker)
  }

  @StepList var steps: [Step] {
    let batches = batches
    // The record of an unfinished run is cleared even if none of its hosts is left. Otherwise it
    // would block all later runs.
    if !hosts.isEmpty || observedState.rebootRecord != nil {
      Step.Action.recordReboots(request, pending: hosts)
      if hosts.isEmpty || !hosts.allSatisfy(repairs) {
        let others = observedState.uncomparedHosts.filter { !hosts.contains($0) }
        // Two hosts with regressions must not block each other's repair.
        on(others.filter { !repairsRegression || !observedState.isHeld($0) }, .wait(.noWorse))
      }
      on(observedState.leftDrained.filter { !hosts.contains($0) }, .uncordon)
    }
    for (index, batch) in batches.enumerated() {
      steps(of: batch, drains(after: batches.prefix(index).flatMap(\.self)))
      Step.Action.recordReboots(request, pending: batches.dropFirst(index + 1).flatMap(\.self))
    }
  }

  var warnings: [String] {
    guard observedState.cluster.upgrade.between != RolloutChecksSpec(), !repairsRegression,
      !regressed.isEmpty
    else {
      return []
    }
    return [
      "\(HostLines.names(regressed)): upgrade.between must pass first; "
        + "to repair a broken host, name only that host"
    ]
  }

  /// The hosts where a run stopped, and that are neither drained nor told to reboot yet.
  private var regressed: [String] { hosts.filter { observedState.isHeld($0) && !hasBegun($0) } }

  /// A recorded regression may be outdated, so the reboot counts as a repair only if the user names
  /// that one host.
  private var repairsRegression: Bool {
    request.hosts.count == 1 && hosts.contains(where: observedState.isHeld)
  }

  /// The batches in order: first the hosts of an interrupted run, then hosts with regressions.
  ///
  /// A single worker follows, to limit the effect of a bad update, and the control plane comes
  /// after the workers. Writes pause briefly whenever etcd's leader stops. This machine is last.
  private var batches: [[String]] {
    let single = members + servers + selection.local
    let begun = hosts.filter(hasBegun)
    let regressed = regressed
    let rest = hosts.filter { !begun.contains($0) && !regressed.contains($0) }
    let workers = rest.filter { !single.contains($0) }
    let size = observedState.cluster.upgrade.maxUnavailable ?? max(1, nodes.count / 10)
    func rank(_ host: String) -> Int {
      selection.local.contains(host) ? 2 : host == observedState.members?.leader ? 1 : 0
    }
    var batches = [begun.filter { !single.contains($0) }]
    batches += (begun.filter(single.contains) + regressed).map { [$0] }
    batches.append(Array(workers.prefix(1)))
    batches += stride(from: 1, to: workers.count, by: size).map {
      Array(workers.dropFirst($0).prefix(size))
    }
    for place in 0...2 {
      batches += rest.filter { single.contains($0) && rank($0) == place }.map { [$0] }
    }
    return batches.filter { !$0.isEmpty }.reduce(into: []) { earlier, batch in
      earlier += drains(after: earlier.flatMap(\.self)).split(batch, need: need)
    }
  }

  /// Returns the drain decisions, assuming that the hosts in `earlier` are back from their reboots.
  private func drains(after earlier: [String]) -> DrainDecisions {
    var drains = DrainDecisions(observedState)
    drains.expectUncordoned(observedState.leftDrained.filter { !hosts.contains($0) })
    drains.expectBack(earlier)
    return drains
  }

  private func need(of host: String) -> DrainDecisions.Requirement? {
    guard nodes.contains(host), !hasRebooted(host) else { return nil }
    return DrainDecisions.Requirement(
      host: host,
      node: observedState.nodeName(of: host),
      reason: .reboot
    )
  }

  private func repairs(_ host: String) -> Bool {
    observedState.repairs([host]) && !selection.expectsAPI
  }

  private func hasBegun(_ host: String) -> Bool {
    selection.record?.boots[host] != nil || observedState.leftDrained.contains(host)
  }

  private func hasRebooted(_ host: String) -> Bool {
    selection.record?.boots[host].map { $0 != observedState.facts[host]?.bootID } ?? false
  }

  @StepList private func steps(of batch: [String], _ drains: DrainDecisions) -> [Step] {
    let due = batch.filter { !hasRebooted($0) }
    let pods = drains.steps(for: batch.compactMap(need))
    let drained = pods.drained
    let updated = due.filter {
      request.updates && selection.record?.boots[$0] == nil
        && observedState.facts[$0]?.packageManager != nil
    }
    let returning = batch.filter(nodes.contains)
    // A repair skips the `upgrade.between` checks, because workloads may need the very node that is
    // broken, or that an interrupted run has drained. A broken host counts only if it is the only
    // one to reboot: among several, it may have recovered before its turn.
    let isRepair =
      hosts.count == 1 && hosts.allSatisfy(repairs) || repairsRegression
      || batch.contains(where: hasBegun)
    if !isRepair { observedState.cluster.upgrade.between.steps(before: batch) }
    awaitOthers(due)
    if !drained.isEmpty { on(servers, .wait(.nodesFollow)) }
    on(returning, .noteReplicas(isRepair: isRepair || batch.allSatisfy(repairs)))
    pods
    on(returning, .noteHealth)
    on(batch, .noteBaseline(.reboot))
    on(updated, .updatePackages)
    // Check the other servers again, because drains and updates take a long time.
    if !drained.isEmpty || !updated.isEmpty { awaitOthers(due) }
    on(due, .reboot(isIfNeeded: request.isIfNeeded && request.updates))
    on(batch.filter(members.contains), .wait(.etcdHealthy))
    on(batch.filter(servers.contains), .wait(.apiReady))
    on(returning, .wait(.nodeReturned))
    on(batch.filter(proxies.contains), .wait(.proxySynced))
    on(batch, .wait(.noWorse))
    on(returning, .uncordon)
    on(returning, .wait(.podsReady))
  }

  /// Waits until etcd and the API work without these hosts.
  @StepList private func awaitOthers(_ hosts: [String]) -> [Step] {
    let stopping = hosts.filter(members.contains)
    if Quorum(of: members.count).survivesOne {
      on(stopping, .etcd(EtcdStep(.awaitQuorum, stopping, asking: members)))
    }
    if hosts.contains(where: servers.contains) {
      on(servers.filter { !hosts.contains($0) }, .wait(.apiReady))
    }
  }
}

extension Planner {
  /// Returns the plan of `kubewright reboot`, which has only steps.
  /// - Throws: `Failures` if a host does not answer, or cannot be rebooted.
  package static func plan(_ request: RebootRequest, _ observedState: ObservedState) throws
    -> ClusterPlan
  {
    let selection = RebootSelection(observedState: observedState, request: request)
    guard selection.faults.isEmpty else { throw Failures(selection.faults) }
    let cluster = observedState.cluster
    var plan = ClusterPlan(
      cluster: cluster.name,
      version: cluster.kubernetes.version.description,
      credentials: [],
      stages: []
    )
    let order = RebootOrder(selection)
    plan.steps = order.steps
    plan.meaning = PlanSummary(plan, observedState).lines
    plan.warnings =
      selection.warnings + plan.steps.staying.lines("stop with their host") + observedState.warnings
      + observedState.healthCheckWarnings + order.warnings
    return plan
  }

  package static func rebootedNodes(_ request: RebootRequest, _ observedState: ObservedState)
    -> [String]
  {
    RebootSelection(observedState: observedState, request: request).hosts.map(
      observedState.nodeName
    )
  }

  /// Returns the nodes that a reboot drains.
  package static func drainedNodes(_ request: RebootRequest, _ observedState: ObservedState)
    -> [String]
  {
    RebootOrder(RebootSelection(observedState: observedState, request: request)).steps.drained.map(
      observedState.nodeName
    )
  }
}
