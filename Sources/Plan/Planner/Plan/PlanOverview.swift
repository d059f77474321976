// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Values

/// The plan of a new cluster on one screen.
///
/// It names services and packages, and counts the other new things. Whatever changes something that
/// the hosts have already keeps its own line.
package enum PlanOverview {
  package static func render(_ plan: ClusterPlan) -> String {
    let hosts = plan.stages.flatMap(\.hosts)
    let count = objects(plan).count(where: \.isNew)
    let new = named(hosts) + counted(hosts, credentials: plan.credentials.count, objects: count)
    let lines =
      PlanText.heading(plan) + ["New"] + new + [""] + existing(plan)
      + [PlanText.summary(plan), "`kubewright plan --verbose` shows each change."]
    return (lines + PlanText.ending(plan)).joined(separator: "\n") + "\n"
  }

  /// The section about what the hosts have already; empty if none of it changes.
  static func existing(_ plan: ClusterPlan) -> [String] {
    let touched = plan.stages.flatMap(\.hosts).map {
      HostPlan(host: $0.host, changes: $0.changes.filter { !isOnlyNew($0) })
    }
    let changed = objects(plan).filter { !$0.isNew }.map(\.object)
    let lines =
      HostLines(touched, .brief).text + PlanText.objectLines(changed, .brief, reasons: false)
    return lines.isEmpty ? [] : ["Changes to existing files and services"] + lines + [""]
  }

  private static func objects(_ plan: ClusterPlan) -> [(object: ObjectChange, isNew: Bool)] {
    plan.stages.flatMap { stage in
      stage.objects.map { (object: $0, isNew: $0.action == .create || stage.stage == .nodes) }
    }
  }

  /// Whether a change leaves the host's own files and services as they are.
  private static func isOnlyNew(_ change: Change) -> Bool {
    switch change.action {
    case .create: ![ManagedBlock.kind, SwapOff.kind].contains(change.id.kind)
    case .start: true
    case .update: change.id.kind == Directory.kind
    case .remove, .restart, .reload: false
    }
  }

  /// The packages and services, below the hosts that get them.
  private static func named(_ plans: [HostPlan]) -> [String] {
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
    return groups.flatMap { group in
      let own = ids.filter { hosts[$0] == group }
      let packages = own.filter { $0.kind == Package.kind }.map(\.name)
      let services = own.filter { $0.kind == Unit.kind }.map {
        String($0.name.dropLast(service.count))
      }
      return ["  " + HostLines.names(group)] + PlanText.wrapped("    + packages: ", packages)
        + PlanText.wrapped("    + services: ", services)
    }
  }

  private static let service = ".service"

  private static func isNamed(_ id: ResourceID) -> Bool {
    id.kind == Package.kind || id.kind == Unit.kind && id.name.hasSuffix(service)
  }

  /// How many other things are new; one that several hosts get counts once.
  private static func counted(_ plans: [HostPlan], credentials: Int, objects: Int) -> [String] {
    let ids = Set(plans.flatMap(\.changes).filter(isOnlyNew).map(\.id))
    let nouns = [
      (Binary.kind, "program"), (File.kind, "file"), (ContainerImage.kind, "image"),
      (Sysctl.kind, "sysctl"), (KernelModule.kind, "kernel module"), (SystemUser.kind, "user"),
    ]
    let counts =
      nouns.map { kind, noun in (ids.count { $0.kind == kind }, noun) } + [(objects, "API object")]
    let keys = "  + \(credentials) keys and certificates, made on this machine"
    return PlanText.wrapped("  + ", counts.filter { $0.0 > 0 }.map { $0.counting($1) })
      + (credentials > 0 ? [keys] : [])
  }
}
