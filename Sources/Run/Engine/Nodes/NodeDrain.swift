// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Planner
import Spec
import Values

/// Moves the pods of nodes to other nodes, as far as their disruption budgets allow.
///
/// Pods without a controller stay: nothing would replace them, and they keep running while a kubelet
/// restarts.
struct NodeDrain: Sendable {
  let clients: ClusterClients
  /// The drain timeout for one node.
  let timeout: Duration
  /// The workloads whose pods are removed even if their disruption budgets forbid it.
  var tolerated: Set<String> = []
  let events: EventSink

  /// Drains the nodes all at once; returns the names of those that were Ready.
  ///
  /// If one node cannot be drained, all nodes are uncordoned again.
  /// - Throws: `Failure` (`deadline`) if no node can take the pods, or with the pods that are left
  ///   and the budgets that keep them.
  func run(_ drain: Drain) async throws -> [String] {
    let due = try await awaitTakers(for: drain)
    let errors = await withTaskGroup(of: [any Error].self) { group in
      for node in due {
        group.addTask {
          do { try await self.drain(node, for: drain.nodes[node.name] ?? .reset) } catch {
            return [error]
          }
          return []
        }
      }
      return await group.reduce([], +)
    }
    guard let error = errors.first else { return due.filter(\.ready).map(\.name) }
    // If this fails too, the next run uncordons them.
    try? await uncordon(due.map(\.name))
    throw error
  }

  /// Waits until another node can accept the pods; returns the nodes that still need to be drained.
  private func awaitTakers(for drain: Drain) async throws -> [NodeStatus] {
    // Keep the wait short: a starting node is Ready in seconds, and a failed one needs manual
    // repair.
    let limit = min(timeout, .seconds(120))
    var poll = Poll(until: "another node can take the pods", timeout: limit, events)
    while true {
      let found = try await clients.withAnyAPI { try await $0.nodes() }
      let all = found.map(RunningCluster.Node.init)
      let alone = all.filter { drain.isDue($0) && !drain.hasTaker(for: $0, among: all) }
      let pods = alone.isEmpty ? [] : try await clients.pods(on: alone.map(\.name))
      guard let pod = pods.first(where: \.moves) else {
        return found.filter { drain.isDue(RunningCluster.Node($0)) }
      }
      let why = "no other node is Ready, uncordoned and free of additional taints"
      await poll.takeInterlude()
      guard try await poll.again(why) else {
        throw Failure(
          .deadline,
          host: pod.node,
          "its pods cannot move as planned, so the host was not changed",
          why: why,
          remedy: Remedy("see `kubewright status`, then \(.runAgain) for a new plan")
        )
      }
    }
  }

  /// Cordons `node`, and waits until its pods are evicted.
  private func drain(_ node: NodeStatus, for reason: Drain.Reason) async throws {
    let keepsPods: Bool = reason.stays && node.isCordonedByOthers
    let pinned: Set<String>? =
      keepsPods ? try await VolumeReader(clients: clients).claims(boundTo: [node.name]) : nil
    try await clients.withAnyAPI { try await DrainAPI($0).cordon(node) }
    try await awaitDeparture(from: node.name, for: reason, pinned: pinned)
    if !reason.stays || reason == .rebuild, node.ready { try await awaitVolumes(of: node.name) }
    await events(.stepDone(host: node.name, step: "drained"))
  }

  func cordon(_ names: [String]) async throws {
    for node in try await clients.nodes(names) where node.ready {
      try await clients.withAnyAPI { try await DrainAPI($0).cordon(node) }
    }
  }

  /// Uncordons the nodes, except those that somebody else cordoned.
  func uncordon(_ names: [String]) async throws {
    do {
      for node in try await clients.nodes(names) where node.isDrained {
        try await clients.withAnyAPI { try await DrainAPI($0).uncordon(node.name) }
        await events(.stepDone(host: node.name, step: "uncordoned"))
      }
    } catch let failure as Failure where failure.kind.isAccessDenied {
      // A user without this permission cannot have drained the nodes, so there is nothing to undo.
    }
  }

