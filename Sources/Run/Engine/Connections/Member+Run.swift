// SPDX-License-Identifier: Apache-2.0

package import Resources
import Spec
import Transport
package import Values

extension Fleet.Member {
  /// The time limit of a script that copies or restores etcd's data.
  private static let deadline = Duration.seconds(900)

  /// Runs a script, and returns its output whatever its exit code.
  package func output(of script: String, within deadline: Duration = .seconds(30)) async throws
    -> String
  {
    try await transport.run(script: script, deadline: deadline, onLine: { _ in }).standardOutput
  }

  /// Runs a script that must succeed, and returns its output.
  ///
  /// `what` is the error text if the script fails: `cannot restore etcd`.
  /// - Throws: `Failure` (`step`) with the script's errors, and the errors of `Transport.run`.
  package func run(
    _ script: String,
    or what: String,
    remedy: Remedy,
    within deadline: Duration? = nil
  ) async throws -> String {
    let result = try await transport.run(
      script: script,
      deadline: deadline ?? Self.deadline,
      onLine: { _ in }
    )
    return try output(of: result, or: what, remedy: remedy)
  }

  /// Runs a script that must succeed, holding the host's lock, and only if the machine matches
  /// `expected`.
  package func run(
    _ script: String,
    under expected: HostGuard,
    or what: String,
    remedy: Remedy,
    events: @escaping EventSink
  ) async throws -> String {
    let result: ScriptResult = try await transport.runLocked(
      expected.locked(script),
      deadline: Self.deadline,
      events: events
    ) { _ in }
    try result.requireExpectedMachine(spec.name)
    return try output(of: result, or: what, remedy: remedy)
  }

  private func output(of result: ScriptResult, or what: String, remedy: Remedy) throws -> String {
    guard result.exitCode == 0 else {
      throw Failure(
        .step,
        host: spec.name,
        what,
        why: result.standardError.isEmpty ? result.standardOutput : result.standardError,
        remedy: remedy
      )
    }
    return result.standardOutput
  }
}
