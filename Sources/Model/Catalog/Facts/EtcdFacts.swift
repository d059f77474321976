// SPDX-License-Identifier: Apache-2.0

package import Values

/// The flags, features and upgrade steps of etcd releases.
extension Catalog {
  /// Whether etcd has `--flag` at `version`; `flag` is written without dashes.
  package func etcdHas(flag: String, at version: KubernetesVersion) -> Bool {
    flag == "cipher-suites"
      ? version >= KubernetesVersion(3, 3, 7) : AvailabilityTable.etcd.has(flag, at: version.minor)
  }

  /// Returns the environment variable that stops members from checking a peer's address against its
  /// certificate.
  ///
  /// etcd ignores unknown variables, but rejects unknown flags. Source: CHANGELOG-3.2.md to
  /// CHANGELOG-3.6.md of etcd, and upgrade_3_7.md.
  package func etcdPeerAddressSetting(at version: KubernetesVersion) -> String {
    let name = "PEER_SKIP_CLIENT_SAN_VERIFICATION"
    return version < KubernetesVersion(3, 6, 0) ? "ETCD_EXPERIMENTAL_\(name)" : "ETCD_\(name)"
  }

  /// Whether members can be added as learners.
  ///
  /// Source: CHANGELOG-3.4.md of etcd.
  package func etcdHasLearners(at version: KubernetesVersion) -> Bool {
    version >= KubernetesVersion(3, 4, 0)
  }

  /// Whether etcdctl restores snapshots; later releases use etcdutl.
  ///
  /// Source: CHANGELOG-3.6.md of etcd.
  package func etcdctlRestores(at version: KubernetesVersion) -> Bool {
    version < KubernetesVersion(3, 6, 0)
  }

  /// Returns the value of ETCD_UNSUPPORTED_ARCH that etcd needs to start; nil if it needs none.
  ///
  /// Source: etcdmain/etcd.go of etcd v3.2.24, v3.4.13, v3.5.0, v3.6.0.
  package func etcdUnsupportedArchitecture(
    _ architecture: Architecture,
    at version: KubernetesVersion
  ) -> String? {
    switch architecture {
    case .amd64: nil
    case .arm64: version < KubernetesVersion(3, 5, 0) ? architecture.rawValue : nil
    case .x86, .arm: architecture.rawValue
    }
  }

  /// Returns the minor whose members must save a checkpoint of their log before they run `wanted`.
  ///
  /// On startup, a member replays its log from the last checkpoint. etcd 3.5 writes v2 API requests
  /// to the log, 3.6 keeps them, and 3.7 panics on them. Source: publish in etcdserver/server.go of
  /// etcd v3.5.33; Apply in etcdserver/apply/apply.go of v3.7.1.
  package func etcdMinorToCheckpoint(before wanted: KubernetesVersion) -> Minor? {
    wanted.minor == Minor(3, 7) ? Minor(3, 6) : nil
  }

  /// Returns the release that members must run between `running` and `wanted`; nil if they can
  /// upgrade directly.
  ///
  /// etcd is upgraded one minor at a time, through the releases that clusters get by default.
  package func etcdStop(
    from running: KubernetesVersion,
    to wanted: KubernetesVersion
  ) -> KubernetesVersion? {
    guard running.minor < wanted.minor else { return nil }
    let oldest =
      Self.etcdStops[wanted.minor]
      ?? KubernetesVersion(wanted.minor.major, wanted.minor.minor - 1, 0)
    guard running < oldest else { return nil }
    let usual = minors.map { release(.etcdVersion, at: $0) }.last { $0.minor == oldest.minor }
    let stop = max(oldest, usual ?? oldest)
    return etcdStop(from: running, to: stop) ?? stop
  }

  /// Minors that need a late patch release of the previous minor.
  private static let etcdStops = [
    // etcd.io/docs/v3.6/upgrades/upgrade_3_6
    Minor(3, 6): KubernetesVersion(3, 5, 32),
    // etcd.io/docs/v3.7/upgrades/upgrade_3_7
    Minor(3, 7): KubernetesVersion(3, 6, 11),
  ]
}
