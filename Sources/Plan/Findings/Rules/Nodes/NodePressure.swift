// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A kubelet evicts pods, and accepts no new pods.
package enum NodePressure: HostRule {
  static let name = "node-pressure"
  static let memoryRemedy =
    "give the host more memory, or limit the processes that `ps aux --sort=-rss | head` shows there"

  /// What a node is short of, and the remedy, keyed by the kubelet's conditions.
  package static let kinds: [String: (resource: String, remedy: String)] = [
    "MemoryPressure": ("memory", memoryRemedy),
    "DiskPressure": ("disk", "free space on the disks of the kubelet and the container runtime"),
    "PIDPressure": (
      "process ids",
      "stop the processes that `ps -eo nlwp,comm --sort=-nlwp | head` shows on the host"
    ),
  ]

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let node = host.node, node.isReady else { return [] }
    return node.pressures.sorted { $0.key < $1.key }.map { condition, message in
      if condition == "DiskPressure", let ended = ended(on: host, sample) { return ended }
      return Finding(
        .broken,
        .pressure(host.name, condition: condition),
        "its node has \(condition), and evicts pods",
        evidence: [message],
        remedies: [
          kinds[condition]?.remedy,
          "if you already did, wait: the kubelet keeps the condition for five minutes",
        ]
      )
    }
  }

  /// Returns nil unless all disks are above the kubelet's default thresholds again.
  private static func ended(on host: HostEvidence, _ sample: HostSample) -> Finding? {
    let settings: [String] =
      host.spec.kubelet.config.entries.map(\.key) + host.spec.kubelet.flags.keys
    guard let free = sample.disks.map({ min($0.freePercent, $0.freeInodePercent) }).min(),
      free > 15,
      !settings.contains(
        where: ["evictionHard", "evictionSoft", "eviction-hard", "eviction-soft"].contains
      )
    else { return nil }
    var finding = Finding(
      .broken,
      .pressure(host.name, condition: "DiskPressure"),
      "its node takes no pods yet, because a disk was full",
      evidence: ["its disks now have at least \(free) % free"],
      remedies: ["wait: the kubelet keeps the condition DiskPressure for five minutes"]
    )
    finding.hasEnded = true
    return finding
  }
}
