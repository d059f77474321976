// SPDX-License-Identifier: Apache-2.0

package import Catalog
package import Findings
package import Operations
package import Values

/// The state of a cluster in the Prometheus text format.
///
/// Samples have no timestamps, which the node exporter's textfile collector rejects. A value that is
/// not known has no sample.
package struct ClusterMetrics {
  private let cluster: String
  package private(set) var text = ""

  private typealias Sample = (labels: [String: String], value: Int64)

  package init(cluster: String, time: Timestamp) {
    self.cluster = cluster
    add("status_timestamp_seconds", "When these metrics were collected.", [([:], time.seconds)])
  }

  /// `snapshotHours` is nil if the members take no scheduled snapshots.
  package mutating func add(_ hosts: [HostStatus], snapshotHours: Int?) {
    func each(_ value: (HostStatus) -> Int64?) -> [Sample] {
      hosts.filter { !$0.isGone }.compactMap { host in value(host).map { (["host": host.name], $0) }
      }
    }
    add("host_reachable", "Whether the host answers.", each { $0.fault == nil ? 1 : 0 })
    add("host_healthy", "Whether the host's services and node work.", each { $0.isHealthy ? 1 : 0 })
    add(
      "host_reboot_required",
      "Whether installed updates require a reboot.",
      each { $0.fault != nil ? nil : $0.rebootReasons == nil ? 0 : 1 }
    )
    add(
      "etcd_snapshot_timestamp_seconds",
      "Time of the host's newest etcd snapshot; 0 if it has none.",
      each(\.snapshotTime)
    )
    guard hosts.contains(where: { $0.snapshotTime != nil }) else { return }
    add(
      "etcd_snapshot_interval_seconds",
      "The time between two snapshots.",
      snapshotHours.map { [([:], Int64($0) * 3600)] } ?? []
    )
  }

  package mutating func add(safety: RecoveryReadiness) {
    func known(_ value: Int64?) -> [Sample] { value.map { [([:], $0)] } ?? [] }
    add(
      "etcd_copy_timestamp_seconds",
      "Time of the last off-host copy of an etcd snapshot; 0 if there is none.",
      known(safety.offHosts.seconds)
    )
    add(
      "etcd_copy_has_keys",
      "Whether the last off-host copy includes the encrypted keys.",
      known(safety.copyHasKeys.map { $0 ? 1 : 0 })
    )
    add(
      "backup_timestamp_seconds",
      "When the last backup was made from this state directory.",
      known(safety.backup.seconds)
    )
    guard safety.keys != .notHere else { return }
    add(
      "keys_only_here",
      "Whether the state directory holds the only known copy of the current keys.",
      known(safety.keys == .onlyHere ? 1 : 0)
    )
  }

  package mutating func add(findings: [Finding]) {
    let labels = findings.map {
      ["rule": $0.rule, "severity": $0.severity.rawValue, "host": $0.host ?? ""]
    }
    add(
      "broken",
      "Whether any finding means that something is broken or unsafe.",
      [([:], findings.failsStatus ? 1 : 0)]
    )
    add(
      "findings",
      "How many findings a rule has.",
      labels.distinct.map { one in (one, Int64(labels.count { $0 == one })) }
    )
  }

  package mutating func add(_ certificates: [CertificateStatus]) {
    func each(_ value: (CertificateStatus) -> Int) -> [Sample] {
      certificates.map {
        let kind = $0.daysToRenewal == nil ? "authority" : "leaf"
        return (["certificate": $0.name, "kind": kind], Int64(value($0)))
      }
    }
    add(
      "certificate_remaining_seconds",
      "The time until the certificate expires, rounded down to whole days.",
      each { $0.daysLeft * 86_400 }
    )
    add(
      "certificate_due",
      "Whether the certificate is due for renewal.",
      each { $0.isDue && !$0.isSuperseded ? 1 : 0 }
    )
    add(
      "certificate_overdue",
      "Whether half of the certificate's renewal window has passed.",
      each { $0.isLate ? 1 : 0 }
    )
  }

  /// `changes` is nil if there is no plan.
  package mutating func add(changes: Int?) {
    add("plan_success", "Whether a plan could be made.", [([:], changes == nil ? 0 : 1)])
    add("drift_changes", "Changes in the plan.", changes.map { [([:], Int64($0))] } ?? [])
  }

  package mutating func add(_ release: ReleaseStatus) {
    let version = release.version.description
    add(
      "release_end_of_life_timestamp_seconds",
      "End-of-life time of the running Kubernetes minor version.",
      release.endOfLife.map { [(["version": version], $0.seconds)] } ?? []
    )
    add(
      "release_newer_patch_info",
      "A patch release that is newer than the running one.",
      release.newerPatch.map { [(["version": version, "newer": $0.description], 1)] } ?? []
    )
  }

  private mutating func add(_ name: String, _ help: String, _ samples: [Sample]) {
    guard !samples.isEmpty else { return }
    text += "# HELP kubewright_\(name) \(help)\n# TYPE kubewright_\(name) gauge\n"
    for (labels, value) in samples {
      let pairs = ([(key: "cluster", value: cluster)] + labels.sorted { $0.key < $1.key }).map {
        key,
        value in
        let escaped = value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
        return "\(key)=\"\(escaped.replacing("\n", with: "\\n"))\""
      }
      text += "kubewright_\(name){\(pairs.joined(separator: ","))} \(value)\n"
    }
  }
}
