// SPDX-License-Identifier: Apache-2.0

import Values

/// A step in the API, which touches only the objects that it lists and Kubewright's record of them.
///
/// Releases are named `NAMESPACE/NAME`.
package enum ObjectStep: Sendable, Equatable {
  case apply([ObjectChange])
  /// Marks the release as pending until `recordRelease`, even if the spec is reverted in between.
  case beginRelease(String)
  /// Runs the hooks of one event, and then deletes the temporary ones.
  case runHooks([ObjectChange])
  case storeDeleteHooks([ObjectChange])
  case awaitRollout(String)
  case prune([ObjectChange])
  case recordRelease(String)

  package var changes: [ObjectChange] {
    switch self {
    case .apply(let changes), .runHooks(let changes), .storeDeleteHooks(let changes),
      .prune(let changes):
      changes
    case .beginRelease, .awaitRollout, .recordRelease: []
    }
  }

  package var chart: String? {
    switch self {
    case .apply, .runHooks, .storeDeleteHooks, .prune: changes.first?.chart
    case .beginRelease(let chart), .awaitRollout(let chart), .recordRelease(let chart): chart
    }
  }

  var description: (name: String, words: String?) {
    let owner = chart.map { " of \($0)" } ?? ""
    let objects = changes.first?.phase == .definitions ? "definitions" : "objects"
    return switch self {
    case .apply: ("applyObjects", "apply the \(objects)\(owner)")
    case .beginRelease: ("beginRelease", nil)
    case .runHooks: ("runHooks", "run hooks\(owner)")
    case .storeDeleteHooks: ("storeDeleteHooks", "store the delete hooks\(owner)")
    case .awaitRollout: ("awaitRollout", "wait for the rollout\(owner)")
    case .prune: ("pruneObjects", "remove previous objects\(owner)")
    case .recordRelease: ("recordRelease", nil)
    }
  }

  /// Returns the steps that make `changes`, in the order in which the plan prints them.
  package static func all(for changes: [ObjectChange]) -> [Self] {
    changes.filter { $0.phase != .nextPlan }.runs(of: \.chart).flatMap { changes -> [Self] in
      guard let chart = changes.first?.chart else { return steps(changes) }
      let isDue = changes.contains { $0.phase == .release }
      var all = steps(changes.filter { $0.phase <= .objects })
      if isDue || changes.contains(where: { $0.phase == .objects }), changes.allSatisfy(\.isAwaited)
      {
        all.append(.awaitRollout(chart))
      }
      all += steps(changes.filter { $0.phase > .objects })
      // The record is last, so that the next run finishes an interrupted release.
      if isDue { all.append(.recordRelease(chart)) }
      return all
    }
  }

  private static func steps(_ changes: [ObjectChange]) -> [Self] {
    changes.runs(of: \.phase).compactMap { changes -> Self? in
      switch changes[0].phase {
      case .release: changes[0].chart.map(Self.beginRelease)
      case .definitions, .objects: .apply(changes)
      case .hooksBefore, .hooksAfter: .runHooks(changes)
      case .deleteHooks: .storeDeleteHooks(changes)
      case .earlyRemovals, .removals: .prune(changes)
      case .nextPlan: nil
      }
    }
  }
}
