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
      host.changes = survey.manifests[host.host, default: []].isEmpty ? [] : changes(of: host)
      return host
    }
    (survey.objects, survey.later, survey.departures, survey.lostNodes) = ([:], [], [], [])
    survey.isPartial = false
    return survey
  }

  /// The certificates and their keys, and the services that must read them again.
  static func changes(of host: HostState) -> [Change] {
    var credentials: Set<ResourceID> = []
    var units: [ResourceID: Unit] = [:]
    for item in host.desired {
      if case .file(let file) = item.resource, file.isCredential { credentials.insert(file.id) }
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

  /// The steps of etcd and of an upgrade cannot be left out of a run.
  static func unfinishedRun(_ survey: Survey) -> [Failure] {
    let isUpgrading = survey.release.map { $0 != survey.cluster.kubernetes.version } ?? false
    guard isUpgrading || !survey.route.isEmpty || survey.etcd?.changes.isEmpty == false else {
      return []
    }
    return [
      Failure(
        .state,
        "\(survey.cluster.name) needs more than certificates: an upgrade or a change of etcd is due",
        remedy: "run `kubewright up`, which also renews them"
      )
    ]
  }
}
