// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Values

/// A one-screen summary of the plan for a new cluster or new workers.
///
/// It names services and packages, and only counts other new resources. Every change to an existing
/// resource keeps its own line.
package enum PlanOverview {
  /// Whether the plan only adds hosts and disrupts no others.
  ///
  /// Only such a plan may be shown as an overview, which omits the steps.
  package static func suits(_ plan: ClusterPlan) -> Bool {
    guard !plan.newWorkers.isEmpty else { return plan.isFirst && !plan.isEmpty }
    let isNew = newness(in: plan)
    let others: [Change] = plan.stages.flatMap(\.hosts).filter { !isNew($0.host) }.flatMap(
      \.changes
    )
    return plan.leaving.isEmpty && plan.later.isEmpty
      && !others.contains { $0.id.kind == Unit.kind && $0.action != .reload }
      && !plan.steps.contains { step in
        switch step.action {
        case .drain, .awaitCommand: true
        default: false
        }
      }
  }

  /// Returns a predicate for the hosts whose new resources are only counted; nil stands for the
  /// API.
  private static func newness(in plan: ClusterPlan) -> (String?) -> Bool {
    let workers: Set<String?> = Set(plan.newWorkers)
    return { workers.isEmpty || workers.contains($0) }
  }

  package static func lines(_ plan: ClusterPlan) -> [PlanLine] {
    let isNew = newness(in: plan)
    let hosts = plan.stages.flatMap(\.hosts).filter { isNew($0.host) }
    let count = objects(plan).count(where: \.isNew)
    let new = named(hosts) + counted(hosts, credentials: plan.credentials.count, objects: count)
    let parts: [[PlanLine]] = [
      PlanText.heading(plan), [.heading("New")], new, [.blank], existing(plan),
      [.heading(PlanText.summary(plan))],
      [.heading("`kubewright plan --verbose` shows each change.")], PlanText.ending(plan),
    ]
    return Array(parts.joined())
  }

  /// The section about existing resources on the hosts; empty if none changes.
  static func existing(_ plan: ClusterPlan) -> [PlanLine] {
    let isNew = newness(in: plan)
    let touched = plan.stages.flatMap(\.hosts).map { part -> HostPlan in
      let listed: [Change] = part.changes.filter {
        isNew(part.host) ? !isOnlyNew($0) : !NodeLists.isUpdated(by: $0)
      }
      return HostPlan(host: part.host, changes: listed)
    }
    let changed = objects(plan).filter { !$0.isNew }.map(\.object)
    let inAPI: [PlanLine] = PlanText.objectLines(changed, .brief, reasons: false)
    var lines: [PlanLine] = HostLines(touched, .brief).lines
    if !inAPI.isEmpty { lines += [.prose("in the API")] + inAPI }
    let title: PlanLine = .heading("Changes to existing files and services")
    return lines.isEmpty ? [] : [title] + lines + [.blank]
  }

  private static func objects(_ plan: ClusterPlan) -> [(object: ObjectChange, isNew: Bool)] {
    let isNew = newness(in: plan)
    return plan.stages.flatMap { stage in
      stage.objects.map {
        (object: $0, isNew: isNew($0.host) && ($0.action == .create || stage.stage == .nodes))
      }
    }
  }

  /// Whether a change leaves the host's own files and services as they are.
  private static func isOnlyNew(_ change: Change) -> Bool {
    switch change.action {
    case .create:
      ![ManagedBlock.kind, SwapOff.kind, FlashImage.kind, MemoryMount.kind, AuthorizedKey.kind]
        .contains(change.id.kind)
    case .start: true
    case .update: change.id.kind == Directory.kind
    case .remove, .restart, .reload: false
    }
  }

  /// The packages and services, below the hosts that get them.
  private static func named(_ plans: [HostPlan]) -> [PlanLine] {
    var ids: [ResourceID] = []
    var hosts: [ResourceID: [String]] = [:]
    for plan in plans {
      for change in plan.changes where isOnlyNew(change) && isNamed(change.id) {
        if hosts[change.id] == nil { ids.append(change.id) }
        hosts[change.id, default: []].append(plan.host)
      }
    }
    var groups: [[String]] = []
    for id in ids {
      if let group = hosts[id], !groups.contains(group) { groups.append(group) }
    }
    return groups.flatMap { group -> [PlanLine] in
      let own = ids.filter { hosts[$0] == group }
      let packages = own.filter { $0.kind == Package.kind }.map(\.name)
      let services = own.compactMap(\.service)
      let title: PlanLine = .prose(HostLines.names(group))
      return [title] + list("packages: ", packages) + list("services: ", services)
    }
  }

  /// Returns new things after their label, in a column that ends with the usual terminal.
  private static func list(_ label: String, _ items: [String]) -> [PlanLine] {
    let column: Int = "    + ".count + label.count
    return PlanLine.rows(of: items, first: 80 - column, others: 80 - column).enumerated().map {
      $0 == 0 ? .change(.create, label + $1) : .verbatim($1, indent: column)
    }
  }

  private static func isNamed(_ id: ResourceID) -> Bool {
    id.kind == Package.kind || id.service != nil
  }

  /// Counts the other new resources; a resource that several hosts get counts once.
  private static func counted(_ plans: [HostPlan], credentials: Int, objects: Int) -> [PlanLine] {
    let ids = Set(plans.flatMap(\.changes).filter(isOnlyNew).map(\.id))
    let nouns = [
      (Binary.kind, "binary"), (File.kind, "file"), (ContainerImage.kind, "image"),
      (Sysctl.kind, "sysctl"), (KernelModule.kind, "kernel module"), (SystemUser.kind, "user"),
    ]
    let counts =
      nouns.map { kind, noun in (ids.count { $0.kind == kind }, noun) } + [(objects, "API object")]
    let plurals: [String: String] = ["binary": "binaries"]
    let items: [String] = counts.filter { $0.0 > 0 }.map { $0.counting($1, plural: plurals[$1]) }
    let lines: [PlanLine] = PlanLine.rows(of: items, first: 76, others: 76).enumerated().map {
      $0 == 0 ? .change(.create, $1, indent: 2) : .prose($1, indent: 4)
    }
    let keys = "\(credentials) keys and certificates, generated on this machine"
    return credentials > 0 ? lines + [.change(.create, keys, indent: 2)] : lines
  }
}
