// SPDX-License-Identifier: Apache-2.0

/// Linux mounts a file system read-only after errors of its disk.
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
          "look for errors of the disk with `dmesg`; repair the file system, and mount it for writing"
        ]
      )
    }
  }
}
