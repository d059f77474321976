// SPDX-License-Identifier: Apache-2.0

import Catalog
import Manifests
package import Planner
import Resources
import Values

/// Warns about what stops working when a plan deletes a preset's workloads.
///
/// A one-word edit of the spec can cause that, and the deletion is easy to miss in a long plan.
package enum PresetOutages {
  package static func warnings(of changes: [ObjectChange]) -> [String] {
    let deleted = Set(changes.filter { $0.action == .remove }.map(\.identity))
    var warnings: [String] = []
    for preset in Preset.all {
      for outage in preset.outages {
        let content: JSONValue = [
          "apiVersion": "apps/v1", "kind": .string(outage.kind),
          "metadata": ["name": .string(outage.name), "namespace": .string(preset.namespace)],
        ]
        let workload = APIObject(content, reason: "")
        guard deleted.contains(workload.identity) else { continue }
        warnings.append(
          "the plan deletes \(preset.title)'s \(workload.title), so \(outage.effect); "
            + "to keep it, \(outage.remedy)"
        )
      }
    }
    return warnings
  }
}
