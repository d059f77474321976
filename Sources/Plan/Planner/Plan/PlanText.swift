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
  /// Also how Kubewright's own records change.
  case bookkeeping
  /// Also the content of new files and objects, and the digests of binaries.
  case everything

  func shows(_ action: Change.Action) -> Bool {
    switch self {
    case .brief: false
    case .changes, .bookkeeping: action != .create
    case .everything: true
    }
  }

  func folds(_ object: ObjectChange) -> Bool {
    object.isBookkeeping && (self == .brief || self == .changes)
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
      lines.append("Credentials (created on this machine, stored in the state directory)")
      lines += plan.credentials.map { "  + \($0)" }
      lines.append("")
    }
    let stages: [PlannedStage] = plan.stages.filter {
      !$0.hosts.isEmpty || $0.objects.isEmpty || !$0.objects.allSatisfy(detail.folds)
    }
    for (index, stage) in stages.enumerated() {
      lines +=
        ["Stage \(index + 1): \(title(stage.stage))"] + render(stage, detail, reasons: reasons)
      lines +=
        steps(plan.steps.filter { $0.stage == stage.stage }, "  in this order", detail) + [""]
    }
    if !plan.leaving.isEmpty {
      lines.append("Leaving the cluster, because the spec no longer has them")
      for host in plan.leaving { lines += ["  \(host.host)"] + host.removals.map { "    - \($0)" } }
      lines.append("")
    }
    let last = steps(plan.steps.filter { $0.stage == nil }, "At the end", detail)
    if !last.isEmpty { lines += last + [""] }
    for upgrade in plan.later {
      lines.append("Then the upgrade to \(upgrade.kubernetes), with etcd \(upgrade.etcd)")
      if !upgrade.drained.isEmpty { lines.append("  drains \(HostLines.names(upgrade.drained))") }
      lines += upgrade.staying.lines("stay").map { "  \($0)" }
      lines += HostLines(upgrade.hosts, detail).text
      lines += objectLines(upgrade.objects, detail, reasons: reasons) + [""]
    }
    if let own = plan.stages.flatMap(\.objects).first(where: detail.folds) {
      lines.append("Kubewright also updates its list of objects, in \(own.name).")
    }
    if lines.contains(where: hasHiddenValues) { lines += [hiddenValues, ""] }
    lines += [summary(plan)] + ending(plan)
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns the plan that the user confirms, with the same diffs as `kubewright plan`.
  ///
  /// New hosts get an overview unless `isVerbose`.
  package static func proposal(_ plan: ClusterPlan, isVerbose: Bool) -> String {
    guard plan.restored == nil else { return RestoreText.render(plan) }
    guard !isVerbose else { return render(plan, .bookkeeping) }
    return PlanOverview.suits(plan) ? PlanOverview.render(plan) : render(plan, .changes)
  }

  private static let hiddenValues: String =
    "note: previous values are hidden where they could contain a password: in a chart's data, "
    + "arguments and variables, beside a secret, and in files that others have edited"

  /// Whether a diff has placeholders for values hidden by `ObjectRedactor`, or for hidden lines of a
  /// file.
  private static func hasHiddenValues(_ text: String) -> Bool {
    text.split(separator: "\n").contains { line in
      line.hasPrefix("        -")
        && ["(hidden)", " hidden line)", " hidden lines)"].contains { line.contains($0) }
    }
  }

  /// The list of irreversible changes, shown right above the confirmation prompt.
  package static func ending(_ plan: ClusterPlan) -> [String] {
    plan.losses.isEmpty ? [] : ["", Loss.heading] + plan.losses.map { "  - \($0)" }
  }

  /// The title with the summary, the hosts that are left out, and the warnings.
  static func heading(_ plan: ClusterPlan) -> [String] {
    let previous = plan.former.map { "\($0) -> " } ?? ""
    let title = "Plan for \(plan.cluster) (\(previous)\(plan.version))"
    let meaning: [String] = plan.meaning.map { "  \($0)" }
    return [[title] + meaning, skipped(plan), warnings(plan)]
      .filter { !$0.isEmpty }.flatMap { $0 + [""] }
  }

  static func warnings(_ plan: ClusterPlan) -> [String] {
    plan.warnings.map { "warning: \($0)" }
  }

  package static func skipped(_ plan: ClusterPlan) -> [String] {
    [
      (
        "Skipped, because they are unavailable; run `kubewright up` again when they recover",
        plan.leftOut
      ),
      ("Left over, and not changed by this plan", plan.leftovers),
    ].flatMap { title, items in items.isEmpty ? [] : [title] + items.map { $0.indented(by: 2) } }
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

  private static func render(_ stage: PlannedStage, _ detail: PlanDetail, reasons: Bool) -> [String]
  {
    let objects = objectLines(stage.objects, detail, reasons: reasons)
    let hosts = HostLines(stage.hosts, detail, reasons: reasons).text
    let moves = stage.hosts.filter { $0.leavingPods > 0 }.map {
      "\($0.leavingPods) from \($0.host)"
    }
    return objects + hosts
      + (moves.isEmpty ? [] : ["  pods move to other nodes first: \(HostLines.names(moves))"])
  }

  private static func steps(_ steps: [Step], _ title: String, _ detail: PlanDetail) -> [String] {
    let lines = StepText.lines(steps, isComplete: detail == .everything)
    return lines.isEmpty ? [] : [title] + lines
  }

  static func objectLines(
    _ objects: [ObjectChange],
    _ detail: PlanDetail,
    reasons: Bool
  ) -> [String] {
    objects.filter { !detail.folds($0) }.flatMap { object in
      lines(
        "\(object.action.symbol) \(object.name)  \(object.summary)"
          + (object.note.map { " (\($0))" } ?? ""),
        reason: reasons ? object.reason : nil,
        diff: detail.shows(object.action) ? object.diff : nil
      )
    }
  }

  /// Returns `start` and the list, wrapped to the terminal width; no lines if the list is empty.
  static func wrapped(_ start: String, _ items: [String], width: Int = 80, indent: Int? = nil)
    -> [String]
  {
    let indent = String(repeating: " ", count: indent ?? start.count)
    return items.dropFirst().reduce(into: items.prefix(1).map { start + $0 }) { lines, item in
      let last = lines.removeLast()
      lines +=
        last.count + item.count + 3 <= width ? ["\(last), \(item)"] : ["\(last),", indent + item]
    }
  }

  /// A line of the plan with its reason and diff.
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
}

extension String {
  fileprivate var trimmingTrailingNewline: String {
    hasSuffix("\n") ? String(dropLast()) : self
  }
}
