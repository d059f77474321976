// SPDX-License-Identifier: Apache-2.0

import Manifests
package import Planner
package import Releases
import Resources
package import Spec
import Values

/// The chart-specific parts of object removal: hand-overs, delete hooks, and their records.
package struct ChartRemoval: Sendable {
  /// The hooks for one event of a release that was removed from the spec.
  package struct Hooks: Sendable {
    package let chart: ChartSpec
    package let event: DeleteHooks.Event
    package let hooks: [Hook]

    package var phase: ObjectChange.Phase { event == .before ? .hooksBefore : .hooksAfter }
  }

  /// The removals of objects and of stored hooks, in their order.
  private(set) var removals: [ObjectRemoval] = []
  /// The records are removed last, so that the next run finds a release whose removal was
  /// interrupted.
  private(set) var records: [ObjectRemoval] = []
  package private(set) var due: [Hooks] = []
  /// The lines that store the delete hooks of the spec's charts.
  private var stores: [ObjectChange] = []

  init() {}

  /// `unwanted` lists the ApplySet members that are not in `wanted` and that no release needs.
  init(
    _ unwanted: Orphans,
    besides wanted: [APIObject],
    _ releases: [Release],
    _ handover: OwnershipTransfer
  ) {
    let record: ChartRecord = handover.record
    removals = handover.sparing(unwanted)
    let spared: [ObjectRemoval] = removals.filter { $0.successor != nil }
    let inUse = Set((wanted + spared.compactMap(\.live)).map(\.identity))
    for release in releases { store(release, record) }
    for chart in handover.leaving {
      var forgetting = ObjectRemoval(
        forgetting: chart.title,
        by: ChartRecord.patch(forgetting: chart)
      )
      switch record.deleteHooks(of: chart) {
      case .stored: addHooks(of: chart, inUse: inUse, unwanted, handover)
      case .unknown where deletesObjects(of: chart):
        forgetting.change.note =
          "an earlier Kubewright installed it: if it has delete hooks, they run only after one "
          + "`kubewright up` with the chart in the spec"
      case .unknown, .absent: break
      }
      let tool: ChartSpec.Manager? =
        handover.namedSuccessor(of: chart.release)
        ?? spared.first { $0.live?.release == chart.release }?.successor
      if let tool, tool != record.successor(of: chart) {
        removals.insert(ObjectRemoval(handing: chart, to: tool), at: 0)
      }
      // The record of a hand-over is kept while a kind is unreadable: it may have more objects to
      // hand over.
      if tool == nil || unwanted.unreadable.isEmpty { records.append(forgetting) }
    }
  }

  /// Returns the plan's lines for `removals`, with the delete hooks before and after the objects.
  ///
  /// All pre-delete hooks come first, because a hook may need another chart that is also being
  /// removed.
  func lines(around removals: [ObjectRemoval]) -> [ObjectChange] {
    var all = removals.map(\.change).made(in: .removals)
    let end = removals.lastIndex { $0.live != nil }.map { $0 + 1 } ?? 0
    all.insert(contentsOf: due.filter { $0.event == .after }.flatMap(\.lines), at: end)
    return stores + due.filter { $0.event == .before }.flatMap(\.lines) + all
  }

  /// Whether a delete hook has yet to start pods in `namespace`.
  func runsPods(in namespace: String) -> Bool {
    due.flatMap(\.hooks).contains { $0.runs && $0.object.namespace == namespace }
  }

  private func deletesObjects(of chart: ChartSpec) -> Bool {
    removals.contains { $0.live?.release == chart.release && $0.patch == nil }
  }

  /// Plans storing or forgetting the delete hooks of a release.
  ///
  /// Hooks may differ at each rendering, so they are stored only once for a given chart and values.
  private mutating func store(_ release: Release, _ record: ChartRecord) {
    let chart = release.spec
    let isStored = record.deleteHooks(of: release.spec) == .stored
    if release.deleteHooks.isEmpty {
      guard isStored, release.isDue else { return }
      var removal = Self.dropping(chart)
      removal.change.chart = chart.release
      removals.append(removal)
    } else if release.isDue || !record.storesDeleteHooks(of: release) {
      let line = Self.line(isStored ? .update : .create, "store", chart)
      stores += [line].made(in: .deleteHooks, by: release)
    }
  }

  /// `inUse` lists the identities of the objects that the spec or another tool manages.
  private mutating func addHooks(
    of chart: ChartSpec,
    inUse: Set<String>,
    _ found: Orphans,
    _ handover: OwnershipTransfer
  ) {
    guard let (stored, secret, revised) = found.hooks[chart.release] else { return }
    let tool: ChartSpec.Manager? =
      handover.namedSuccessor(of: chart.release)
      ?? APIObject(secret, reason: "").successor(helmRevisedAt: revised)
    var removal = Self.dropping(chart)
    // The hooks would uninstall an application that keeps running under another name or another
    // tool.
    guard stored.objects.isDisjoint(with: inUse), tool == nil else {
      removal.change.note = "they do not run, because objects of the chart stay in use"
      // The hooks are dropped first: after the hand-over, no later run could tell that they must
      // not run.
      return removals.insert(removal, at: 0)
    }
    let events: [DeleteHooks.Event] = deletesObjects(of: chart) ? [.before, .after] : [.after]
    for event in events {
      let hooks = stored.due[event] ?? []
      due.append(Hooks(chart: chart, event: event, hooks: hooks))
      // Hook objects left by an earlier run are not pruned: the hook's own step resumes or replaces
      // them.
      let own = Set(hooks.map(\.object).filter(\.isTemporaryHook).map(\.identity))
      removals.removeAll { own.contains($0.change.identity) }
    }
    removals.append(removal)
  }

  private static func dropping(_ chart: ChartSpec) -> ObjectRemoval {
    ObjectRemoval(path: DeleteHooks.path(for: chart), change: line(.remove, "forget", chart))
  }

  private static func line(_ action: Change.Action, _ verb: String, _ chart: ChartSpec)
    -> ObjectChange
  {
    var change = ObjectChange(
      action: action,
      name: DeleteHooks.title(for: chart),
      summary: "\(verb) the delete hooks of \(chart.title)",
      reason: "A chart that has left the spec cannot be rendered, so the cluster stores its hooks."
    )
    // There is nothing to review until a plan runs the hooks.
    change.identity = change.name
    change.parts = []
    return change
  }
}

extension ChartRemoval.Hooks {
  fileprivate var lines: [ObjectChange] {
    hooks.map { hook -> ObjectChange in
      var change = ObjectChange.running(hook)
      change.phase = phase
      change.chart = chart.release
      let detail = "this \(hook.event) hook may delete the data of \(chart.title)"
      if hook.runs {
        change.losses = [Loss(.deleteHook, change.name, detail: detail, isSideEffect: true)]
      }
      return change
    }
  }
}
