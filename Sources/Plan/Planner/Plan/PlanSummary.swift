// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// Says in a few lines what a plan does to the cluster.
///
/// The lines are informational: neither confirmation nor loss detection depends on them.
struct PlanSummary {
  /// An action of a host, worded for one host and for several.
  private struct HostAction: Hashable {
    let one: String
    let several: String

    init(_ one: String, _ several: String, _ rest: String = "") {
      self.one = one + rest
      self.several = several + rest
    }

    func line(_ hosts: [String]) -> [String] {
      hosts.isEmpty ? [] : ["\(HostLines.names(hosts)) \(hosts.count == 1 ? one : several)"]
    }
  }

  private let plan: ClusterPlan
  private let observedState: ObservedState
  /// The changes of each host in all stages.
  private let hosts: [HostPlan]

  init(_ plan: ClusterPlan, _ observedState: ObservedState) {
    self.plan = plan
    self.observedState = observedState
    let parts = Dictionary(grouping: plan.stages.flatMap(\.hosts), by: \.host)
    hosts = observedState.cluster.hosts.compactMap { host in
      parts[host.name].map { HostPlan(host: host.name, changes: $0.flatMap(\.changes)) }
    }
  }

  var lines: [String] {
    guard !plan.isFirst || observedState.cluster.isEKS else {
      let servers: String = observedState.apiServers.count.counting("control plane")
      let workers: String = observedState.workers.count.counting("worker")
      let hosts: String = observedState.working.hosts.count.counting("host")
      return ["a new cluster on \(hosts), with \(servers) and \(workers)"]
    }
    let rebooted: [String] = plan.steps.flatMap { step -> [String] in
      if case .reboot = step.action { step.hosts } else { [] }
    }
    let isIfNeeded: Bool = plan.steps.contains { $0.action == .reboot(isIfNeeded: true) }
    let drained: [String] = plan.announcedSteps.drained + plan.later.flatMap(\.drained)
    let sections: [[String]] = [
      controlPlane,
      HostAction("leaves", "leave", " the cluster").line(plan.leaving.map(\.host)),
      grouped(membership),
      HostAction("is", "are", " rebuilt").line(plan.rebuiltHosts),
      grouped(upkeep),
      HostAction("reboots", "reboot", isIfNeeded ? " if needed" : "").line(rebooted),
      HostAction("is", "are", " drained first").line(drained.distinct),
      counts,
    ]
    return sections.flatMap(\.self)
  }

  /// The hosts that join a running cluster with only the worker role.
  var newWorkers: [String] {
    plan.isFirst ? [] : hosts.hosts { isNew($0) && gainedRoles(of: $0) == [.worker] }
  }

  private var controlPlane: [String] {
    let restarts: Bool = (hosts + plan.later.flatMap(\.hosts)).contains(where: \.restartsAPIServer)
    var risks: [String] =
      restarts && observedState.apiServers.count == 1 ? ["the only API server restarts"] : []
    let last: KubernetesVersion =
      plan.later.last?.kubernetes ?? observedState.cluster.kubernetes.version
    // Renewals and reboots install no binaries, so they do not upgrade even if the spec's release
    // differs.
    let installs: Bool = hosts.contains(where: \.changesBinary) || !plan.later.isEmpty
    guard installs, let first = observedState.release, first != last else { return risks }
    if first.minor < last.minor { risks.append("only a restore can undo this") }
    let way: String = "\(first) to \(last)"
    let snapshots: [String] = plan.steps.flatMap { step -> [String] in
      guard case .saveEtcd(let release?) = step.action else { return [] }
      return HostAction("saves", "save", " etcd in \(HostSnapshot.path(before: release))").line(
        step.hosts
      )
    }
    return [risks.isEmpty ? "Kubernetes \(way)" : "\(way): " + risks.joined(separator: ", and ")]
      + snapshots
  }

  /// Returns one line for each group of hosts with the same action.
  private func grouped(_ deeds: (HostPlan) -> [HostAction]) -> [String] {
    let all: [(deed: HostAction, host: String)] = hosts.flatMap { host in
      deeds(host).map { ($0, host.host) }
    }
    let groups = Dictionary(grouping: all, by: \.deed)
    return all.map(\.deed).distinct.flatMap { $0.line((groups[$0] ?? []).map(\.host)) }
  }

