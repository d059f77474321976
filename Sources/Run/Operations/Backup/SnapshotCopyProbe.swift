// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import Planner
import Spec
import Transport
import Values
import Verify

/// Tests `etcd.snapshots.copy` on the etcd hosts where it has not succeeded yet.
///
/// The hosts remember a success, so the next `up` of any operator repeats a failed test.
struct SnapshotCopyProbe: Sendable {
  let session: ClusterSession
  let timeout: Duration

  /// Returns a check for each host that has tried the command.
  func run(_ observedState: ObservedState) async throws -> [Check] {
    let tries: Bool =
      try session.cluster.etcd.snapshots.copy != nil && session.state.read().triesCopy == true
    guard tries || session.cluster.offsite != nil else { return [] }
    let hosts: [String] = session.cluster.hosts(with: .etcd).map(\.name)
      .filter { observedState.skipped[$0] == nil }
    try await session.state.confirmLock()
    try await shareState(with: hosts, observedState)
    guard tries else { return [] }
    let fleet: Fleet = session.stateReader.guardedFleet()
    var checks: [Check] = []
    // One at a time, because all of them may write to the same place.
    for member in hosts.compactMap({ fleet[$0] }) {
      if let check = try await check(member) { checks.append(check) }
    }
    if let warning = try session.keylessCopies() { await session.events(.note(warning)) }
    return checks
  }

  /// Uploads the shared state, so that hosts can copy it with their snapshots.
  ///
  /// The upload is forced even without changes if an etcd host has missed the last version.
  private func shareState(with hosts: [String], _ observedState: ObservedState) async throws {
    guard session.cluster.copiesState else { return }
    guard var record = try session.state.shared() else {
      // Discard the shared state on hosts that were down when `state recover` ended the sharing.
      // They would keep copying that obsolete state.
      let late: [String] = hosts.filter {
        observedState.facts[$0]?.sharedState ?? .max < observedState.sharedVersion
      }
      return try await SharedState(session).abandon(on: late, observedState)
    }
    let versions: [Int] = hosts.map { observedState.facts[$0]?.sharedState ?? 0 }
    if versions.contains(where: { $0 < observedState.sharedVersion }) {
      record.digest = Digest(of: "")
      try session.state.record(shared: record)
    }
    try await session.state.share()
  }

  private func check(_ member: Fleet.Member) async throws -> Check? {
    let host: String = member.spec.name
    let output: String
    do { output = try await attempt(on: member) } catch let failure as Failure {
      await session.events(.note("error: \(failure)"))
      return Check(area: "copy", subject: host, passed: false, detail: failure.what)
    }
    let word = String(output.prefix { !$0.isNewline })
    guard let content = SnapshotCopy.Content(rawValue: word) else { return nil }
    guard content != .nothing else {
      let why: String = "it is a switch, or no source has etcdctl"
      await session.events(.note("warning: \(host) makes and copies no snapshots: \(why)"))
      return nil
    }
    if !session.cluster.etcd.snapshots.copiesState {
      let advice: String = "see docs/snapshot-copies.md"
      await session.events(.note("\(host) copies snapshots without their keys; \(advice)"))
    }
    return Check(area: "copy", subject: host, passed: true, detail: "copied \(word)")
  }

  private func attempt(on member: Fleet.Member) async throws -> String {
    let result: ScriptResult = try await member.transport.run(
      script: SnapshotCopy.probe(seconds: max(1, timeout.components.seconds)),
      // Allow extra time for taking the snapshot, which precedes the copy and has its own limit.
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
      remedy: "correct the command, its binaries or its credentials, and run `kubewright up` again"
    )
  }
}

extension ClusterSession {
  /// Returns a warning if the spec wants copies of a state that is not shared.
  package func keylessCopies() throws -> String? {
    guard cluster.copiesState, try state.shared() == nil else { return nil }
    return "warning: the copies of snapshots lack their keys until you run `kubewright state share`"
  }
}
