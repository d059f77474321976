// SPDX-License-Identifier: Apache-2.0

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
      Finding(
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
}
