// SPDX-License-Identifier: Apache-2.0

import Values

/// A write to a data directory is slow, or does not end.
enum DiskStalled: HostRule {
  static let name: String = "disk-stalled"

  /// A disk that transfers this much is only busy: even a hard disk with random writes reaches it.
  private static let busyKiBPerSecond: Int = 256

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard !sample.hangs else { return [silence(of: sample.probes.hung.sorted(), on: host)] }
    let stalls: [HostProbes.Stall] = sample.probes.stalls.sorted { $0.directory < $1.directory }
    let podsWait: Bool = evidence.hasWaitingPods(on: host)
    let broken: HostProbes.Stall? = stalls.first { stall in
      guard let rate = stall.kibPerSecond else { return !stall.hasEnded && podsWait }
      return rate < busyKiBPerSecond && (!stall.hasEnded || podsWait)
    }
    guard let stall = broken ?? stalls.first(where: { !$0.hasEnded }) else { return [] }
    let hangs: Bool = broken != nil && !stall.hasEnded
    let thaw: String =
      "if a backup has frozen the file system, run `fsfreeze -u \(Shell.quote(stall.mountPoint))` "
      + "on the host"
    return [
      Finding(
        broken == nil ? .advice : .broken,
        .machine(host.name, what: name),
        "the file system of \(stall.mountPoint) " + (hangs ? "hangs, or is very slow" : "is slow"),
        evidence: ["a small write takes seconds in \(stalls.map(\.directory).brief)"]
          + (stall.kibPerSecond.map { ["its disk transfers \($0) KiB/s"] } ?? []),
        explains: hangs ? [.host(host.name)] : [],
        remedies: [
          host.changes.throttleRemedy, hangs ? thaw : nil,
          broken == nil
            ? "if this lasts, move other work off that disk"
            : "repair the disk or its link, or lift the limit that its provider has set",
        ]
      )
    ]
  }

  /// `kubewright reboot` would hang too, because it reads the host first.
  private static func silence(of directories: [String], on host: HostEvidence) -> Finding {
    Finding(
      .broken,
      .machine(host.name, what: name),
      "the file system of \(directories.brief) hangs",
      evidence: ["it does not even report its size"],
      explains: [.host(host.name)],
      remedies: [
        "start the server of that file system, or repair the network to it",
        "reboot the host from its console",
      ]
    )
  }
}

extension Evidence {
  /// Whether the host's node has pods whose grace period is over.
  func hasLatePods(on host: HostEvidence) -> Bool {
    api.value?.nodesWithLatePods.contains(host.nodeName) == true
  }

  /// Whether the host's node has pods that it does not start, or does not end.
  func hasWaitingPods(on host: HostEvidence) -> Bool {
    guard let node = host.node else { return false }
    return !node.waitingPods.isEmpty || node.stuckPods.contains(where: \.lacksSandbox)
      || hasLatePods(on: host)
  }
}
