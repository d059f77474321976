// SPDX-License-Identifier: Apache-2.0

/// Renders a restore plan with the most important facts last, right above the confirmation prompt.
package enum RestoreText {
  package static func render(_ plan: ClusterPlan) -> String {
    let changes: [String] = PlanOverview.existing(plan)
    let outline: [String] = [
      "1. Prepare the hosts; nothing stops yet.",
      "2. Stop the cluster, and set etcd's data aside. Pods keep running, without a drain.",
      "3. Start one member and one API server with the data below.",
      "4. Start the other services and members, and delete the nodes that are lost.",
      "5. Apply the spec's add-ons, manifests and charts.",
    ]
    let sections: [[String]] = [
      [
        "Restore of \(plan.cluster) (\(plan.version))",
        "  the cluster stops, and starts again with the data below",
      ],
      changes + [PlanText.summary(plan)],
      ["In this order"] + outline.map { "  \($0)" },
      PlanText.skipped(plan),
      ["The data is intact, and etcd has read it"] + (plan.restored ?? []).map { "  \($0)" },
      PlanText.warnings(plan),
    ]
    let lines = Array(sections.filter { !$0.isEmpty }.joined(separator: [""]))
    return (lines + PlanText.ending(plan)).joined(separator: "\n") + "\n"
  }
}
