// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// The files that a member's host uses to copy its snapshots and the shared state off the host.
package enum SnapshotCopy {
  /// The data that was copied off a host.
  package enum Content: String, Sendable {
    case nothing
    case data
    case dataAndKeys = "data+keys"
  }

  /// Holds `etcd.snapshots.copy` of the spec.
  static let command: String = "/etc/etcd/copy-command"

  /// Returns a script that copies a new snapshot and prints its `Content`.
  ///
  /// It does nothing if the host's copy command has already succeeded once.
  package static func probe(seconds: Int64) -> String {
    "if [ -x \(command) ]; then \(EtcdSnapshots.copyScript) --try \(seconds)\n"
      + "else echo \(Content.nothing.rawValue); fi\n"
  }

  static func script(copiesState: Bool) -> String {
    "#!/bin/sh\ncopies_state=\(copiesState)\n" + Shell.library(PackageResources.etcd_copy_sh) + "\n"
  }

  static func resources(_ spec: SnapshotSpec) -> [Resource] {
    guard let copy = spec.copy else { return [] }
    return [
      .file(
        File(
          path: command,
          text: "#!/bin/sh\n\(copy)\n",
          mode: 0o700,
          reason: "Copies a file to another place (etcd.snapshots.copy); `up` tries it once."
        )
      ),
      .file(
        File(
          path: EtcdSnapshots.copyScript,
          text: script(copiesState: spec.copiesState),
          mode: 0o700,
          reason: "Runs etcd.snapshots.copy, and records what has left the host."
        )
      ),
    ]
  }
}
