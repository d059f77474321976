// SPDX-License-Identifier: Apache-2.0

/// Linux remounts a file system read-only after disk errors.
enum DiskReadOnly: HostRule {
  static let name = "disk-read-only"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    sample.disks.filter { !$0.isWritable }.map { disk in
      Finding(
        .broken,
        .machine(host.name, what: disk.path),
        "\(disk.path) is read-only",
        explains: [.host(host.name)],
        remedies: [
          "look for disk errors with `dmesg`; repair the file system, and remount it read-write"
        ]
      )
    }
  }
}
