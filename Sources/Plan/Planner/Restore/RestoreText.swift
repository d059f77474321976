// SPDX-License-Identifier: Apache-2.0

/// Renders a restore plan with the most important facts last, right above the confirmation prompt.
package enum RestoreText {
  package static func lines(_ plan: ClusterPlan) -> [PlanLine] {
    let changes: [PlanLine] = PlanOverview.existing(plan)
    let outline: [String] = [
      "1. Prepare the hosts; nothing stops yet.",
      "2. Stop the cluster, and set etcd's data aside. Pods keep running, without a drain.",
      "3. Start one member and one API server with the data below.",
      "4. Start the other services and members, and delete the nodes that are lost.",
      "5. Apply the spec's add-ons, manifests and charts.",
    ]
    let sections: [[PlanLine]] = [
      .section(
        "Restore of \(plan.cluster) (\(plan.version))",
        ["the cluster stops, and starts again with the data below"]
      ),
      changes + [.heading(PlanText.summary(plan))],
      .section("In this order", outline),
      PlanText.skipped(plan),
      .section("The data is intact, and etcd has read it", plan.restored ?? []),
      PlanText.warnings(plan),
    ]
    return [PlanLine](sections: sections) + PlanText.ending(plan)
  }
}
