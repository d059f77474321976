// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import PKI
import Planner
import Spec
import Transport
import Values

/// Replaces all pods that a controller made, one workload at a time in each namespace.
///
/// Programs in pods read the cluster's CA and their tokens when they start. Running it again
/// restarts nothing twice, and first waits for what the last run has restarted.
package struct WorkloadRestart: Sendable {
  /// What pods get by it.
  package enum Purpose: String, Sendable {
    case newCA = "trust the new CA"
    case newTokens = "have new tokens"
  }

  private typealias Workload = RestartedWorkload

  private let clients: ClusterClients
  private let purpose: Purpose
  private let timeout: Duration
  private let events: EventSink
  /// The nodes that are down; their pods start anew when they return.
  package var absentNodes: Set<String> = []
  /// The workloads that need neither room in their budget nor a complete rollout.
  var tolerated: Set<String> = []
  /// Whether workloads may lack pods just because they have not restarted.
  var isRepair: Bool = false
  var between: BetweenHosts?
  /// How long ago an API server last started.
  var serverAge: Duration?

  /// `timeout` is how long the rollouts may make no progress.
  init(
    _ clients: ClusterClients,
    so purpose: Purpose,
    timeout: Duration,
    events: @escaping EventSink
  ) {
    (self.clients, self.purpose, self.timeout, self.events) = (clients, purpose, timeout, events)
  }

  /// With `isRepair`, the run waits neither for `upgrade.between` nor for clients of the API.
  ///
  /// Both may need the restart.
  package init(
    _ clients: ClusterClients,
    _ surveyor: Surveyor,
    so purpose: Purpose,
    timeout: Duration,
    isRepair: Bool
  ) async throws {
    self.init(clients, so: purpose, timeout: timeout, events: surveyor.events)
    (tolerated, self.isRepair) = (surveyor.tolerated, isRepair)
    guard !isRepair else { return }
    between = BetweenHosts(
      clients: clients,
      state: surveyor.state,
      events: events,
      inputs: surveyor.inputs
    )
    let servers: [String] = clients.cluster.hosts(with: .controlPlane).map(\.name)
    serverAge = try await surveyor.fleet.apiStarts(on: servers).values.map(\.age).min()
  }

  /// Workloads that cannot restart only cause a warning, as long as no pod of theirs runs.
  /// - Throws: `Failure` if a workload breaks by the restart, if its budget forbids the restart, or if
  ///   running pods of workloads are still the old ones. These would lose the API with the former CA or key.
  package func run() async throws {
    await events(.phase("restart all workloads"))
    try await awaitClients()
    let old: OldPods = OldPods(
      clients: clients,
      purpose: purpose,
      absentNodes: absentNodes,
      tolerated: tolerated,
      isRepair: isRepair,
      events: events
    )
    let stranded: Set<String> = try await old.strandedSets()
    var found: [Workload] = try await workloads()
    let credential = clients.pki.map { pki in
      Digest(of: purpose == .newCA ? pki.authority(.cluster) : pki.serviceAccountPublicKey).short
    }
    let key = credential ?? ""
    // An interrupted run has restarted some already.
    let begun = found.flatMap(\.marks).filter { $0.hasSuffix(" \(key)") }.min()
    let mark = begun ?? "\(Timestamp.now()) \(key)"
    for index in found.indices
    where stranded.contains(found[index].uid) && found[index].podMark != mark {
      found[index].obstacle = "one of its pods has no working node"
    }
    // What was broken at the start holds up nothing; what breaks on the way does.
    let excused: Set<String> = Set(
      found.filter {
        tolerated.contains($0.name) || $0.mark == mark || $0.podMark != mark && $0.missing != nil
      }.map(\.path)
    )
    var left: [String] = []
    for workload in found where workload.obstacle != nil {
      left.append("\(workload.title) (\(workload.obstacle ?? ""))")
      // Its own annotation restarts nothing, but tells the next run when this one began.
      if workload.mark != mark { _ = try await patch(workload, own: mark, pods: nil) }
    }
    found.removeAll { $0.obstacle != nil }
    let earlier: [Workload] = found.filter { $0.podMark == mark && !tolerated.contains($0.name) }
    // Those without a ready pod have none to lose, so they need no turn.
    func isIdle(_ workload: Workload) -> Bool {
      workload.due(after: mark) == 0
        && (workload.podMark != mark || excused.contains(workload.path))
    }
    left += try await awaitRollouts(of: earlier.filter { !isIdle($0) }, mark, excused)
    let due: [Workload] = found.filter { $0.podMark != mark }
    let idle: [Workload] = due.filter(isIdle)
    var unawaited: [Workload] = earlier.filter(isIdle)
    left += try await restart(idle, mark, excused, into: &unawaited)
    for round in Workload.rounds(of: due.filter { !isIdle($0) }) {
      try await between?.wait(beforeWorkloads: round.map(\.name))
      try await awaitBudgets(of: round.filter { !isRepair || $0.missing == nil })
      var restarted: [Workload] = []
      left += try await restart(round, mark, excused, into: &restarted)
      left += try await awaitRollouts(of: restarted, mark, excused)
    }
    left += try await awaitRollouts(of: unawaited, mark, excused)
    if !left.isEmpty {
      await events(.note("warning: these workloads did not restart: " + Self.list(left, by: "; ")))
    }
    try await old.requireNone(before: mark, stranded: stranded)
  }

  /// Waits until proxies watch the API again; before, they would send requests to the former pods.
  private func awaitClients() async throws {
    guard let serverAge else { return }
    // For tokens, servers restart twice and kube-proxy does not, so it may make two long pauses.
    let pauses: Duration = ClientEvidence.backoff * (purpose == .newTokens ? 2 : 1)
    let rest: Duration = min(pauses, timeout) - serverAge
    let poll: Poll = Poll(until: Step.Condition.nodesFollow.rawValue, timeout: rest, events)
    _ = try await poll.again("up to \(pauses.components.seconds) s", after: rest)
  }

  /// Returns those whose restart the API refuses, with the reason.
  private func restart(
    _ workloads: [Workload],
    _ mark: String,
    _ excused: Set<String>,
    into restarted: inout [Workload]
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

  /// Sets the annotation of a workload and that of its pods; returns why the API refuses.
  private func patch(_ workload: Workload, own: String?, pods: String?) async throws -> String? {
    func annotated(_ annotations: [String: String]) -> JSONValue {
      ["metadata": ["annotations": .object(annotations.mapValues(JSONValue.string))]]
    }
    let template: JSONValue =
      pods.map { ["spec": ["template": annotated([Workload.annotation: $0])]] } ?? [:]
    let ready: String = "\(workload.available)"
    let patch: JSONValue =
      own.map {
        annotated([Workload.annotation: $0, Workload.readyAnnotation: ready]).merging(template)
      } ?? template
    return try await clients.withAnyAPI { api -> String? in
      do {
        _ = try await api.merge(patch, into: workload.path)
        return nil
      } catch let failure as Failure where failure.status != nil && failure.kind != .unauthenticated
      {
        // With 404, it was deleted in between.
        return failure.status == 404 ? nil : failure.why ?? failure.what
      }
    }
  }

  /// Waits until the API would evict a pod of each workload whose rollout stops pods first.
  private func awaitBudgets(of round: [Workload]) async throws {
    let limit: Duration = .seconds(clients.cluster.upgrade.drainTimeout)
    let poll: Poll = Poll(until: "the disruption budgets allow a restart", timeout: limit, events)
    for workload in round where workload.losesPods && !tolerated.contains(workload.name) {
      while let why = try await refusal(toStop: workload) {
        if try await poll.again("\(workload.title): \(why)", after: .seconds(2)) { continue }
        throw Failure(
          .deadline,
          "the disruption budget of \(workload.title) has forbidden its restart for \(limit.components.seconds) s",
          why: why,
          remedy: "start more pods or change their budget, then run the same command again; to "
            + "restart it all the same, add --tolerate \(workload.name)"
        )
      }
    }
  }

  private func refusal(toStop workload: Workload) async throws -> String? {
    try await clients.withAnyAPI { api -> String? in
      let pods: [JSONValue] = try await api.pods(in: workload.namespace, labels: workload.podLabels)
      guard let pod = pods.map(NodePod.init).first(where: { $0.isReady && !$0.isLeaving }) else {
        return nil
      }
      return try await api.evict(pod, isDryRun: true)
    }
  }

  /// Returns those that are not complete, if they are `excused` and have lost no pod.
  private func awaitRollouts(of restarted: [Workload], _ mark: String, _ excused: Set<String>)
    async throws
    -> [String]
  {
    let before: [String: Workload] = Dictionary(restarted.map { ($0.path, $0) }) { $1 }
    var poll: Poll = Poll(until: "the workloads have restarted", timeout: timeout, events)
    var stalled: [String: StalledDaemonSet] = [:]
    while true {
      let found: [Workload] = try await read(again: restarted)
      var waiting: [Workload] = []
      for workload in found where workload.missing != nil {
        if try await !advance(workload, &stalled[workload.path, default: StalledDaemonSet()]) {
          waiting.append(workload)
        }
      }
      guard let first = waiting.first else { return [] }
      // Crash loops come and go, so only the best result so far counts.
      poll.extend(for: found.reduce(found.count - waiting.count) { $0 + $1.updated })
      if try await poll.again(first.description) { continue }
      let stuck: [Workload] = waiting.filter {
        !tolerated.contains($0.name)
          && (!excused.contains($0.path) || $0.available < before[$0.path]?.due(after: mark) ?? 0)
      }
      guard !stuck.isEmpty else { return waiting.map(\.description) }
      throw Failure(
        .deadline,
        "the restart has not come to its end for \(stuck.count == 1 ? "one workload" : "\(stuck.count) workloads"), so no other one follows",
        why: Self.list(stuck.map(\.description), by: "\n"),
        remedy: "repair that, then run the same command again (there was no progress for "
          + "\(timeout.components.seconds) s; \(MinimumTimeout.option(beyond: timeout)) waits longer)\n  "
          + "to go on all the same, add "
          + Self.list(stuck.map { "--tolerate \($0.name)" }, by: " ")
      )
    }
  }

  /// Returns whether a DaemonSet waits only for the absent nodes.
  private func advance(_ workload: Workload, _ stalled: inout StalledDaemonSet) async throws -> Bool
  {
    guard !absentNodes.isEmpty, workload.kind == "DaemonSet" else { return false }
    return try await clients.withAnyAPI { api in
      let path: String = "/api/v1/namespaces/\(workload.namespace)/pods"
      let pods = try await api.list(path) { pod -> (pod: NodePod, isNew: Bool)? in
        let metadata: JSONValue? = pod["metadata"]
        guard metadata?["ownerReferences"]?[0]?["uid"]?.string == workload.uid else { return nil }
        return (
          NodePod(pod), metadata?["annotations"]?[Workload.annotation]?.string == workload.podMark
        )
      }.compactMap(\.self).filter { !absentNodes.contains($0.pod.node) }
      return try await stalled.advance(pods, api)
    }
  }

  private func workloads() async throws -> [Workload] {
    try await clients.withAnyAPI { api in
      var found: [Workload] = []
      for kind in ["Deployment", "DaemonSet", "StatefulSet"] {
        found += try await api.list("/apis/apps/v1/\(kind.lowercased())s") { Workload($0, kind) }
      }
      return found
    }
  }

  private func read(again workloads: [Workload]) async throws -> [Workload] {
    guard !workloads.isEmpty else { return [] }
    return try await clients.withAnyAPI { api in
      try await workloads.concurrentMap(limit: KubernetesAPI.requestLimit) { workload in
        try await api.get(workload.path).map { Workload($0, workload.kind) }
      }.compactMap(\.self)
    }
  }

  static func list(_ items: some Sequence<String>, by separator: String) -> String {
    items.sorted().prefix(20).joined(separator: separator)
  }
}
