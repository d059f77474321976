// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import PKI
import Planner
import Spec
import Transport
import Values

/// Replaces all pods that have a controller, in the order of a `RestartQueue`.
///
/// Processes in pods read the cluster's CA and their tokens at startup. A repeated run restarts
/// nothing twice, and first waits for the workloads that the last run restarted.
package struct WorkloadRestart: Sendable {
  /// The reason for restarting the pods.
  package enum Purpose: String, Sendable {
    case newCA = "trust the new CA"
    case newTokens = "have new tokens"
    case newCAAndTokens = "have the new CA and new tokens"

    /// How long clients of the API may pause before this restart.
    ///
    /// For a new token key, API servers restart twice and kube-proxy does not, so it may back off twice.
    package var longestPause: Duration {
      ClientReconnectDetector.backoff * (self == .newCA ? 1 : 2)
    }

    fileprivate func credentials(in pki: PKIBundle) -> String {
      switch self {
      case .newCA: pki.authority(.cluster)
      case .newTokens: pki.serviceAccountPublicKey
      case .newCAAndTokens: pki.authority(.cluster) + pki.serviceAccountPublicKey
      }
    }
  }

  private let clients: ClusterClients
  private let purpose: Purpose
  private let timeout: Duration
  private let events: EventSink
  /// The nodes that are down; their pods restart when they return.
  package var absentNodes: Set<String> = []
  /// The workloads that restart despite their disruption budget, and whose rollout may fail.
  package var tolerated: Set<String> = []
  /// Whether the run continues although pods lose the API because their StatefulSet lacks a node.
  package var isUrgent: Bool = false
  /// Whether the restart is a repair, so that workloads may be unhealthy until they have restarted.
  var isRepair: Bool = false
  var rolloutChecks: RolloutChecks?

  /// `timeout` is how long the rollouts may make no progress.
  init(
    _ clients: ClusterClients,
    so purpose: Purpose,
    timeout: Duration,
    events: @escaping EventSink
  ) {
    self.clients = clients
    self.purpose = purpose
    self.timeout = timeout
    self.events = events
  }

  /// Creates a restart that waits for `upgrade.between` before each workload.
  ///
  /// With `isRepair`, it does not, because those checks may pass only after the restart.
  package init(
    _ clients: ClusterClients,
    _ stateReader: StateReader,
    so purpose: Purpose,
    timeout: Duration,
    isRepair: Bool
  ) {
    self.init(clients, so: purpose, timeout: timeout, events: stateReader.events)
    tolerated = stateReader.tolerated
    self.isRepair = isRepair
    if !isRepair { rolloutChecks = RolloutChecks(clients, stateReader) }
  }

  /// Workloads that cannot restart only cause a warning, as long as none of their pods are running.
  /// - Throws: `Failure` if the restart breaks a workload, if a disruption budget forbids the
  ///   restart, or if old pods are still running. Old pods would lose API access when the previous
  ///   CA or key is removed.
  package func run() async throws {
    await events(.phase("restart all workloads"))
    var old: OldPods = OldPods(
      clients: clients,
      purpose: purpose,
      absentNodes: absentNodes,
      tolerated: tolerated,
      isRepair: isRepair || isUrgent,
      events: events
    )
    let stranded: Set<String> = try await old.strandedSets()
    var found: [RestartedWorkload] = try await Self.workloads(clients)
    let key: String = clients.pki.map { Digest(of: purpose.credentials(in: $0)).short } ?? ""
    // Reuse the mark of an interrupted run, so that its workloads do not restart again.
    let begun = found.flatMap(\.marks).filter { $0.hasSuffix(" \(key)") }.min()
    let mark = begun ?? "\(Timestamp.now()) \(key)"
    for index in found.indices
    where stranded.contains(found[index].uid) && found[index].podMark != mark
      && found[index].blocker == nil
    {
      found[index].blocker = "one of its pods has no working node"
    }
    // Workloads that were broken at the start do not block the run; workloads that break during it
    // do.
    let excused: Set<String> = Set(
      found.filter {
        tolerated.contains($0.name) || $0.mark == mark || $0.podMark != mark && $0.missing != nil
      }.map(\.path)
    )
    if !isRepair { old.broken = Set(found.filter { excused.contains($0.path) }.map(\.name)) }
    var left: [String] = []
    for workload in found where workload.blocker != nil {
      left.append("\(workload.title) (\(workload.blocker ?? ""))")
      // The workload's own annotation restarts nothing, but tells the next run when this restart
      // began.
      if workload.mark != mark { _ = try await patch(workload, own: mark, pods: nil) }
    }
    found.removeAll { $0.blocker != nil }
    let earlier: [RestartedWorkload] = found.filter {
      $0.podMark == mark && !tolerated.contains($0.name)
    }
    // Workloads without a ready pod cannot lose availability, so they all restart at once.
    func isIdle(_ workload: RestartedWorkload) -> Bool {
      workload.due(after: mark) == 0
        && (workload.podMark != mark || excused.contains(workload.path))
    }
    left += try await awaitRollouts(of: earlier.filter { !isIdle($0) }, mark, excused)
    let due: [RestartedWorkload] = found.filter { $0.podMark != mark }
    let idle: [RestartedWorkload] = due.filter(isIdle)
    var unawaited: [RestartedWorkload] = earlier.filter(isIdle)
    left += try await restart(idle, mark, excused, into: &unawaited)
    left += try await restartInTurn(due.filter { !isIdle($0) }, mark, excused)
    left += try await awaitRollouts(
      of: unawaited,
      mark,
      excused,
      within: isRepair ? timeout : .zero
    )
    if !left.isEmpty {
      await events(.note("warning: these workloads did not restart: " + Self.list(left, by: "; ")))
    }
    try await old.requireNone(before: mark, stranded: stranded)
  }

  /// Returns plan warnings about workloads that do not replace their pods; empty if the API is
  /// down.
  package static func warnings(_ clients: ClusterClients, tolerated: Set<String>) async throws
    -> [String]
  {
    let all: [RestartedWorkload] = try await unlessDown { try await workloads(clients) } ?? []
    return all.filter { $0.available > 0 && !tolerated.contains($0.name) }.compactMap { workload in
      workload.blocker.map {
        "\(workload.title) does not restart by itself (\($0)), so the run may stop at its pods; if they do not use the API, add --tolerate \(workload.name)"
      }
    }
  }

  /// Restarts each workload as soon as the queue allows; returns those that did not restart.
  private func restartInTurn(_ due: [RestartedWorkload], _ mark: String, _ excused: Set<String>)
    async throws -> [String]
  {
    var queue = RestartQueue(due, between: clients.cluster.upgrade.between)
    var rollouts = Rollouts()
    var held: [RestartedWorkload] = []
    var left: [String] = []
    while !queue.isEmpty || !held.isEmpty || !rollouts.open.isEmpty {
      held += queue.take(besides: rollouts.open + held)
      if !held.isEmpty {
        try await rolloutChecks?.wait(beforeWorkloads: held.map(\.name))
        let next: [RestartedWorkload] = try await allowed(among: held, waits: rollouts.open.isEmpty)
        held.removeAll { workload in next.contains { $0.path == workload.path } }
        left += try await restart(next, mark, excused, into: &rollouts.open)
      }
      left += try await awaitAny(of: &rollouts, mark, excused, within: timeout)
    }
    return left
  }

  /// Returns the workloads whose restart the API refuses, with the reason.
  private func restart(
    _ workloads: [RestartedWorkload],
    _ mark: String,
    _ excused: Set<String>,
    into restarted: inout [RestartedWorkload]
  ) async throws -> [String] {
    var left: [String] = []
    for workload in workloads {
      let own: String? = excused.contains(workload.path) ? mark : nil
      if let refusal = try await patch(workload, own: own, pods: mark) {
        left.append("\(workload.title) (\(refusal))")
      } else {
        restarted.append(workload)
      }
    }
    return left
  }

  /// Annotates a workload and its pod template; returns the reason if the API rejects the patch.
  private func patch(_ workload: RestartedWorkload, own: String?, pods: String?) async throws
    -> String?
  {
    func annotated(_ annotations: [String: String]) -> JSONValue {
      ["metadata": ["annotations": .object(annotations.mapValues(JSONValue.string))]]
    }
    let template: JSONValue =
      pods.map { ["spec": ["template": annotated([RestartedWorkload.annotation: $0])]] } ?? [:]
    let ready: String = "\(workload.available)"
    let patch: JSONValue =
      own.map {
        annotated([RestartedWorkload.annotation: $0, RestartedWorkload.readyAnnotation: ready])
          .merging(template)
      } ?? template
    return try await clients.withAnyAPI { api -> String? in
      do {
        _ = try await api.merge(patch, into: workload.path)
        return nil
      } catch let failure as Failure where failure.status != nil && failure.kind != .unauthenticated
      {
        // A 404 means that the workload was deleted in the meantime.
        return failure.status == 404 ? nil : failure.why ?? failure.what
      }
    }
  }

  /// Returns the workloads that no disruption budget holds back; with `waits`, at least one.
  ///
  /// A budget counts for a workload whose rollout stops pods before replacing them.
  private func allowed(among held: [RestartedWorkload], waits: Bool) async throws
    -> [RestartedWorkload]
  {
    let loop = WorkloadWait(
      timeout: .seconds(clients.cluster.upgrade.drainTimeout),
      events: events,
      followsOption: false,
      leastPause: .seconds(2)
    )
    let remedy: Remedy = "start more pods or change their disruption budget, then \(.runAgain)"
    let titles: String = Self.list(held.prefix(3).map(\.title), by: ", ")
    var free: [RestartedWorkload] = []
    try await loop.until("the disruption budget of \(titles) allows its restart", remedy: remedy) {
      let refusals: [String?] = try await held.concurrentMap(limit: KubernetesAPI.requestLimit) {
        let isExempt: Bool =
          !$0.losesPods || tolerated.contains($0.name) || isRepair && $0.missing != nil
        return isExempt ? nil : try await refusal(toStop: $0)
      }
      free = zip(held, refusals).filter { $1 == nil }.map(\.0)
      guard waits, free.isEmpty else { return [] }
      return zip(held, refusals).map { PendingCondition(name: $0.name, text: $1 ?? "") }
    }
    return free
  }

  private func refusal(toStop workload: RestartedWorkload) async throws -> String? {
    try await clients.withAnyAPI { api -> String? in
      let pods: [PodView] = try await api.pods(in: workload.namespace, labels: workload.podLabels)
      guard let pod = pods.map(NodePod.init).first(where: { $0.isReady && !$0.isLeaving }) else {
        return nil
      }
      return try await DrainAPI(api).refusal(toEvict: pod)
    }
  }

  /// The rollouts that are under way.
  private struct Rollouts {
    var open: [RestartedWorkload] = []
    var stalled: [String: StalledDaemonSet] = [:]
  }

  private func awaitRollouts(
    of restarted: [RestartedWorkload],
    _ mark: String,
    _ excused: Set<String>,
    within limit: Duration? = nil
  ) async throws -> [String] {
    var rollouts = Rollouts(open: restarted)
    var left: [String] = []
    while !rollouts.open.isEmpty {
      left += try await awaitAny(of: &rollouts, mark, excused, within: limit ?? timeout)
    }
    return left
  }

  /// Waits until a rollout is complete, and removes it.
  ///
  /// If none makes progress, it gives up those that only deserve a warning, and returns them. These
  /// are the tolerated workloads, and the `excused` ones that have lost no ready pod. Any other
  /// incomplete rollout is an error.
  private func awaitAny(
    of rollouts: inout Rollouts,
    _ mark: String,
    _ excused: Set<String>,
    within limit: Duration
  ) async throws -> [String] {
    let restarted: [RestartedWorkload] = rollouts.open
    let before: [String: RestartedWorkload] = Dictionary(restarted.map { ($0.path, $0) }) { $1 }
    var waiting: [RestartedWorkload] = []
    // Wait for tolerated workloads too, because their old pods lose API access after this step.
    let loop = WorkloadWait(timeout: limit, events: events, leastPause: .milliseconds(500))
    let stall: WorkloadWait.Stall? = try await loop.stall(until: "the workloads have restarted") {
      let found: [RestartedWorkload] = try await read(again: restarted)
      waiting = []
      for workload in found where workload.missing != nil {
        if try await !advance(
          workload,
          &rollouts.stalled[workload.path, default: StalledDaemonSet()]
        ) {
          waiting.append(workload)
        }
      }
      // Crash loops make this count fluctuate, so the loop treats only a new maximum as progress.
      let progress: Int = found.reduce(0) { $0 + $1.updated }
      let lags: [PendingCondition] = waiting.count < restarted.count ? [] : waiting.map(\.lag)
      return WorkloadWait.PollResult(lags: lags, progress: progress)
    }
    rollouts.open = stall == nil ? waiting.compactMap { before[$0.path] } : []
    guard let stall else { return [] }
    let stuck: [PendingCondition] = waiting.filter {
      !tolerated.contains($0.name)
        && (!excused.contains($0.path) || $0.available < before[$0.path]?.due(after: mark) ?? 0)
    }.map(\.lag)
    guard !stuck.isEmpty || stall.lags.isEmpty else { return waiting.map(\.lag.text) }
    throw WorkloadWait.Stall(failure: stall.failure, lags: stuck).offeringOptions
  }

  /// Evicts the next old pod of a DaemonSet whose rollout is stalled by absent nodes.
  ///
  /// Returns true once all pods on the working nodes are new and ready.
  private func advance(_ workload: RestartedWorkload, _ stalled: inout StalledDaemonSet)
    async throws -> Bool
  {
    guard !absentNodes.isEmpty, workload.kind == .daemonSet else { return false }
    return try await clients.withAnyAPI { api in
      let path: String = "/api/v1/namespaces/\(workload.namespace)/pods"
      let pods = try await api.list(path) { workload.member(PodView($0), without: absentNodes) }
      return try await stalled.advance(pods.compactMap(\.self), api)
    }
  }

  private static func workloads(_ clients: ClusterClients) async throws -> [RestartedWorkload] {
    var found: [RestartedWorkload] = []
    for kind in Workload.Kind.rolling {
      found += try await clients.withAnyAPI {
        try await $0.list(kind.path()) { RestartedWorkload(WorkloadView($0), kind) }
      }
    }
    let pinned: [String] = try await clients.podsNeedingCordonedNodes().map(\.workload)
    for index in found.indices
    where found[index].kind != .daemonSet && pinned.contains(found[index].name) {
      found[index].blocker = "a new pod could not start on its cordoned node"
    }
    return found
  }

  private func read(again workloads: [RestartedWorkload]) async throws -> [RestartedWorkload] {
    guard !workloads.isEmpty else { return [] }
    return try await clients.withAnyAPI { api in
      try await workloads.concurrentMap(limit: KubernetesAPI.requestLimit) { workload in
        try await api.get(workload.path).map { RestartedWorkload(WorkloadView($0), workload.kind) }
      }.compactMap(\.self)
    }
  }

  static func list(_ items: some Sequence<String>, by separator: String) -> String {
    items.sorted().prefix(20).joined(separator: separator)
  }
}
