// SPDX-License-Identifier: Apache-2.0

import Charts
import Components
import Manifests
import Planner
import Resources
import Spec
import Values

extension ObjectComparison {
  /// Returns the lines of the plan by stage.
  /// - Throws: `Failures` (`invalidInput`) for objects that the API server rejects.
  func changes(in order: ChartOrder) throws -> [Stage: [ObjectChange]] {
    // The pods of a chart may define kinds when they start.
    let mayGetKinds = lacksKinds && order.charts.contains { $0.release.isDue }
    guard faults.isEmpty || mayGetKinds else { throw Failures(faults) }
    var changes = changes
    changes[.addons] = lines(in: order, expected: withoutKind)
    return changes
  }

  /// Returns the lines for add-ons, manifests and charts; `expected` objects lack their kinds.
  func lines(in order: ChartOrder, expected: [APIObject]) -> [ObjectChange] {
    var lines: [String: ObjectChange] = [:]
    for pending in pending[.addons] ?? [] { lines[pending.object.identity] = pending.change }
    for object in expected {
      lines[object.identity] = .creation(object)
      lines[object.identity]?.summary = "new, if a chart defines its kind"
    }
    return order.changes { lines[$0.identity] } + removals.map(\.change)
  }
}

extension ChartOrder {
  /// Returns all lines in the order of the run; `change` returns nil for an unchanged object.
  func changes(_ change: (APIObject) -> ObjectChange?) -> [ObjectChange] {
    var lines = first.compactMap(change)
    for (release, followers) in charts {
      if release.isDue { lines.append(.completing(release)) }
      lines += release.definitions.compactMap(change) + release.hooksBefore.map { .running($0) }
      lines += release.objects.compactMap(change) + release.hooksAfter.map { .running($0) }
      lines += followers.compactMap(change)
    }
    return lines + last.compactMap(change)
  }
}

extension ObjectChange {
  /// The creation of `object`.
  static func creation(_ object: APIObject) -> ObjectChange {
    ObjectChange(
      action: .create,
      name: object.title,
      summary: "new",
      diff: diff(of: object, from: nil, to: object.content),
      reason: object.reason
    )
  }

  /// The difference of two objects as YAML, without secrets.
  static func diff(of object: APIObject, from old: JSONValue?, to new: JSONValue) -> String? {
    let (old, new) = ObjectText.shown(object, from: old, to: new)
    return UnifiedDiff.text(
      old: old.map { Array($0.utf8) },
      new: Array(new.utf8),
      path: object.title
    )
  }

  static func running(_ hook: Hook) -> Self {
    var change = creation(hook.object)
    change.summary = "\(hook.event) hook" + (hook.isTemporary ? ", deleted afterwards" : "")
    return change
  }

  fileprivate static func completing(_ release: Release) -> Self {
    let (spec, isNew) = (release.spec, release.state.operation == .install)
    let chart = spec.version.map { "\(spec.chart) \($0)" } ?? spec.chart
    return ObjectChange(
      action: isNew ? .create : .update,
      name: spec.title,
      summary: isNew ? "install \(chart)" : "upgrade to \(chart) and its current values",
      reason: "No run has completed this release with this chart and these values."
    )
  }
}
