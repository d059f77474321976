// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Values

/// How much a plan shows.
package enum PlanDetail: Sendable {
  /// One line for each change.
  case brief
  /// Also how the content of existing files and objects changes.
  case changes
  /// Also the content of new ones.
  case everything

  func shows(_ action: Change.Action) -> Bool {
    switch self {
    case .brief: false
    case .changes: action != .create
    case .everything: true
    }
  }
}

/// Renders a plan as text, which users read before they confirm it.
package enum PlanText {
  /// Returns the plan as text, with the reason for each change if `reasons`.
  package static func render(
    _ plan: ClusterPlan,
    _ detail: PlanDetail,
    reasons: Bool = false
  ) -> String {
    let skipped = skipped(plan)
    guard !plan.isEmpty else {
      let others = skipped.isEmpty ? "" : "the rest of "
      let result = "No changes: \(others)\(plan.cluster) (\(plan.version)) matches the spec."
      return (skipped + warnings(plan) + [result]).joined(separator: "\n") + "\n"
    }
    var lines = heading(plan)
    if !plan.credentials.isEmpty {
      lines.append("Credentials (created on this machine, stored in the state folder)")
      lines += plan.credentials.map { "  + \($0)" }
      lines.append("")
    }
    for (index, stage) in plan.stages.enumerated() {
      lines += render(stage, number: index + 1, detail, reasons: reasons)
    }
    if !plan.leaving.isEmpty {
      lines.append("Leaving the cluster, because the spec no longer has them")
      for host in plan.leaving { lines += ["  \(host.host)"] + host.removals.map { "    - \($0)" } }
      lines.append("")
    }
    for upgrade in plan.later {
      lines.append("Then the upgrade to \(upgrade.kubernetes), with etcd \(upgrade.etcd)")
      lines += HostLines(upgrade.hosts, detail).text
      lines += objectLines(upgrade.objects, detail, reasons: reasons) + [""]
    }
    lines.append(summary(plan))
    return lines.joined(separator: "\n") + "\n"
  }

  /// The title, the hosts that are left out, and the warnings.
  static func heading(_ plan: ClusterPlan) -> [String] {
    let former = plan.former.map { "\($0) -> " } ?? ""
    let title = "Plan for \(plan.cluster) (\(former)\(plan.version))"
    return [[title], skipped(plan), warnings(plan)]
      .filter { !$0.isEmpty }.flatMap { $0 + [""] }
  }

  private static func warnings(_ plan: ClusterPlan) -> [String] {
    plan.warnings.map { "warning: \($0)" }
  }

  private static func skipped(_ plan: ClusterPlan) -> [String] {
    guard !plan.skipped.isEmpty else { return [] }
    return ["Skipped, because they do not work; run `kubewright up` again when they do"]
      + plan.skipped.map { $0.indented(by: 2) }
  }

  /// `3 hosts: 210 to create, 2 to change, 9 units to start; 1 object`.
  package static func summary(_ plan: ClusterPlan) -> String {
    let changes = plan.stages.flatMap(\.hosts).flatMap(\.changes)
    let hosts = Set(plan.stages.flatMap(\.hosts).map(\.host)).count
    func count(_ action: Change.Action) -> Int { changes.count { $0.action == action } }
    func noun(_ count: Int, _ one: String, _ rest: String = "") -> String {
      "\(count) \(one)\(count == 1 ? "" : "s")\(rest)"
    }
    let objects = plan.stages.reduce(0) { $0 + $1.objects.count }
    let parts = [
      (count(.create), "\(count(.create)) to create"),
      (count(.update), "\(count(.update)) to change"),
      (count(.remove), "\(count(.remove)) to remove"),
      (count(.start), noun(count(.start), "unit", " to start")),
      (count(.restart), noun(count(.restart), "unit", " to restart")),
      (count(.reload), noun(count(.reload), "unit", " to reload")),
      (objects, noun(objects, "API object", hosts == 0 ? " to apply" : "")),
    ].filter { $0.0 > 0 }.map(\.1)
    let later = plan.later.map(\.kubernetes.description).joined(separator: ", ")
    let clauses = [
      (hosts == 0 ? "" : "\(noun(hosts, "host")): ") + parts.joined(separator: ", "),
      plan.leaving.isEmpty ? "" : noun(plan.leaving.count, "host", " to remove from the cluster"),
      later.isEmpty ? "" : "then the upgrades to \(later)",
    ].filter { !$0.isEmpty }
    return clauses.isEmpty ? "no changes on hosts" : clauses.joined(separator: "; ")
  }

  private static func render(
    _ stage: PlannedStage,
    number: Int,
    _ detail: PlanDetail,
    reasons: Bool
  ) -> [String] {
    let objects = objectLines(stage.objects, detail, reasons: reasons)
    let hosts = order(stage) + HostLines(stage.hosts, detail, reasons: reasons).text
    return ["Stage \(number): \(title(stage.stage))"]
      // etcd members change before their hosts; objects of other stages need the hosts first.
      + (stage.stage == .etcd ? objects + hosts : hosts + objects)
      + ["  then wait until \(gate(stage.stage))", ""]
  }

  static func objectLines(
    _ objects: [ObjectChange],
    _ detail: PlanDetail,
    reasons: Bool
  ) -> [String] {
    objects.flatMap { object in
      lines(
        "\(object.action.symbol) \(object.name)  \(object.summary)",
        reason: reasons ? object.reason : nil,
        diff: detail.shows(object.action) ? object.diff : nil
      )
    }
  }

  /// Which hosts change before which, and how many pods leave them.
  private static func order(_ stage: PlannedStage) -> [String] {
    var lines: [String] = []
    let batches = stage.batches.map { HostLines.names($0.map(\.host)) }
    if batches.count > 1 {
      let first = batches.prefix(5).joined(separator: "; then ")
      let rest = batches.count > 5 ? "; then \(batches.count - 5) more groups" : ""
      lines.append("  in this order: \(first)\(rest)")
    }
    let moves = stage.hosts.filter { $0.leavingPods > 0 }
      .map { "\($0.leavingPods) from \($0.host)" }
    if !moves.isEmpty {
      lines.append("  pods move to other nodes first: \(HostLines.names(moves))")
    }
    return lines
  }

  /// A line of the plan with what belongs to it.
  static func lines(_ title: String, reason: String?, diff: String?) -> [String] {
    var lines = ["    " + title]
    if let reason { lines.append("        \(reason)") }
    if let diff, !diff.isEmpty { lines.append(diff.trimmingTrailingNewline.indented(by: 8)) }
    return lines
  }

  private static func title(_ stage: Stage) -> String {
    switch stage {
    case .prepare: "prepare the hosts"
    case .etcd: "etcd"
    case .controlPlane: "control plane"
    case .objects: "API objects"
    case .workers: "runtime, network and kubelets"
    case .nodes: "nodes"
    case .addons: "add-ons and manifests"
    }
  }

  private static func gate(_ stage: Stage) -> String {
    switch stage {
    case .prepare: "all hosts are prepared"
    case .etcd: "all members are healthy"
    case .controlPlane: "all API servers are ready"
    case .objects: "the API has accepted the objects"
    case .workers: "all nodes are registered"
    case .nodes: "all nodes are Ready"
    case .addons: "all workloads are rolled out"
    }
  }
}

extension String {
  fileprivate var trimmingTrailingNewline: String {
    hasSuffix("\n") ? String(dropLast()) : self
  }
}
