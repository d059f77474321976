// SPDX-License-Identifier: Apache-2.0

package import PKI
import Resources
import Spec
package import Values

/// Validates the data of a restore before the user confirms.
package struct RestoreValidation: Sendable {
  private let source: RestoreSource
  private let data: RestoreDataReport
  private let keys: AvailableKeys
  private let cameWithKeys: Bool
  private let release: KubernetesVersion?
  private let installed: KubernetesVersion?
  private let present: Set<String>?
  package var volumes = VolumePlan()

  /// `recorded` is the release that used the data, if recorded; `installed` is the release of the
  /// hosts' API servers.
  ///
  /// `present` has the namespaces and volumes of the running cluster; nil if it does not answer.
  package init(
    of source: RestoreSource,
    data: RestoreDataReport,
    keys: AvailableKeys,
    cameWithKeys: Bool = false,
    recorded: KubernetesVersion?,
    installed: KubernetesVersion?,
    present: Set<String>?
  ) {
    self.source = source
    self.data = data
    self.keys = keys
    self.present = present
    self.installed = installed
    self.cameWithKeys = cameWithKeys
    release = [recorded, data.release, source.isMember ? installed : nil].compactMap(\.self).max()
  }

  /// - Throws: `Failure` or `Failures` if the spec's cluster would not work with the data.
  func check(for cluster: ClusterSpec) throws {
    if let fault = foreignData(for: cluster) { throw fault }
    let faults: [Failure] =
      [missingKeys, newerRelease(than: cluster.kubernetes.version)].compactMap(\.self)
      + RunningCluster(apiService: data.apiService).faults(of: cluster, holders: [])
    guard faults.isEmpty else { throw Failures(faults) }
    _ = try PodSubnets.allocate(for: cluster, recorded: data.podSubnets)
  }

  private func foreignData(for cluster: ClusterSpec) -> Failure? {
    // The credentials in a backup have already identified its cluster.
    if cameWithKeys { return nil }
    // A member is empty if the first `up` was interrupted.
    let isEmpty: Bool = data.objects == 0 && !source.isMember
    guard
      isEmpty || !data.authorities.isEmpty && data.authorities.isDisjoint(with: keys.authorities)
    else { return nil }
    return Failure(
      .preflight,
      "\(source.title) is from another cluster, not \(cluster.name)",
      why: isEmpty
        ? "it has no Kubernetes objects"
        : "none of its CAs has ever been in this state directory",
      remedy:
        "name a snapshot of this cluster, or use that cluster's state directory or .state file"
    )
  }

  private var missingKeys: Failure? {
    let missing: [String] = data.keys.subtracting(keys.active.union(keys.retired)).sorted()
    guard !missing.isEmpty else { return nil }
    return Failure(
      .state,
      "cannot decrypt the Secrets in \(source.title)",
      why: "this state directory lacks their key "
        + TerminalText.escape(missing.joined(separator: ", ")),
      remedy: Remedy(
        """
        choose other data; or copy pki/encryption/keyN.key from a backup of that time into the \
        state directory, as keyN.retired; or move the directory aside and run \(.restoreBackup)
        """
      )
    )
  }

  private func newerRelease(than wanted: KubernetesVersion) -> Failure? {
    guard let release, release.minor > wanted.minor else { return nil }
    return Failure(
      .preflight,
      "Kubernetes \(release) has written \(source.title), and the spec has \(wanted)",
      why: "an older minor cannot read the data that a newer minor wrote to etcd",
      remedy: Remedy("\(.setRelease(release.minor)), or choose data from before the upgrade")
    )
  }

  func lines(at now: Timestamp) -> [String] {
    let time: String? = data.written.map { "\($0), \(Self.age(now.seconds - $0.seconds)) ago" }
    let names: String = data.keys.sorted().joined(separator: ", ")
    let lines: [String] = [
      "from      \(source.title)",
      "written   \(time ?? "at an unknown time")",
      "release   \(release.map { "Kubernetes \($0)" } ?? "unknown, because it has no nodes")",
      "content   \(data.objects.counting("object")) in \((data.sizeKiB + 1023) / 1024) MiB",
      "Secrets   "
        + (names.isEmpty ? "the data has no encrypted Secrets" : "their keys are here: \(names)"),
    ]
    let kind: String = "persistentvolume/"
    let own: [String] = data.names.filter { $0.hasPrefix(kind) }.map {
      String($0.dropFirst(kind.count))
    }
    return (lines + volumes.sentences(among: own).map { "volumes   \($0)" }).map {
      TerminalText.escape($0)
    }
  }

  private static func age(_ seconds: Int64) -> String {
    let minutes = Int(max(0, seconds) / 60)
    if minutes < 120 { return minutes.counting("minute") }
    return minutes < 2880 ? (minutes / 60).counting("hour") : (minutes / 1440).counting("day")
  }

  func warnings(for cluster: ClusterSpec) -> [String] {
    var warnings: [String] = data.alarms.sorted().map {
      "the data had the alarm \($0), which the restore disarms"
        + ($0 == "CORRUPT" ? "; do not restore from the member that the alarm names" : "")
    }
    warnings += data.keys.intersection(keys.retired).sorted().map {
      "API servers get the retired key \($0) again, until you run `kubewright secrets rotate-key`"
    }
    if let release, cluster.kubernetes.version.minor.minor > release.minor.minor + 1 {
      warnings.append(
        "only `up` upgrades through the minors between the data and the spec: set "
          + "kubernetes.version to \(release) for the restore, and upgrade afterwards"
      )
    }
    if let installed, installed.minor > cluster.kubernetes.version.minor {
      warnings.append(
        """
        the cluster is downgraded from \(installed): the data must be older than the start of that \
        upgrade
        """
      )
    }
    return warnings.map { TerminalText.escape($0) }
  }

  var losses: [Loss] {
    let writes: String =
      source.isMember
      ? "those that this member has missed, if any" : "all that are newer than the data"
    let vanishing: [Loss] = (present ?? []).subtracting(data.names).sorted().map {
      Loss(.discarded, $0, detail: "the data does not have it")
    }
    return [Loss(.discarded, "writes to the API", detail: writes)] + vanishing
  }
}
