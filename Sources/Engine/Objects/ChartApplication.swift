// SPDX-License-Identifier: Apache-2.0

import Charts
import ClusterAPI
import Components
import Manifests
import Planner
import Spec
import Values

/// Applies charts one after the other, each with its hooks, and waits until it runs.
///
/// A release is recorded last, so the next run finishes one that was interrupted.
struct ChartApplication: Sendable {
  let renderer: ChartRenderer
  /// The objects of add-ons and manifests.
  let others: [APIObject]
  let method: ApplyMethod
  /// How long one hook or rollout may take.
  let timeout: Duration
  /// Whether the run has left out hosts, for whose pods a rollout may wait in vain.
  let lacksHosts: Bool
  let api: KubernetesAPI
  let events: EventSink

  /// Leaves `ChartOrder.last` and all removals to the caller.
  func run() async throws {
    var releases = try await renderer.releases(on: api)
    try await apply(ChartOrder(releases, beside: others).first)
    for (index, chart) in renderer.charts.enumerated() {
      try await require(ChartOrder(releases, beside: others).charts[index].release.definitions)
      // Templates see the kinds and objects that this run has made so far.
      releases[index] = try await renderer.release(of: chart, on: api)
      let (release, followers) = try ChartOrder(releases, beside: others).charts[index]
      try await run(release.hooksBefore)
      let isChanged = try await require(release.objects)
      if isChanged || release.isDue { try await awaitRollout(of: release) }
      try await run(release.hooksAfter)
      if release.isDue {
        _ = try await api.merge(ChartRecord.patch(completing: release), into: ApplySet.path)
        await events(.stepDone(host: "api", step: release.spec.title))
      }
      try await apply(followers)
    }
  }

  /// Applies those of `objects` that the API server accepts, after the ApplySet knows their kinds.
  @discardableResult
  private func apply(_ objects: [APIObject], upTo last: Stage = .addons) async throws
    -> ObjectApplication
  {
    let comparison = try await ObjectComparison(
      wanted: [.addons: objects.map(\.asMember)],
      upTo: last,
      pruning: .later,
      method: method,
      api
    )
    let application = ObjectApplication(comparison: comparison, events: events)
    try await application.apply(.objects, api)
    try await application.apply(.addons, api)
    return application
  }

  /// Applies all of `objects`, and returns whether any has changed.
  @discardableResult
  private func require(_ objects: [APIObject]) async throws -> Bool {
    var isChanged = false
    let poll = ObjectApplication.kindsPoll(events)
    while !objects.isEmpty {
      let application = try await apply(objects)
      isChanged = isChanged || application.comparison.pending[.addons]?.isEmpty == false
      guard try await application.awaitsKinds(poll) else { break }
    }
    return isChanged
  }

  private func awaitRollout(of release: Release) async throws {
    let watch = RolloutWatch(api: api, objects: release.objects)
    let what = "the chart \(release.spec.name) runs"
    let poll = Poll(until: what, timeout: timeout, events)
    while let reason = try await watch.check() {
      if try await watch.problem() == nil, try await poll.again(reason) { continue }
      let failure = try await watch.explained(poll.failure(reason))
      guard lacksHosts else { throw failure }
      return await events(.note("warning: \(failure)"))
    }
  }

  private func run(_ hooks: [Hook]) async throws {
    guard !hooks.isEmpty else { return }
    let application = try await apply(hooks.map(\.object), upTo: .objects)
    try await HookRun(application: application, timeout: timeout, api: api).run(hooks)
  }
}
