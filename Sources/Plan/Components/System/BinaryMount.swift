// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources

/// A writable /usr/local on hosts whose /usr is read-only, such as those with Flatcar.
///
/// Binaries have the same paths there as on all other hosts, and updates of the system leave them
/// alone.
enum BinaryMount {
  /// The directory that is mounted at /usr/local.
  private static let directory = Probe.mountedBinaries
  private static let unit = "usr-local.mount"

  /// Returns the directory and its mount unit.
  ///
  /// The unit starts after systemd-sysext, which before systemd 257 hides earlier mounts below
  /// /usr.
  static func resources(_ context: HostContext) -> [Resource] {
    let reason = "/usr is read-only here, and programs need a place that updates leave alone."
    guard context.facts.mountsBinaries else { return [] }
    let mount = Resource.file(
      File(
        path: "\(UnitFile.directory)/\(unit)",
        text: """
          # Written by kubewright.
          [Unit]
          Description=Programs of Kubernetes
          DefaultDependencies=no
          After=systemd-sysext.service
          Before=sysinit.target umount.target
          Conflicts=umount.target

          [Mount]
          What=\(directory)
          Where=/usr/local
          Type=none
          Options=bind

          [Install]
          WantedBy=sysinit.target

          """,
        reason: reason
      )
    )
    return [
      .directory(Directory(path: directory, ownsContents: true, reason: reason)), mount,
      .unit(Unit(name: unit, dependsOn: [mount].dependencies, reason: reason)),
    ]
  }
}
