// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

/// Makes services wait for the file systems of their data directories.
///
/// The units do not depend on the drop-ins, so running services get them without a restart.
///
/// `RequiresMountsFor` does not follow symlinks, and requires only mounts that fstab or a mount
/// unit defines. So the drop-ins name the real mount points, and only such mounts.
///
/// Source: systemd issues 8907 and 5249.
enum DataMounts: Component {
  static func resources(_ context: HostContext) -> [StagedResource] {
    guard let disks = context.facts.disks else { return [] }
    let directories = DataDirectory.all(of: context.host, in: context.cluster, facts: context.facts)
    let defined: [String] = disks.mounts.map(\.point).filter { disks.listed.contains($0) }
    var resources: [Resource] = []
    for unit in directories.compactMap(\.unit).distinct {
      let points: [String] = defined.filter { point in
        directories.contains { $0.unit == unit && disks.point(point, holds: $0.path) }
      }
      guard !points.isEmpty else { continue }
      let file = File(
        path: "\(UnitFile.directory)/\(unit).d/60-kubewright-mounts.conf",
        text: """
          # Written by kubewright.
          [Unit]
          RequiresMountsFor=\(points.joined(separator: " "))

          """,
        mode: 0o600,
        reason: "The service does not start without the file system that has its data."
      )
      resources.append(.file(file))
    }
    if disks.isAccepted {
      let acceptance = AbsentFile(
        path: DataDisks.acceptance,
        ours: "the host continues with the disks that it has now",
        reason: "The file confirms one change of disks, and must not hide a later loss."
      )
      resources.append(.absence(acceptance))
    }
    return resources.staged(.prepare)
  }
}
