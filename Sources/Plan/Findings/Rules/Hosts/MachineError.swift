// SPDX-License-Identifier: Apache-2.0

import Values

/// A write, a step of a run, a pod or a service fails with a `SystemError`, which names the finding.
enum MachineError: HostRule {
  static let name: String = "disk-failing"
  static let names: Set<String> = Set(SystemError.all.map(\.rule))

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    (ofWrites(on: host, sample) ?? ofReports(on: host, sample)).map { [$0] } ?? []
  }

  private static func ofWrites(on host: HostEvidence, _ sample: HostSample) -> Finding? {
    let all: [HostProbes.Write] = sample.probes.writes.sorted { $0.directory < $1.directory }
    guard let error = all.lazy.compactMap({ SystemError(in: $0.error) }).first else { return nil }
    let writes: [HostProbes.Write] = all.filter { SystemError(in: $0.error)?.what == error.what }
    let mounts: [String] = writes.map(\.mountPoint).distinct.sorted()
    let remount: String = mounts.map { "mount -o remount,rw \(Shell.quote($0))" }
      .joined(separator: "; ")
    // After an error, a current ext4 refuses writes although its mount is not read-only.
    let isMountedReadOnly: Bool =
      error.rule == SystemError.readOnlyRule && sample.disks.contains { !$0.isWritable }
    return finding(
      error,
      on: host,
      at: mounts,
      evidence: writes.map { "cannot write to \($0.directory): \($0.error)" },
      explains: [.host(host.name)],
      first: isMountedReadOnly
        ? "if the kernel has logged no disk error, remount it read-write: on the host, run "
          + "`\(remount)`" : nil
    )
  }

  /// A report may be about something else, so this finding hides no other.
  private static func ofReports(on host: HostEvidence, _ sample: HostSample) -> Finding? {
    for line in host.reportedErrors {
      guard let error = SystemError(in: line), !isAboutOnePod(line) else { continue }
      let isOver: Bool =
        error.failsEveryWrite && sample.probes.writable.contains { line.contains("\($0)/") }
      if !isOver { return finding(error, on: host, at: [], evidence: [line]) }
    }
    return nil
  }

  /// A pod can ask for a read-only root, a path on a read-only host, or too little space or memory.
  private static func isAboutOnePod(_ line: String) -> Bool {
    [
      "/volumes/", "/volume-subpaths/", "/rootfs/", "MountVolume", "failed to generate spec",
      "StartContainer", "ExecSync",
    ].contains { line.contains($0) }
  }

  private static func finding(
    _ error: SystemError,
    on host: HostEvidence,
    at mounts: [String],
    evidence: [String],
    explains: [Subsystem] = [],
    first: String? = nil
  ) -> Finding {
    var finding: Finding = Finding(
      .broken,
      .machine(host.name, what: error.rule),
      error.what + (mounts.isEmpty ? "" : ": \(mounts.brief)"),
      evidence: evidence,
      explains: explains,
      remedies: [first] + error.remedies(host.name, mounts)
    )
    finding.rule = error.rule
    finding.cause = .host(host.name)
    return finding
  }
}

extension HostEvidence {
  /// The lines with which steps, the node, plain pods and the services of other findings fail.
  fileprivate var reportedErrors: [String] {
    let pods: [StuckPod] = (node?.stuckPods ?? []).filter { $0.lacksSandbox && $0.isPlain }
    let texts: [String] =
      failedSteps + logs.sorted { $0.key < $1.key }.flatMap { UnitLog.essence(of: $0.value) }
      + pods.map(\.message) + (node?.isReady == false ? [node?.reason ?? ""] : [])
    return texts.flatMap { $0.split(separator: "\n") }.map(String.init)
  }
}
