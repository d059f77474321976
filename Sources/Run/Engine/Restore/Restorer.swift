// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Spec
import Transport
package import Values

/// Runs the steps of a restore.
struct Restorer: Sendable {
  let observedState: ObservedState
  let stateReader: StateReader

  /// A script may copy and defragment several GiB on a slow disk.
  private static let deadline: Duration = .seconds(3600)

  func run(_ step: RestoreStep, on hosts: [String]) async throws {
    switch step {
    case .announce(let phase): await stateReader.events(.phase(phase))
    case .run(let work, let scripts, let arguments):
      try await run(work.rawValue, on: hosts) { scripts.script(work, arguments[$0] ?? []) }
    case .record(let restore, let etcd):
      let state: StateDirectory = stateReader.state
      // Forget the hosts that are not in the spec. The restored data still names them, but they may
      // be running the original cluster.
      if restore?.phase == .serving {
        try state.forgetHosts(state.previousHosts(of: observedState.cluster).map(\.name))
        try state.recordHosts(of: observedState, at: .restored)
      }
      try state.update { $0.set(restore: restore, etcd: etcd) }
      try await state.share()
    }
  }

  func end(on hosts: [String]) async throws {
    try await run("end", on: hosts) { _ in EtcdRestore.end }
  }

  /// Runs a script on `hosts`; a failure is fatal on a server, and a warning on a worker.
  ///
  /// A broken worker must not keep the cluster stopped. The next plan skips it.
  private func run(
    _ name: String,
    on hosts: [String],
    _ script: @escaping @Sendable (String) -> String
  ) async throws {
    let outcomes: Fleet.Outcomes<Void> = try await stateReader.fleet.each(of: hosts) { member in
      let result: ScriptResult = try await result(of: script(member.spec.name), on: member)
      guard result.exitCode != 0 else { return }
      throw Failure(.step, "the restore's step '\(name)' failed", why: result.standardError)
    }
    let failures: [String: Failure] = outcomes.failures()
    for failure in hosts.filter({ !observedState.hasServer($0) }).compactMap({ failures[$0] }) {
      await stateReader.events(.note("warning: \(failure)"))
    }
    let fatal: [Failure] = hosts.filter(observedState.hasServer).compactMap { failures[$0] }
    guard fatal.isEmpty else { throw Failures(fatal) }
  }

  func result(of script: String, on member: Fleet.Member) async throws -> ScriptResult {
    let result: ScriptResult = try await member.transport.runLocked(
      observedState.hostGuard(for: member.spec.name).locked(script),
      deadline: Self.deadline,
      events: stateReader.events
    ) { _ in }
    try result.requireExpectedMachine(member.spec.name)
    return result
  }
}

extension Failures {
  /// The failures that an error contains; empty for other error types.
  package init(in error: any Error) {
    self = error as? Failures ?? Failures([error as? Failure].compactMap(\.self))
  }

  var areDownloads: Bool { !failures.isEmpty && failures.allSatisfy { $0.kind == .artifact } }
}
