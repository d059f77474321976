// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// Decides whether charts need another plan.
///
/// Chart templates can query the cluster, and are rendered only during planning. Applying one plan
/// may therefore change their output.
extension ClusterPlan {
  private var addons: [ObjectChange] { stages.filter { $0.stage == .addons }.flatMap(\.objects) }
  var postponed: [ObjectChange] { addons.filter { $0.phase == .nextPlan } }
  private var releases: [ObjectChange] { addons.filter { $0.phase == .release } }

  /// The steps, plus the drains of hosts that are removed only after the postponed charts work.
  package var announcedSteps: [Step] {
    steps.flatMap { if case .postpone(_, let drains) = $0.action { drains } else { [$0] } }
  }

  /// Returns the kind of follow-up plan, if only charts and Jobs need another plan.
  func nextForCharts(of observedState: ObservedState, after earlier: [ClusterPlan]) -> Next {
    guard !observedState.cluster.allCharts.isEmpty,
      observedState.comparison?.scope != .infrastructure
    else {
      return postponed.isEmpty ? .done : .afterRepair
    }
    guard !postponed.isEmpty || changesWhatTemplatesSee(after: earlier) else { return .done }
    let isNew = earlier.last.map { $0.next == .afterCreation } ?? (observedState.running == nil)
    return isNew ? .afterCreation : .charts
  }

  /// Whether this plan changes something that chart templates may query.
  ///
  /// Each such change causes only one more rendering. Repeating until the output is stable would
  /// never end for a template that uses the current time.
  private func changesWhatTemplatesSee(after earlier: [ClusterPlan]) -> Bool {
    let done = Set(earlier.flatMap(\.releases).map(\.name))
    if releases.contains(where: { $0.action == .create && !done.contains($0.name) }) { return true }
    return earlier.isEmpty
      && (former != nil || !releases.isEmpty || addons.contains { $0.action == .create })
  }

  /// - Throws: `Failure` (`step`) if this plan postpones as many charts as the one before it.
  func requireProgress(since last: ClusterPlan?) throws {
    guard let before = last?.postponed, !before.isEmpty, let first = postponed.first,
      Set(postponed.compactMap(\.chart)).isSuperset(of: before.compactMap(\.chart))
    else { return }
    throw Failure(
      .step,
      "cannot apply \(first.name)",
      why: "the API server does not answer, or the chart needs a Kubernetes version or resource "
        + "types that the cluster does not have yet",
      remedy: Remedy("check the cluster with `kubewright status`, then \(.runAgain)")
    )
  }
}
