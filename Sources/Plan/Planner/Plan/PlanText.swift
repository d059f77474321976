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
    lines(plan, detail, reasons: reasons).text
  }

  /// Returns the lines of the plan, with the reason for each change if `reasons`.
  package static func lines(
    _ plan: ClusterPlan,
    _ detail: PlanDetail,
    reasons: Bool = false
  ) -> [PlanLine] {
    guard plan.isEmpty else {
      return heading(plan) + body(plan, detail, reasons: reasons) + ending(plan)
    }
    let skipped = skipped(plan)
    let others = skipped.isEmpty ? "" : "the rest of "
    let result = "No changes: \(others)\(plan.cluster) (\(plan.version)) matches the spec."
    return skipped + warnings(plan) + [.heading(result)]
  }

  /// Returns the changes and steps, and their summary.
  static func body(_ plan: ClusterPlan, _ detail: PlanDetail, reasons: Bool) -> [PlanLine] {
    var lines: [PlanLine] = []
    if !plan.credentials.isEmpty {
      lines.append(.heading("Credentials (created on this machine, stored in the state directory)"))
      lines += plan.credentials.map { PlanLine.change(.create, "\($0)", indent: 2) }
      lines.append(.blank)
    }
    let stages: [PlannedStage] = plan.stages.filter {
      !$0.hosts.isEmpty || $0.objects.isEmpty || !$0.objects.allSatisfy(detail.folds)
    }
    for (index, stage) in stages.enumerated() {
      lines.append(.heading("Stage \(index + 1): \(title(stage.stage))"))
      lines += changes(in: stage, detail, reasons: reasons)
      lines += steps(plan.steps.filter { $0.stage == stage.stage }, .prose("in this order"), detail)
      lines.append(.blank)
    }
    if !plan.leaving.isEmpty {
      lines.append(.heading("Leaving the cluster, because the spec no longer has them"))
      for host in plan.leaving {
        lines.append(.prose(host.host))
        lines += host.removals.map { PlanLine.change(.remove, $0) }
      }
      lines.append(.blank)
    }
    let last = steps(plan.steps.filter { $0.stage == nil }, .heading("At the end"), detail)
    if !last.isEmpty { lines += last + [.blank] }
    for upgrade in plan.later {
      lines.append(.heading("Then the upgrade to \(upgrade.kubernetes), with etcd \(upgrade.etcd)"))
      if !upgrade.drained.isEmpty {
        lines.append(.prose("drains \(HostLines.names(upgrade.drained))"))
      }
      lines += upgrade.staying.lines("stay").map { PlanLine.prose($0) }
      lines += HostLines(upgrade.hosts, detail).lines
      lines += objectLines(upgrade.objects, detail, reasons: reasons)
      lines.append(.blank)
    }
    if let own = plan.stages.flatMap(\.objects).first(where: detail.folds) {
      lines.append(.heading("Kubewright also updates its list of objects, in \(own.name)."))
    }
    if lines.contains(where: hidesValue) { lines += [.heading(hiddenValues), .blank] }
    return lines + [.heading(summary(plan))]
  }

  /// Returns the plan that the user confirms, with the same diffs as `kubewright plan`.
  ///
  /// New hosts get an overview unless `isVerbose`.
  package static func proposal(_ plan: ClusterPlan, isVerbose: Bool) -> [PlanLine] {
    guard plan.restored == nil else { return RestoreText.lines(plan) }
    guard !isVerbose else { return lines(plan, .bookkeeping) }
    return PlanOverview.suits(plan) ? PlanOverview.lines(plan) : lines(plan, .changes)
  }

  private static let hiddenValues: String =
    "note: previous values are hidden where they could contain a password: in a chart's data, "
    + "arguments and variables, beside a secret, and in files that others have edited"

  private static func hidesValue(_ line: PlanLine) -> Bool {
    if case .diff(.oldName(_, let isRedacted)) = line { isRedacted } else { false }
  }

  /// The list of irreversible changes, shown right above the confirmation prompt.
  package static func ending(_ plan: ClusterPlan) -> [PlanLine] {
    let losses: [PlanLine] = plan.losses.map { .change(.remove, "\($0)", indent: 2) }
    return losses.isEmpty ? [] : [.blank, .heading(Loss.heading)] + losses
  }

  /// The title with the summary, the hosts that are left out, and the warnings.
  static func heading(_ plan: ClusterPlan) -> [PlanLine] {
    let previous = plan.former.map { "\($0) -> " } ?? ""
    let title = "Plan for \(plan.cluster) (\(previous)\(plan.version))"
    let sections: [[PlanLine]] = [.section(title, plan.meaning), skipped(plan), warnings(plan)]
    return [PlanLine](sections: sections) + [.blank]
  }

  static func warnings(_ plan: ClusterPlan) -> [PlanLine] { plan.warnings.map(PlanLine.warning) }

  package static func skipped(_ plan: ClusterPlan) -> [PlanLine] {
    func section(_ title: String, _ items: [String]) -> [PlanLine] {
      let lines: [PlanLine] = items.map { .prose($0.indented(by: 2), indent: 0) }
      return lines.isEmpty ? [] : [.heading(title)] + lines
    }
    return section(
      "Skipped, because they are unavailable; run `kubewright up` again when they recover",
      plan.leftOut
    ) + section("Left over, and not changed by this plan", plan.leftovers)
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

  private static func changes(in stage: PlannedStage, _ detail: PlanDetail, reasons: Bool)
    -> [PlanLine]
  {
    var lines: [PlanLine] = objectLines(stage.objects, detail, reasons: reasons)
    lines += HostLines(stage.hosts, detail, reasons: reasons).lines
    let moves = stage.hosts.filter { $0.leavingPods > 0 }.map {
      "\($0.leavingPods) from \($0.host)"
    }
    if !moves.isEmpty {
      lines.append(.prose("pods move to other nodes first: \(HostLines.names(moves))"))
    }
    return lines
  }

  private static func steps(_ steps: [Step], _ title: PlanLine, _ detail: PlanDetail) -> [PlanLine]
  {
    let lines = StepText.lines(steps, isComplete: detail == .everything)
    return lines.isEmpty ? [] : [title] + lines
  }

  static func objectLines(
    _ objects: [ObjectChange],
    _ detail: PlanDetail,
    reasons: Bool
  ) -> [PlanLine] {
    objects.filter { !detail.folds($0) }.flatMap { object in
      change(
        object.action,
        "\(object.name)  \(object.summary)" + (object.note.map { " (\($0))" } ?? ""),
        reason: reasons ? object.reason : nil,
        diff: detail.shows(object.action) ? object.comparison : nil
      )
    }
  }

  /// The line of a change, with its reason and diff.
  static func change(_ action: Change.Action, _ title: String, reason: String?, diff: UnifiedDiff?)
    -> [PlanLine]
  {
    var lines: [PlanLine] = [.change(action, title)]
    if let reason { lines.append(.verbatim(reason, indent: 8)) }
    if let diff { lines += diff.lines.map(PlanLine.diff) }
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
