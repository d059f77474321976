// SPDX-License-Identifier: Apache-2.0

package import Values

/// An etcd snapshot on a host.
package struct HostSnapshot: Sendable, Equatable, Codable {
  /// Where members keep their snapshots.
  package static let directory = "/var/lib/etcd-snapshots"

  package var path: String
  /// The snapshot's age at the time of the probe, by the host's clock.
  package var ageSeconds: Int

  package init(path: String, ageSeconds: Int) {
    self.path = path
    self.ageSeconds = ageSeconds
  }

  /// Reads the age and the path in a line of the probe.
  init?(_ words: [String]) {
    guard words.count == 2, let age = Int(words[0]), words[1].hasPrefix("\(Self.directory)/") else {
      return nil
    }
    self.init(path: words[1], ageSeconds: max(0, age))
  }

  /// Returns instructions for restoring the newest snapshot on these hosts; nil if they have none.
  package static func advice(_ facts: [String: HostFacts]) -> String? {
    advice(among: facts.compactMapValues(\.newestSnapshot))
  }

  package static func advice(among snapshots: [String: Self]) -> String? {
    let newest = snapshots.min {
      ($0.value.ageSeconds, $0.key) < ($1.value.ageSeconds, $1.key)
    }
    return newest.map { host, snapshot in
      "restore the newest snapshot, which is \(age(snapshot.ageSeconds)) old: "
        + "`kubewright restore --from \(host) --snapshot \(Shell.quote(snapshot.path))`"
    }
  }

  /// Returns the path of the snapshot that is saved before an upgrade to `release`.
  package static func path(before release: KubernetesVersion) -> String {
    "\(directory)/before-\(release).db"
  }

  /// Returns the command that restores the data from before the first upgrade beyond `minor`.
  package static func wayBack(to minor: Minor, _ facts: [String: HostFacts]) -> String? {
    let all: [(release: KubernetesVersion, host: String)] = facts.flatMap { host, found in
      // Snapshots with another major version come from etcd-only upgrades.
      (found.upgradeSnapshots ?? []).filter { $0.minor > minor && $0.minor.major == minor.major }
        .map { ($0, host) }
    }
    return all.min { $0 < $1 }.map {
      "`kubewright restore --from \($0.host) --snapshot \(path(before: $0.release))`"
    }
  }

  /// Returns a human-readable age: `3 hours`.
  package static func age(_ ageSeconds: Int) -> String {
    switch ageSeconds {
    case ..<120: "\(ageSeconds) s"
    case ..<7200: "\(ageSeconds / 60) minutes"
    case ..<172_800: "\(ageSeconds / 3600) hours"
    default: "\(ageSeconds / 86400) days"
    }
  }
}
