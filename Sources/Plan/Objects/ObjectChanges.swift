// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Planner
package import Releases
import Resources
import Spec
import Values

extension ChartOrder {
  /// Returns the lines of the plan, from which the steps of the run are derived.
  ///
  /// `change` returns nil for an unchanged object. Manifests in `late` come after the charts,
  /// because they need a CRD or a service account that a chart may create. Everything after the
  /// first `ready` charts is left to the next plan.
  func lines(
    ready: Int,
    late: Set<String> = [],
    unavailable: Set<String> = [],
    removals: [ObjectChange] = [],
    _ change: (APIObject) -> ObjectChange?
  ) -> [ObjectChange] {
    // Objects whose API is down come after everything that may repair it. Only a chart that is due
    // keeps them, because its hooks may need them.
    let movable: [APIObject] =
      first + charts.filter { !$0.release.isDue }.flatMap(\.release.objects) + last
    let waiting: [APIObject] = movable.filter { unavailable.contains($0.identity) }
    let moved: Set<String> = Set(waiting.map(\.identity))
    func inPlace(_ object: APIObject) -> ObjectChange? {
      moved.contains(object.identity) ? nil : change(object)
    }
    var lines = first.filter { !late.contains($0.identity) }.compactMap(inPlace)
    for (index, (release, followers)) in charts.enumerated() {
      func changes(in phase: ObjectChange.Phase) -> [ObjectChange] {
        switch phase {
        case .release: release.isDue ? [.completing(release)] : []
        case .definitions: release.definitions.compactMap(change)
        case .hooksBefore: release.hooksBefore.map(ObjectChange.running)
        case .objects: release.objects.compactMap(inPlace)
        case .hooksAfter: release.hooksAfter.map(ObjectChange.running)
        case .deleteHooks, .removals:
          removals.filter { $0.chart == release.spec.release && $0.phase == phase }
        case .earlyRemovals: []
        case .nextPlan: index < ready || release.isDue ? [] : [.unknown(release.spec.title)]
        }
      }
      var own = ObjectChange.Phase.allCases.flatMap { changes(in: $0).made(in: $0, by: release) }
      own += followers.compactMap(change)
      lines += index < ready ? own : own.made(in: .nextPlan)
    }
    var rest = (first.filter { late.contains($0.identity) } + last).compactMap(inPlace)
    rest += waiting.compactMap(change)
    for var removal in removals where !hasChart(of: removal) {
      removal.followsRollouts = true
      rest.append(removal)
    }
    return lines + (ready < charts.count ? rest.made(in: .nextPlan) : rest)
  }

  /// Whether a change belongs to a chart that the spec still has.
  package func hasChart(of change: ObjectChange) -> Bool {
    charts.contains { $0.release.spec.release == change.chart }
  }
}

extension [ObjectChange] {
  /// Moves an object's removal to just before the change of the object that replaces it.
  mutating func remove(_ identity: String, before successor: String, whichNeeds resource: String) {
    guard let from = firstIndex(where: { $0.identity == identity && $0.action == .remove }),
      let place = firstIndex(where: { $0.identity == successor }), place < from
    else { return }
    let next: ObjectChange = self[place]
    var line: ObjectChange = remove(at: from)
    line.chart = next.chart
    line.isAwaited = next.isAwaited
    line.followsRollouts = false
    line.phase = next.phase == .nextPlan ? .nextPlan : .earlyRemovals
    line.note = TerminalText.escape("first, because \(next.name) needs \(resource)")
    insert(line, at: place)
  }

  func made(in phase: ObjectChange.Phase, by release: Release? = nil) -> Self {
    map { change in
      var change = change
      change.phase = phase
      change.chart = release?.spec.release ?? change.chart
      if let release { change.isAwaited = release.spec.waits }
      return change
    }
  }
}

extension ObjectChange {
  /// The creation of `object`.
  package static func creation(_ object: APIObject) -> ObjectChange {
    var change = ObjectChange(
      action: .create,
      name: object.title,
      summary: "new",
      diff: diff(of: object, from: nil, to: object.content),
      reason: object.reason
    )
    change.identity = object.identity
    change.runsOrReplaces = object.groupKind == GroupKind("Job.batch")
    // The ApplySet's ConfigMap is derived from the other objects, so there is nothing to review.
    change.isBookkeeping = ApplySet.isParent(object)
    if change.isBookkeeping { change.parts = [] }
    return change
  }

  /// A placeholder for the changes of a chart or a Job that only the next plan can know.
  static func unknown(_ name: String) -> Self {
    var change = ObjectChange(
      action: .update,
      name: name,
      summary: "the next plan shows whether it changes",
      reason: "That depends on the cluster as this plan leaves it."
    )
    change.phase = .nextPlan
    change.parts = []
    return change
  }

  /// The diff between two objects as YAML, without secrets.
  static func diff(of object: APIObject, from old: JSONValue?, to new: JSONValue) -> UnifiedDiff? {
    let (old, new, isRedacted) = ObjectText.shown(object, from: old, to: new)
    return UnifiedDiff(
      old: old.map { Array($0.utf8) },
      new: Array(new.utf8),
      path: object.title,
      isRedacted: isRedacted
    )
  }

  package static func running(_ hook: Hook) -> Self {
    var change = creation(hook.object)
    change.summary =
      "\(hook.event) hook" + (hook.object.isTemporaryHook ? ", deleted afterwards" : "")
    change.runsOrReplaces = true
    return change
  }

  /// Whether the change runs, replaces and destroys no more than the plan has shown.
  /// - Throws: `Failure` (`step`) if it does more, unless the plan was made without reading the
  ///   cluster (`isBlind`).
  package func isCovered(by shown: ObjectChange?, isBlind: Bool) throws -> Bool {
    guard let shown else { return false }
    let losses = Set(self.losses.map(\.name)).subtracting(shown.losses.map(\.name))
    let mayRun = shown.runsOrReplaces && (action == .create || shown.action == .update)
    if losses.isEmpty, mayRun || !runsOrReplaces { return true }
    if isBlind { return false }
    throw Failure(
      .step,
      "cannot change \(name) as planned: the cluster has changed in the meantime",
      why: losses.isEmpty
        ? "it would run again" : "that would delete \(losses.sorted().joined(separator: ", "))",
      remedy: Remedy("\(.runAgain) to see a new plan")
    )
  }

  fileprivate static func completing(_ release: Release) -> Self {
    let spec = release.spec
    let isNew = release.state.operation == .install
    let chart: String = spec.origin
    return ObjectChange(
      action: isNew ? .create : .update,
      name: spec.title,
      summary: isNew ? "install \(chart)" : "upgrade to \(chart) and its current values",
      reason: "No run has completed this release with this chart and these values."
    )
  }
}