  /// Evicts the pods of a node, and waits until they are gone.
  ///
  /// If the node stays in the cluster, its kubelet only restarts, so it is enough that a pod's
  /// containers have stopped.
  ///
  /// `pinned` is non-nil if the node stays cordoned, and holds the PVCs whose volumes are only on
  /// this node. Pods that need the node could not be rescheduled, so they are kept. A dry-run
  /// eviction still checks their disruption budgets.
  ///
  /// A Ready node may be unable to stop pods, so the drain continues without overdue pods. It never
  /// forces their deletion: a StatefulSet would start a second pod beside one that may still run.
  ///
  /// Before a rebuild, pods that are not ready are deleted despite their budgets, because the
  /// rebuild is meant to repair them.
  private func awaitDeparture(from node: String, for reason: Drain.Reason, pinned: Set<String>?)
    async throws
  {
    let stays: Bool = reason.stays
    let isRebuild: Bool = reason == .rebuild
    var overdue: [String] = []
    // Track only the pods of the first poll. Some pods tolerate the cordon, so their replacements
    // may be scheduled onto this node again.
    var first: Set<String>?
    let loop = WorkloadWait(
      timeout: timeout,
      events: events,
      followsOption: false,
      leastPause: .seconds(1)
    )
    let stall: WorkloadWait.Stall? = try await loop.stall(until: "the pods of \(node) are evicted")
    {
      var ending: [PendingCondition] = []
      var kept: [PendingCondition] = []
      try await clients.withAnyAPI { api in
        let pods: [NodePod] = try await DrainAPI(api).pods(on: node)
          .filter { $0.moves && first?.contains($0.uid) != false && !(stays && $0.hasEnded) }
        first = first ?? Set(pods.map(\.uid))
        let now: Timestamp = try await Self.time(for: pods, on: node, api)
        overdue = pods.filter { $0.isOverdue(at: now) }.map(\.title)
        for pod in pods where !pod.isOverdue(at: now) {
          let remains: Bool = !pod.isLeaving && pinned.map(pod.needsNode) == true
          var why: String?
          if remains {
            why = try await DrainAPI(api).refusal(toEvict: pod)
          } else if !pod.isLeaving {
            why = try await DrainAPI(api).evict(pod)
          }
          // A disruption budget does not protect a crashing pod.
          let isBroken: Bool = pod.isCrashing || isRebuild && !pod.isReady
          if let why, !isBroken, !tolerated.contains(pod.workload) {
            kept.append(PendingCondition(name: pod.workload, text: "\(pod.title): \(why)"))
          } else if !remains {
            if why != nil {
              try await api.delete("/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)")
            }
            ending.append(PendingCondition(name: "", text: "\(pod.title) is terminating"))
          }
        }
      }
      // Stop waiting if the node has just failed: without its kubelet, pods stay Terminating.
      if kept.isEmpty, !ending.isEmpty, await hasFailed(node) { ending = [] }
      return WorkloadWait.PollResult(lags: kept + ending)
    }
    guard var stall else {
      guard !overdue.isEmpty else { return }
      let what: String = "these pods have not ended long after their grace period"
      return await events(
        .note("warning: \(node): \(what), so the run continues: \(NameList.of(overdue))")
      )
    }
    let isSlow: Bool = !stall.lags.isEmpty && stall.lags.allSatisfy(\.name.isEmpty)
    stall.failure = Failure(
      .deadline,
      host: node,
      """
      its pods were not evicted within \(timeout.components.seconds) s, so the host was not changed
      """,
      why: stall.failure.why,
      remedy: isSlow
        ? "set upgrade.drainTimeout to more seconds, then run the same command again"
        : "start more pods or change their disruption budget, then run the same command again"
          + (reason.leaves ? "" : "; to move no pods, set upgrade.pods to stay")
    )
    throw stall.offeringOptions
  }

  /// Returns the time by which `pods` are judged.
  ///
  /// It is capped at the node's last heartbeat, so that a wrong clock on this machine cannot cut a
  /// grace period short.
  private static func time(for pods: [NodePod], on node: String, _ api: KubernetesAPI)
    async throws -> Timestamp
  {
    let now: Timestamp = .now()
    guard pods.contains(where: { $0.isOverdue(at: now) }) else { return now }
    do {
      let renewal: String? = try await api.leaseRenewal(of: node)
      return min(now, renewal.flatMap(Timestamp.init(rfc3339:)) ?? now)
    } catch let failure as Failure where failure.kind.isAccessDenied {
      return now
    }
  }

  /// Whether a node is known not to be Ready.
  private func hasFailed(_ node: String) async -> Bool {
    (try? await clients.withAnyAPI { try await $0.node(node) })?.ready == false
  }

  /// Waits up to a minute until the kubelet reports that it no longer uses any volume.
  ///
  /// The kubelet reports every 10 s. If it is stopped before that report, other nodes can attach
  /// the volumes only after 6 minutes. Source: maxWaitForUnmountDuration of the attach-detach
  /// controller.
  private func awaitVolumes(of node: String) async throws {
    let limit = min(timeout, .seconds(60))
    let poll = Poll(until: "\(node) has released its volumes", timeout: limit, events)
    while true {
      // After an error, it is unknown whether volumes are in use.
      let volumes = try? await clients.withAnyAPI { try await DrainAPI($0).volumesInUse(on: node) }
      guard volumes != [], try await poll.again(volumes?.first ?? "") else { return }
    }
  }
}
