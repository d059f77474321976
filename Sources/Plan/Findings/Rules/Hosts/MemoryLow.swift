// SPDX-License-Identifier: Apache-2.0

/// A host has so little memory that the kernel is about to kill processes.
enum MemoryLow: HostRule {
  static let name = "memory-low"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard let free = sample.freeMemoryMiB, free < 100 else { return [] }
    return [
      Finding(
        .broken,
        .pressure(host.name, condition: "MemoryPressure"),
        "has only \(free) MiB of free memory",
        remedies: [NodePressure.memoryRemedy]
      )
    ]
  }
}
