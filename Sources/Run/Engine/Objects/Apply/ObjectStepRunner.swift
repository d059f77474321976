// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Objects
import Planner
import Releases
import Resources
import Spec
import Values

/// Runs one step in the API, with the objects that were rendered for its plan.
struct ObjectStepRunner: Sendable {
  let desired: DesiredObjects
  /// The results of the plan's dry runs, by identity.
  var reusable: [String: ObjectComparison.Pending] = [:]
  /// Whether the plan was made without the API; changes that it missed are left to the next plan.
  var isBlind = false
  /// How long one hook may take, or a rollout without progress.
  let timeout: Duration
  /// The nodes that the run skips, whose pods may stall a rollout.
  var skippedNodes: Set<String> = []
  var tolerated: Set<String> = []
  let api: KubernetesAPI
  let events: EventSink

  var reader: ComparisonReader { ComparisonReader(api: api, reusable: reusable) }

  func run(_ step: ObjectStep) async throws {
    switch step {
    case .apply(let changes): try await apply(changes)
    case .prune(let changes): try await prune(changes)
    case .storeDeleteHooks(let changes): try await storeDeleteHooks(changes, of: release(of: step))
    case .runHooks(let changes) where !changes.contains(where: desired.order.hasChart):
      try await runDeleteHooks(changes)
    case .runHooks(let changes): try await runHooks(changes, of: release(of: step))
    case .awaitRollout: try await awaitRollout(of: release(of: step))
    case .beginRelease:
      guard let patch = ChartRecord.patch(beginning: try release(of: step)) else { return }
      _ = try await api.merge(patch, into: ApplySet.path)
    case .recordRelease:
      let release = try release(of: step)
      _ = try await api.merge(ChartRecord.patch(completing: release), into: ApplySet.path)
      await events(.stepDone(host: "api", step: release.spec.title))
    }
  }

  private func release(of step: ObjectStep) throws -> Release {
    guard let release = desired.releases.first(where: { $0.spec.release == step.chart }) else {
      throw Failure(.internalError, "the chart \(step.chart ?? "") was not rendered for the plan")
    }
    return release
  }

  func writer(_ prerequisites: Prerequisites) -> ObjectWriter {
    ObjectWriter(
      method: desired.method,
      prerequisites: prerequisites,
      events: events,
      webhookTimeout: timeout
    )
  }

  /// Applies the listed objects that still differ.
  ///
  /// It compares them again, because the cluster may have changed since the plan.
  private func apply(_ listed: [ObjectChange]) async throws {
    var left = Dictionary(listed.map { ($0.identity, $0) }) { first, _ in first }
    let what = "the API serves all object kinds"
    let forKinds: Duration = ObjectWriter.timeout * api.client.timeFactor
    let poll = Poll(until: what, timeout: forKinds + timeout, events)
    while true {
      let found = try await reader.comparison(of: desired, prunes: false, only: Set(left.keys))
      let pending = try found.pending.sorted { $0.key < $1.key }.flatMap(\.value).filter {
        try $0.change.isCovered(by: left[$0.object.identity], isBlind: isBlind)
      }
      try await writer(found.prerequisites).apply(pending, api)
      for done in pending { left[done.object.identity] = nil }
      // After planning without the API, ignore rejected objects if there are charts. The next plan
      // installs those charts, which may provide what the objects need.
      guard let fault = found.faults.first, !isBlind || desired.releases.isEmpty else { return }
      // The server of an aggregated API also needs the time in which a workload may start.
      let mayCome: Bool =
        found.lacksKinds && (poll.elapsed < forKinds || !found.unavailable.isEmpty)
      guard mayCome, try await poll.again(fault.what, after: .seconds(2)) else {
        throw Failures(found.faults)
      }
    }
  }

