// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Values

extension Redactor {
  /// The spec keys whose values are the user's files, commands and chart values.
  private static let freeText: Set = ["content", "copy", "command", "values"]

  /// Returns a spec without the values that can hold any secret.
  static func withoutFreeText(_ spec: JSONValue) -> JSONValue {
    switch spec {
    case .array(let items): .array(items.map(withoutFreeText))
    case .object:
      .ordered(
        spec.entries.map { key, value in
          (key, freeText.contains(key) ? .string(mark) : withoutFreeText(value))
        }
      )
    default: spec
    }
  }

  /// Returns a record without its copy of the spec.
  static func withoutFreeText(_ record: StateRecord) -> StateRecord {
    var record = record
    record.agreedFiles = nil
    record.agreedSpec = record.agreedSpec.map { _ in mark }
    return record
  }

  /// Renders a plan without diffs and without the user's command, which can hold any secret.
  static func text(of plan: ClusterPlan) -> String {
    var plan = plan
    for index in plan.steps.indices {
      if case .awaitCommand = plan.steps[index].action {
        plan.steps[index].action = .awaitCommand(mark)
      }
    }
    return PlanText.render(plan, .brief)
  }
}