  private func membership(of host: HostPlan) -> [HostAction] {
    guard !isAdopted(host) else { return [HostAction("is", "are", " taken over")] }
    func deed(_ one: String, _ several: String, _ roles: [Role]) -> [HostAction] {
      guard !roles.isEmpty else { return [] }
      let singular: String = roles.map { "a \($0.nouns.one)" }.sentence
      return [HostAction("\(one) \(singular)", "\(several) \(roles.map(\.nouns.several).sentence)")]
    }
    let lost: [Role] = Role.allCases.filter { host.action(of: $0.service) == .remove }
    return deed("joins as", "join as", gainedRoles(of: host))
      + deed("stops being", "stop being", lost)
  }

  private func upkeep(of host: HostPlan) -> [HostAction] {
    guard !isNew(host) else { return [] }
    func deed(_ verb: String, _ action: Change.Action) -> [HostAction] {
      let names: [String] = host.changes.filter { $0.action == action }.compactMap(\.id.service)
      return names.isEmpty ? [] : [HostAction("\(verb)s", verb, " \(names.sentence)")]
    }
    let restarts: [HostAction] = deed("restart", .restart)
    guard membership(of: host).isEmpty else { return restarts }
    let deeds: [HostAction] = restarts + deed("start", .start) + deed("stop", .remove)
    guard deeds.isEmpty else { return deeds }
    return host.changes.allSatisfy(NodeLists.isUpdated)
      ? [HostAction("updates", "update", " the addresses and routes of nodes")]
      : [HostAction("changes", "change", " without a restart")]
  }

  /// Counts the changes in the API and the state directory, except those that come with a new host.
  private var counts: [String] {
    let new: Set<String> = Set(hosts.hosts(where: isNew))
    let objects: [ObjectChange] =
      plan.stages.filter { $0.stage != .etcd }.flatMap(\.objects) + plan.later.flatMap(\.objects)
    let others: [ObjectChange] = objects.filter { $0.host.map(new.contains) != true }
    let noun: String = others.count < objects.count ? "other API object" : "API object"
    let removed: Int = others.count { $0.action == .remove }
    let parts: [(verb: String, count: Int, noun: String)] = [
      ("applies", others.count - removed, noun), ("removes", removed, noun),
      ("issues", new.isEmpty ? plan.credentials.count : 0, "credential"),
    ]
    let changesEtcd: Bool = plan.stages.contains { $0.stage == .etcd && !$0.objects.isEmpty }
    let clauses: [String] =
      (changesEtcd ? ["changes the etcd cluster"] : [])
      + parts.filter { $0.count >= 1 }.map { "\($0.verb) \($0.count.counting($0.noun))" }
    return clauses.isEmpty ? [] : ["the run \(clauses.sentence)"]
  }

  /// Returns the roles that the host gains in this plan.
  ///
  /// Starting a service that the manifest already lists is not a new role: it had only stopped.
  private func gainedRoles(of host: HostPlan) -> [Role] {
    let installed: [String] = (observedState.manifests[host.host] ?? []).compactMap(\.id.service)
    return Role.allCases.filter { role in
      [.start, .restart].contains(host.action(of: role.service)) && isNew(host)
        || host.action(of: role.service) == .start && !installed.contains(role.service)
    }
  }

  private func isNew(_ host: HostPlan) -> Bool { observedState.isNew(host.host) }

  private func isAdopted(_ host: HostPlan) -> Bool {
    let isUntouched: Bool = !isNew(host) && (observedState.manifests[host.host] ?? []).isEmpty
    return isUntouched && observedState.facts[host.host]?.foreign.isEmpty == false
      || host.changes.contains { $0.id.kind == StaticPod.kind }
  }
}

extension Role {
  /// The service that a host runs if and only if it has the role.
  var service: String {
    switch self {
    case .etcd: "etcd"
    case .controlPlane: APIServer.name
    case .worker: Kubelet.name
    }
  }

  fileprivate var nouns: (one: String, several: String) {
    switch self {
    case .etcd: ("member of etcd", "members of etcd")
    case .controlPlane: ("control plane", "control planes")
    case .worker: ("worker", "workers")
    }
  }
}

extension [String] {
  /// `a, b and c`.
  fileprivate var sentence: String {
    count < 2 ? joined() : dropLast().joined(separator: ", ") + " and " + suffix(1).joined()
  }
}
