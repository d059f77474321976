// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
package import Spec
import Values

/// The automatic snapshots of each etcd member, and the tools that restore them.
package enum EtcdSnapshots: Component {
  package static let directory = HostSnapshot.directory
  /// The script that takes a snapshot.
  package static let script = "/usr/local/libexec/kubewright-etcd-snapshot"
  /// Runs `script` at intervals.
  package static let service = "kubewright-etcd-snapshot.service"
  /// Runs `etcd.snapshots.copy` of the spec.
  package static let copyScript = "/etc/etcd/copy-snapshot"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    // Snapshots start once a source provides etcdctl, and stop only when the host loses the etcd
    // role.
    let hasBegun: Bool = context.installed.contains(ProtectedData.snapshots.resource.id)
    guard context.isEtcd, hasBegun || context.binaries["etcdctl"] != nil else { return [] }
    let binaries = try tools(of: context.cluster).filter { context.binaries[$0] != nil }.map {
      try context.binary($0, reason: "Saves and restores snapshots of etcd.")
    }
    var spec = context.cluster.etcd.snapshots
    if context.isEOS { spec.keep = min(spec.keep, SwitchLimits.snapshots) }
    return
      (binaries + SnapshotCopy.resources(spec) + [
        ProtectedData.snapshots.resource,
        .file(
          File(
            path: script,
            text: String(decoding: PackageResources.etcd_snapshot_sh, as: UTF8.self),
            mode: 0o755,
            reason: "Makes a snapshot of etcd and checks it."
          )
        ),
      ] + (spec.keep > 0 ? schedule(spec).resources : [])).staged(.prepare)
  }

  /// Returns the script that saves an adopted cluster's data from its member on `host`.
  ///
  /// With `isResumed`, the snapshot taken when the interrupted takeover began is kept.
  package static func script(beforeTakeoverOf host: HostSpec, isResumed: Bool) -> String {
    Shell.library(PackageResources.adoption_snapshot_sh)
      + "\nsave_adopted \(Shell.quote(host.nodeIP.host)) \(isResumed ? "resumed" : "new") </dev/null\n"
  }

  /// The snapshot tools that come with the cluster's etcd version.
  package static func tools(of cluster: ClusterSpec) -> [String] {
    let restores = restoringTool(of: cluster)
    return restores == "etcdctl" ? [restores] : ["etcdctl", restores]
  }

  /// The tool that restores a snapshot into a data directory.
  package static func restoringTool(of cluster: ClusterSpec) -> String {
    Catalog.standard.etcdctlRestores(at: Etcd.version(for: cluster)) ? "etcdctl" : "etcdutl"
  }

  /// The command that takes a snapshot now, and copies it as configured in the spec.
  private static func command(_ spec: SnapshotSpec) -> [String] {
    [script, String(max(1, spec.keep))] + (spec.copy == nil ? [] : [copyScript])
  }

  private static func schedule(_ spec: SnapshotSpec) -> TimerUnit {
    TimerUnit(
      service: UnitFile(
        name: service,
        description: "A snapshot of etcd",
        after: ["etcd.service"],
        command: command(spec),
        // A copy that hangs must not keep the next snapshot from being made.
        service: [
          ("Type", "oneshot"), ("TimeoutStartSec", "\(spec.hours)h"), ("Nice", "10"),
          ("IOSchedulingClass", "idle"),
        ]
      ),
      description: "Snapshots of etcd",
      delay: "1h",
      interval: "\(spec.hours)h",
      reason: "Makes a snapshot every \(spec.hours) hours."
    )
  }
}
