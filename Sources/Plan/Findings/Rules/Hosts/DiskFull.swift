// SPDX-License-Identifier: Apache-2.0

import Values

/// A file system with data of the cluster runs out of space or inodes.
enum DiskFull: HostRule {
  static let name = "disk-full"

  static func remedy(below root: String, isInodes: Bool = false) -> String {
    let search: String =
      (isInodes
        ? "du -x --inodes -d 3 \(Shell.quote(root))"
        : "find \(Shell.quote(root)) -xdev -type f -size +1024k -exec du -m {} +")
      + " | sort -n | tail"
    return "enlarge it, or delete files that you do not need; begin with `\(search)`"
  }

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let pressure = Subsystem.pressure(host.name, condition: "DiskPressure")
    let evicts = host.node?.pressures["DiskPressure"] != nil
    let full: [Finding] = sample.disks.compactMap { disk in
      let free = min(disk.freePercent, disk.freeInodePercent)
      // Kubelets evict below 5 to 15 %, depending on their settings.
      guard free < (evicts ? 15 : 10) else { return nil }
      let isInodes = disk.freeInodePercent < disk.freePercent
      let isFull = isInodes ? disk.freeInodes < 16 : disk.freeMiB < 64 && free < 1
      return Finding(
        isFull || evicts ? .broken : .advice,
        .machine(host.name, what: disk.path),
        "the file system of \(disk.path) has used \(100 - free) % of its \(isInodes ? "inodes" : "space")",
        evidence: [isInodes ? "\(disk.freeInodes) inodes are free" : "\(disk.freeMiB) MiB are free"]
          + (evicts ? ["the node has DiskPressure, and evicts pods"] : []),
        explains: [pressure] + (isFull ? [.host(host.name)] : []),
        remedies: [
          remedy(below: sample.roots[disk.device] ?? disk.path, isInodes: isInodes)
            + (evicts ? "; then \(Remedies.up), because the kubelet may have deleted images" : "")
        ]
      )
    }
    guard full.isEmpty else { return full }
    return host.conflicts.filter { $0.kind == .space }.map {
      Finding($0.failure, about: .machine(host.name, what: "space"), .advice)
    }
  }
}
