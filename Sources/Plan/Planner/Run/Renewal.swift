// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Values

/// A run that renews certificates, and leaves every other difference from the spec alone.
///
/// Its observed state has only the resources of `Component.renewable`.
package enum Renewal {
  /// Returns the observed state with only credential changes, and without `upgrade.between`.
  package static func narrowed(_ observedState: ObservedState) -> ObservedState {
    let hosts: [HostState] = observedState.hosts.map { host in
      let isMember =
        observedState.facts[host.host]?.manifestCluster == observedState.cluster.name
        && !observedState.manifests[host.host, default: []].isEmpty
        && services(of: host).contains { host.observed[$0]?.exists == true }
      var host = renewing(host)
      if !isMember { host.changes = [] }
      return host
    }
    var cluster: ClusterSpec = observedState.cluster
    cluster.upgrade.between = RolloutChecksSpec()
    return observedState.with(cluster).with(hosts: hosts)
  }

  /// Returns the host with only its credential changes, and the changes of services that must
  /// reload them.
  static func renewing(_ host: HostState) -> HostState {
    let credentials = credentials(of: host)
    var renewed = host
    renewed.changes = []
    var files: [File] = []
    for (index, item) in host.desired.enumerated() {
      switch item.resource {
      case .file(let file) where credentials.contains(file.id):
        guard let change = host.changes.first(where: { $0.id == file.id }) else { continue }
        renewed.changes.append(change)
        files.append(file)
      case .unit(var unit):
        let found = host.observed[unit.id]?.attributes ?? [:]
        var configHash = UnitConfigHash(found["stamp"])
        let used = files.filter { (unit.dependsOn + unit.follows).contains($0.id) }
        for file in used { configHash.noteOriginal(of: file, host.observed[file.id]) }
        unit.renewedConfigHash = configHash
        renewed.desired[index].resource = .unit(unit)
        if let change = change(of: unit, found, for: used) { renewed.changes.append(change) }
      default: continue
      }
    }
    let active: [Resource] = renewed.desired.map(\.resource).filter {
      host.observed[$0.id]?.attributes["active"] == "active"
    }
    renewed.changes = renewed.changes.addingRestarts(of: active)
    return renewed
  }

  /// Returns the change that a unit needs if these files change.
  private static func change(of unit: Unit, _ found: [String: String], for files: [File]) -> Change?
  {
    let runs = found["active"] == "active"
    let isDue = files.contains { !runs || unit.dependsOn.contains($0.id) }
    guard isDue || unit.renewedConfigHash?.isPending == true else { return nil }
    return Change(
      id: unit.id,
      action: runs ? .restart : .start,
      summary: isDue ? "for its new certificates" : "an interrupted run left a restart pending",
      reason: unit.reason
    )
  }

  static func credentials(of host: HostState) -> Set<ResourceID> {
    Set(
      host.desired.compactMap { item in
        if case .file(let file) = item.resource, file.isCredential { file.id } else { nil }
      }
    )
  }

  /// The units that use certificates, and the load balancer that kubeconfigs may point to.
  private static func services(of host: HostState) -> [ResourceID] {
    let credentials = credentials(of: host)
    return host.desired.compactMap { item in
      guard case .unit(let unit) = item.resource else { return nil }
      let isUser = (unit.dependsOn + unit.follows).contains(where: credentials.contains)
      return isUser || unit.name == LocalLoadBalancer.unit ? unit.id : nil
    }
  }

  /// How many seconds new certificates are backdated.
  private static let backdating = 300

  /// Refuses to issue certificates if this machine's clock differs from the servers' clocks.
  static func clockFaults(_ observedState: ObservedState) -> [Failure] {
    observedState.cluster.hosts.filter { $0.roles != [.worker] }.compactMap { host in
      guard let skew = observedState.facts[host.name]?.clockSkewSeconds, abs(skew) > backdating
      else {
        return nil
      }
      return Failure(
        .preflight,
        host: host.name,
        "its clock differs from this machine's by \(abs(skew)) s",
        why: "it may reject new certificates",
        remedy: "set both clocks (chronyc makestep)"
      )
    }
  }

  /// Refuses to renew if there is work that only `up` can finish, or that a run cannot skip.
  static func unfinishedRun(_ observedState: ObservedState) -> [Failure] {
    guard let why = unfinishedWork(observedState) else { return [] }
    return [
      Failure(
        .state,
        "\(observedState.cluster.name) needs more than certificates",
        why: why,
        remedy: "run `kubewright up`, which also renews them"
      )
    ]
  }

  /// Returns the members that have lost a service, which would otherwise count as unfinished work.
  static func memberFaults(_ observedState: ObservedState) -> [Failure] {
    let joined: [String] = observedState.cluster.members.filter(\.hasJoined).map(\.name)
    return observedState.hosts.filter { joined.contains($0.host) }.compactMap { host in
      services(of: host).first { host.observed[$0]?.exists != true }.map {
        Failure(.preflight, host: host.host, "lacks \($0.name)", remedy: "run `kubewright up`")
      }
    }
  }

  static func unfinishedServers(_ observedState: ObservedState) -> String? {
    let isUpgrading =
      observedState.release.map { $0 != observedState.cluster.kubernetes.version } ?? false
    if isUpgrading || !observedState.route.isEmpty { return "an upgrade is unfinished" }
    if let etcd = observedState.etcd {
      // The end of a run records that etcd has data.
      if etcd.record.phase != .running { return "etcd has not started since a setup or a restore" }
      if !etcd.changes.isEmpty { return "a change of etcd is pending" }
    }
    return nil
  }

  private static func unfinishedWork(_ observedState: ObservedState) -> String? {
    if let why = unfinishedServers(observedState) { return why }
    // A new kubeconfig may name a server that the host does not have yet.
    for host in observedState.hosts where !host.changes.isEmpty {
      if let unit = services(of: host).first(where: { host.observed[$0]?.exists != true }) {
        return "\(host.host) does not have \(unit.name) yet"
      }
    }
    return nil
  }
}
