// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Spec
import Transport
import Values
import Verify

/// Tries `etcd.snapshots.copy` on the members' hosts where it has not worked yet.
///
/// The hosts remember a success, so the next `up` of any operator repeats a failed trial.
struct CopyTrial: Sendable {
  let session: ClusterSession
  let timeout: Duration

  /// Returns a check for each host that has tried the command.
  func run(without skipped: Set<String>) async throws -> [Check] {
    let spec: SnapshotSpec = session.cluster.etcd.snapshots
    guard spec.copy != nil else { return [] }
    try await session.state.confirmLock()
    try await session.state.share()
    let hosts: [String] = session.cluster.hosts(with: .etcd).map(\.name)
      .filter { !skipped.contains($0) }
    let outcomes = try await session.surveyor.guardedFleet().each(of: hosts) {
      try await attempt(on: $0)
    }
    var checks: [Check] = []
    var lacksKeys: Bool = false
    for host in hosts {
      switch outcomes[host] {
      case .success(let output):
        let word = String(output.prefix { !$0.isNewline })
        guard let content = SnapshotCopy.Content(rawValue: word) else { continue }
        lacksKeys = lacksKeys || content == .data
        checks.append(Check(area: "copy", subject: host, passed: true, detail: "copied \(word)"))
      case .failure(let failure):
        await session.events(.note("error: \(failure)"))
        checks.append(Check(area: "copy", subject: host, passed: false, detail: failure.what))
      case nil: continue
      }
    }
    if lacksKeys {
      let advice: String =
        spec.copiesState
        ? "run `kubewright state share`, then `kubewright up`"
        : "see etcd.snapshots.copyState in docs/backup-and-restore.md"
      await session.events(.note("warning: the copy lacks the keys for a restore: \(advice)"))
    }
    return checks
  }

  private func attempt(on member: Fleet.Member) async throws -> String {
    let result: ScriptResult = try await member.transport.run(
      script: SnapshotCopy.trial(seconds: max(1, timeout.components.seconds)),
      // The snapshot comes first, and has a limit of its own.
      deadline: timeout + .seconds(1260),
      onLine: { _ in }
    )
    guard result.exitCode != 0 else { return result.standardOutput }
    throw Failure(
      .step,
      host: member.spec.name,
      "etcd.snapshots.copy has not copied a snapshot",
      why: session.cluster.redacting(result.standardError).split(separator: "\n").suffix(6)
        .joined(separator: "\n"),
      remedy: "correct the command, its programs or its passwords, and run `kubewright up` again"
    )
  }
}
