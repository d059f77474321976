// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Objects
import Planner
import Releases
import Spec
import Values

/// The steps that store a chart's delete hooks, and that run them after the chart is removed from
/// the spec.
extension ObjectStepRunner {
  func storeDeleteHooks(_ listed: [ObjectChange], of release: Release) async throws {
    let secret = DeleteHooks.secret(storing: release)
    let path = DeleteHooks.path(for: release.spec)
    let pending = listed.map { ObjectComparison.Pending(object: secret, path: path, change: $0) }
    try await writer(Prerequisites(changing: [])).apply(pending, api)
    _ = try await api.merge(ChartRecord.patch(storingDeleteHooks: release), into: ApplySet.path)
  }

  /// Runs the delete hooks of a removed chart, if they are still due.
  ///
  /// It reads the cluster again, because another tool may have taken over the chart since the plan.
  func runDeleteHooks(_ listed: [ObjectChange]) async throws {
    let all = try await reader.comparison(of: desired, only: []).chartRemoval.due
    guard let first = listed.first,
      let due = all.first(where: { $0.chart.release == first.chart && $0.phase == first.phase })
    else { return }
    let identities = Set(listed.map(\.identity))
    let hooks = due.hooks.filter { identities.contains($0.object.identity) }
    let record = ChartRecord(parent: try await api.get(ApplySet.path))
    _ = try await api.merge(record.patch(removing: due.chart, at: due.event), into: ApplySet.path)
    let writer = writer(Prerequisites(changing: hooks.map(\.object)))
    do {
      try await HookRun(writer: writer, timeout: timeout, api: api).run(hooks)
    } catch var failure as Failure
      where failure.kind != .unreachable && failure.kind != .interrupted
    {
      let others = failure.remedy.map { "\($0); or, " } ?? ""
      failure.remedy = others + DeleteHooks.wayOut(for: due.chart)
      throw failure
    }
    // Mark the hooks as done. The next steps delete their ServiceAccounts, so they cannot run
    // again.
    _ = try await api.merge(due.event.completion, into: DeleteHooks.path(for: due.chart))
  }
}
