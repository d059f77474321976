// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
package import Transport
import Values

extension Transport {
  /// How long to wait for the script of another run to release the host's lock.
  ///
  /// A script that lost its SSH connection exits only at its next output, which may follow a long
  /// step.
  private var lockLimit: Duration { minimumTimeout.limit(.seconds(120)) }

  /// Runs a script that changes the host, after the scripts of other runs have exited.
  /// - Throws: `Failure` (`locked`) if another run takes too long; the errors of `Transport.run`.
  package func runLocked(
    _ script: String,
    deadline: Duration,
    events: @escaping EventSink,
    onLine: @Sendable (String) async -> Void
  ) async throws -> ScriptResult {
    let poll = Poll(until: "another run on \(host) ends", timeout: lockLimit, events)
    while true {
      let result = try await run(script: script, deadline: deadline, onLine: onLine)
      guard result.exitCode == HostScript.busyExitCode else { return result }
      guard try await poll.again(result.standardError) else {
        throw Failure(
          .locked,
          host: host,
          "another run is changing this host",
          why: result.standardError,
          remedy: "wait until that run finishes, or stop that process on the host; then run the "
            + "command again (this run waited \(lockLimit.components.seconds) s; "
            + "\(MinimumTimeout.option(beyond: lockLimit)) waits longer)"
        )
      }
    }
  }
}
