// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Values

/// A run that renews certificates, and leaves every other difference from the spec alone.
enum Renewal {
  /// Returns the survey without the other differences.
  static func narrowed(_ survey: Survey) -> Survey {
    var survey = survey
    survey.hosts = survey.hosts.map { host in
      var host = host
      let isNew =
        survey.manifests[host.host, default: []].isEmpty
        || services(of: host).allSatisfy { host.observed[$0]?.exists != true }
      host.changes = isNew ? [] : changes(of: host)
      return host
    }
    (survey.objects, survey.later, survey.departures, survey.lostNodes) = ([:], [], [], [])
    survey.isPartial = false
    return survey
  }

  /// The certificates and their keys, and the services that must read them again.
  static func changes(of host: HostState) -> [Change] {
    let credentials = credentials(of: host)
    var units: [ResourceID: Unit] = [:]
    for item in host.desired {
      if case .unit(let unit) = item.resource { units[unit.id] = unit }
    }
    let changed = Set(host.changes.map(\.id))
    return host.changes.filter { change in
      guard let unit = units[change.id] else { return credentials.contains(change.id) }
      let files = Set(unit.dependsOn + unit.follows)
      if !files.isDisjoint(with: changed.intersection(credentials)) {
        // A running service that follows its certificate restarts only for other files.
        return change.action == .start
          || !Set(unit.dependsOn).isDisjoint(with: changed.intersection(credentials))
      }
      // An interrupted renewal has left this restart pending.
      return [.restart, .reload].contains(change.action) && files.isDisjoint(with: changed)
        && !credentials.isDisjoint(with: unit.dependsOn)
    }
  }

  private static func credentials(of host: HostState) -> Set<ResourceID> {
    Set(
      host.desired.compactMap { item in
        if case .file(let file) = item.resource, file.isCredential { file.id } else { nil }
      }
    )
  }

  /// The units that use certificates, and the load balancer that kubeconfigs may name.
  private static func services(of host: HostState) -> [ResourceID] {
    let credentials = credentials(of: host)
    return host.desired.compactMap { item in
      guard case .unit(let unit) = item.resource else { return nil }
      let isUser = (unit.dependsOn + unit.follows).contains(where: credentials.contains)
      return isUser || unit.name == LocalLoadBalancer.unit ? unit.id : nil
    }
  }

  /// Refuses what only `up` can finish, and what cannot be left out of a run.
  static func unfinishedRun(_ survey: Survey) -> [Failure] {
    guard let why = unfinishedWork(survey) else { return [] }
    return [
      Failure(
        .state,
        "\(survey.cluster.name) needs more than certificates",
        why: why,
        remedy: "run `kubewright up`, which also renews them"
      )
    ]
  }

  private static func unfinishedWork(_ survey: Survey) -> String? {
    let isUpgrading = survey.release.map { $0 != survey.cluster.kubernetes.version } ?? false
    if isUpgrading || !survey.route.isEmpty { return "an upgrade is unfinished" }
    if let etcd = survey.etcd {
      // The end of a run puts on record that etcd has data.
      if etcd.record.phase != .running { return "etcd has not started since a setup or a restore" }
      if !etcd.changes.isEmpty { return "a change of etcd is due" }
    }
    // A new kubeconfig may name a server that the host does not have yet.
    for host in survey.hosts where !host.changes.isEmpty {
      if let unit = services(of: host).first(where: { host.observed[$0]?.exists != true }) {
        return "\(host.host) does not have \(unit.name) yet"
      }
    }
    return nil
  }
}
