// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Objects
import Planner
import Spec
import Values

/// The nodes and pods that were ready before hosts changed, by node name.
struct HealthBaselines {
  var nodes: Set<String> = []
  var pods: [String: [NodePod]] = [:]
  /// The hosts whose replicas this run has counted.
  ///
  /// Waits use this list, so that a renewal or a restore does not wait for an earlier run's counts.
  var counted: [String] = []
  /// The hosts whose nodes the API has not deleted.
  var undeleted: [String] = []
  /// Whether the last wait for rollouts has ended with a warning.
  var hasOpenRollouts: Bool = false
  var watches = WatchBaseline.uncounted
  /// The nodes whose kubelets the last change has restarted.
  var restarted: Set<String> = []
  private var firstWait: Duration?

  /// Returns when the run began to wait for the recorded pods.
  mutating func beginWait() -> Duration {
    let start: Duration = firstWait ?? Time.now
    firstWait = start
    return start
  }

  /// Stops tracking the DaemonSet pods on `nodes`, which `RegressionCheck` covers from here on.
  ///
  /// Returns the pods whose kubelet has restarted, because their status may be outdated.
  mutating func takeDaemonPods(on nodes: [String]) -> [NodePod] {
    func isDaemon(_ pod: NodePod) -> Bool { pod.isBound && !pod.isStatic }
    let taken: [NodePod] = nodes.filter(restarted.contains).flatMap { pods[$0] ?? [] }
    for node in nodes { pods[node]?.removeAll(where: isDaemon) }
    return taken.filter(isDaemon)
  }

  /// Records the nodes and pods of `hosts` that are ready now.
  ///
  /// If the API is down or denies access, none are recorded, and a later stage reports what is
  /// broken.
  mutating func add(_ hosts: [String], _ healthCheck: HealthCheck) async throws {
    let found = try await unlessDown { try await healthCheck.nodes(of: hosts) } ?? [:]
    nodes.formUnion(found.values.filter(\.ready).map(\.name))
    let names = hosts.map(healthCheck.nodeName)
    let ready = try await unlessDown {
      try await healthCheck.clients.pods(on: names).filter { $0.works(at: .now()) }
    }
    pods = Dictionary(grouping: ready ?? [], by: \.node)
    restarted = []
    firstWait = nil
  }
}

/// Waits for pods.
struct WorkloadHealth {
  let observedState: ObservedState
  let healthCheck: HealthCheck

  /// Waits until pods are ready again after their kubelets have restarted, unless they have left or
  /// keep crashing.
  ///
  /// Their containers keep running, but Services drop the pods from their endpoints for some
  /// seconds. A new kubelet reports the pods as not ready until their next probe, and so does the
  /// node controller if it sees the node before it is Ready. If the next nodes followed at once, a
  /// Service could lose all its endpoints. Source: kubernetes/kubernetes issue 100277.
  /// - Throws: `Failure` (`deadline`) with the pods that are not ready.
  func awaitReturn(of ready: [NodePod], since start: Duration = Time.now) async throws {
    try await wait(for: ready, since: start, isForReadiness: true)
  }

  /// Waits only until the restarted kubelets have reported the pods, ready or not.
  func awaitReports(of ready: [NodePod], since start: Duration) async throws {
    try await wait(for: ready, since: start, isForReadiness: false)
  }

  private func wait(for ready: [NodePod], since start: Duration, isForReadiness: Bool) async throws
  {
    guard !ready.isEmpty else { return }
    // A new kubelet reports the pods between 3 and 20 s after the node.
    let end = start + min(.seconds(20), healthCheck.timeout / 2)
    try await Time.sleep(for: max(.zero, start + min(.seconds(3), healthCheck.timeout) - Time.now))
    let known = Dictionary(ready.map { ($0.uid, $0) }) { first, _ in first }
    var nodes = Set(ready.map(\.node))
    let remedy: Remedy = """
      find the cause with `kubectl describe pod` before you \(.runAgain): it continues with the \
      next nodes
      """
    try await healthCheck.workloads.until("the pods are ready again", remedy: remedy) {
      let waiting = try await healthCheck.clients.pods(on: nodes.sorted()).filter { pod in
        guard let previous = known[pod.uid], !(pod.isLeaving || pod.isFinished || pod.isCrashing)
        else { return false }
        return isForReadiness && !pod.isReady || pod.awaitsProbe(since: previous) && Time.now < end
      }
      nodes = Set(waiting.map(\.node))
      return waiting.map {
        PendingCondition(
          name: $0.workload,
          text: "not ready: \($0.title) on \(TerminalText.escape($0.node))"
        )
      }
    }
  }

  /// Waits for the workloads that runs have changed and for the cluster's own workloads; warns
  /// about the others.
  /// - Returns: false if the awaited workloads may not be running, because a worker was skipped.
  /// - Throws: `Failure` (`deadline`) with the pod, its problem and a remedy.
  func awaitRollouts(of objects: ObjectReader, changed: Set<String>) async throws -> Bool {
    guard try await !healthCheck.lacksNetwork(observedState.workers) else {
      let how =
        observedState.cluster.isHybrid
        ? " for hybrid nodes in the cluster, such as Cilium"
        : ", by hand or in spec.charts (network.cni.type is none)"
      await healthCheck.events(
        .note("the nodes become Ready after you install a pod network\(how)")
      )
      // Report success, so that replaced objects may be removed: without a pod network, the old
      // workloads are not running either.
      return true
    }
    // All workers may have been skipped.
    guard !observedState.workers.isEmpty || observedState.skipped.isEmpty else { return false }
    let (awaited, others) = try await objects.workloads(changed: changed)
    let main: RolloutWatch = watch(awaited, objects)
    let hasRolledOut: Bool = try await main.wait(until: "add-ons and manifests run")
    if hasRolledOut, !main.isEmpty {
      await healthCheck.events(.healthCheckPassed(Stage.addons.rawValue))
    }
    var rest: RolloutWatch = watch(others, objects)
    if let lags = try? await rest.look().lags, !lags.isEmpty {
      let list: String = lags.prefix(10).map(\.text).joined(separator: "; ")
      await healthCheck.events(
        .note("warning: these workloads are not ready, but this run did not change them: \(list)")
      )
    }
    return hasRolledOut
  }

  /// Whether the pod network from the spec has rolled out, and serves the nodes.
  func hasNetwork(_ objects: ObjectReader) async throws -> Bool {
    let nodes: [String: NodeStatus] = try await healthCheck.nodes(of: observedState.workers)
    guard observedState.bringsNetwork else { return true }
    var network: RolloutWatch = watch(objects.network, objects)
    return try await network.look().lags.isEmpty && !nodes.values.contains(where: \.lacksNetwork)
  }

  private func watch(_ objects: [APIObject], _ reader: ObjectReader) -> RolloutWatch {
    var watch = RolloutWatch(
      .anyServer(healthCheck.clients),
      objects,
      without: reader.spec.skippedNodes,
      healthCheck.workloads
    )
    watch.leavingNodes = Set(observedState.departures.map(\.host.name))
    return watch
  }
}

extension ClusterClients {
  func pods(on nodes: [String]) async throws -> [NodePod] {
    guard !nodes.isEmpty else { return [] }
    return try await withAnyAPI { api in
      try await nodes.concurrentMap(limit: KubernetesAPI.requestLimit) {
        try await DrainAPI(api).pods(on: $0)
      }.flatMap(\.self)
    }
  }
}