  private func prune(_ listed: [ObjectChange]) async throws {
    let found: ObjectComparison = try await reader.comparison(of: desired, only: [])
    for kind in found.unreadable { try kind.refuse(listed) }
    let removals: [String: [ObjectRemoval]] = Dictionary(
      grouping: found.removals,
      by: \.change.identity
    )
    // Accept any loss that the plan listed for this step. An object with several owners is
    // garbage-collected with whichever owner is deleted last.
    let losses: [Loss] = listed.flatMap(\.losses)
    var due: [(shown: ObjectChange, removal: ObjectRemoval)] = []
    for shown in listed {
      var covered: ObjectChange = shown
      covered.losses = losses
      guard
        let removal = removals[shown.identity]?.first(where: { $0.change.action == shown.action }),
        try removal.change.isCovered(by: covered, isBlind: isBlind)
      else { continue }
      due.append((shown, removal))
    }
    let writer: ObjectWriter = writer(found.prerequisites)
    let tally = Tally("remove objects", total: due.count, events)
    var deletions: [Deletion?] = []
    for batch in due.runs(of: \.removal.kind) {
      // All records are in one object.
      let width: Int = batch.first?.removal.kind == nil ? 1 : KubernetesAPI.requestLimit
      deletions += try await batch.concurrentMap(limit: width) { shown, removal in
        let begun: Deletion? = try await remove(removal, as: shown, writer)
        await tally.finish(shown.name)
        return begun
      }
    }
    // A later step may release an object, such as a claim that a pod still uses.
    try await Deletion.finishOrWarn(deletions.compactMap(\.self), events)
  }

  /// Returns the deletion if it may still be under way.
  private func remove(_ removal: ObjectRemoval, as shown: ObjectChange, _ writer: ObjectWriter)
    async throws -> Deletion?
  {
    if let patch = removal.patch {
      if try await !withdrawFields(removal) { _ = try await api.merge(patch, into: removal.path) }
      return nil
    }
    guard shown.phase == .earlyRemovals else {
      return try await Deletion(of: removal.path, shown.name, api)
    }
    try await writer.delete(removal.path, shown.name, api)
    return nil
  }

  /// Removes the fields that Kubewright manages from an object, with an empty server-side apply.
  ///
  /// Returns false if the fields stay, for example because the object is invalid without them.
  private func withdrawFields(_ removal: ObjectRemoval) async throws -> Bool {
    guard let empty = removal.withdrawal else { return false }
    let result: ApplyResult = try await api.apply(
      empty,
      at: removal.path,
      present: nil,
      by: .serverSide
    )
    guard case .refused(let refusal) = result else { return true }
    guard !refusal.mayPass else { throw empty.failure(refusal) }
    await events(.note("warning: \(removal.change.name) keeps its fields: \(refusal.message)"))
    return false
  }

  private func runHooks(_ listed: [ObjectChange], of release: Release) async throws {
    let hooks = listed.compactMap { change in
      (change.phase == .hooksBefore ? release.hooksBefore : release.hooksAfter)
        .first { $0.object.identity == change.identity }
    }
    let writer = writer(Prerequisites(changing: hooks.map(\.object)))
    try await HookRun(writer: writer, timeout: timeout, api: api).run(hooks)
  }

  private func awaitRollout(of release: Release) async throws {
    try await awaitRollout(release.awaitedFirst, of: release)
    guard let agent = release.agent else { return }
    let poll: Poll = Poll(until: "the chart \(release.spec.name) runs", timeout: timeout, events)
    while let live = try await api.get(agent.path) {
      guard let reason = agent.lag(of: live) else {
        return try await awaitRollout([agent.object], of: release)
      }
      guard try await !poll.again(reason) else { continue }
      var failure: Failure = poll.failure(reason)
      failure.recommend(
        Remedy("read the log of the operator in \(release.spec.namespace), and \(.runAgain)")
      )
      throw failure
    }
  }

  private func awaitRollout(_ objects: [APIObject], of release: Release) async throws {
    let loop: WorkloadWait = WorkloadWait(timeout: timeout, tolerated: tolerated, events: events)
    try await RolloutWatch(.server(api), objects, without: skippedNodes, loop)
      .wait(until: "the chart \(release.spec.name) runs")
  }
}
