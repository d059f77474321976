// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Synchronization

/// Compares the steps that a run takes with the plan that it has shown last.
final class ShownPlan: Sendable {
  private let shown = Mutex<(plan: ClusterPlan, done: Int)?>(nil)

  func show(_ plan: ClusterPlan) {
    if SimulatedOperator.isShown { print(PlanText.render(plan, .changes)) }
    shown.withLock { $0 = (plan, 0) }
  }

  /// Returns a step that begins, unless it is the next one of the plan.
  func surprise(in event: EngineEvent) -> String? {
    if case .follows(let plan) = event { show(plan) }
    guard case .step(let step) = event else { return nil }
    return shown.withLock { shown in
      guard let (plan, done) = shown, plan.steps.dropFirst(done).first == step else {
        return "\(step)"
      }
      shown?.done += 1
      return nil
    }
  }
}
