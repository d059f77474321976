// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import Operations
import Planner
import Spec

/// A plan that the user has read and saved.
struct Review {
  let plan: ClusterPlan
  let saved: SavedPlan
  let cluster: ClusterSpec
  let settings: Settings
  /// Whether the spec and its files are still the same; if not, the user has agreed to nothing.
  var isCurrent = true
}

extension SequenceRunner {
  /// Runs `plan --save`; if that fails, the previous file stays.
  mutating func savePlan() async {
    guard let cluster else { return }
    files.write(settings)
    last = nil
    // A real directory has this key, which seals the plan's files.
    if owner.state.hasAuthorities {
      let keys = URL(filePath: "\(owner.state.pki)/keys")
      try? FileManager.default.createDirectory(at: keys, withIntermediateDirectories: true)
      try? Data("simulated".utf8).write(to: keys.appending(path: "admin.key"))
    }
    let text = text(of: cluster)
    var made = review
    let outcome = await owner.attempt(.up, cluster, text) { [settings] session in
      let (plan, saved) = try await PlanOperation(session).save()
      made = Review(plan: plan, saved: saved, cluster: cluster, settings: settings)
      return .unchanged
    }
    if case .broken(let invariant, let error) = outcome { violate(invariant, "plan: \(error)") }
    review = made
  }

  mutating func applySavedPlan(_ faults: World.Faults, as step: Step) async {
    guard var saved = review else { return }
    saved.isCurrent = saved.cluster == cluster && saved.settings.hasSameFiles(as: settings)
    review = saved
    await up(step, faults, .upWithPlan)
  }
}
