// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// Queues the sessions of a connection, because hardened hosts allow only one or two.
final class SessionQueue: Sendable {
  private let running = Atomic(0)

  /// How many times to try a refused session while no other session is running.
  ///
  /// A cancelled session may still occupy its slot on the host for up to a second.
  private static let attempts = 15

  /// Retries `session` while the host refuses it, for at most `limit`.
  func run(within limit: Duration, _ session: () async throws -> SessionOutcome) async throws
    -> SessionOutcome
  {
    let end = ContinuousClock.now + limit
    var left = Self.attempts
    while true {
      let outcome = try await counted(session)
      left = running.load(ordering: .relaxed) > 0 ? Self.attempts : left - 1
      guard outcome.isSessionRefused, left > 0, ContinuousClock.now < end else { return outcome }
      try await Task.sleep(for: .milliseconds(200))
    }
  }

  private func counted(_ session: () async throws -> SessionOutcome) async throws -> SessionOutcome
  {
    running.add(1, ordering: .relaxed)
    defer { running.subtract(1, ordering: .relaxed) }
    return try await session()
  }
}

extension SessionOutcome {
  /// Whether sshd had no free slot for the session, so that nothing ran.
  ///
  /// ssh has no exit code for that.
  var isSessionRefused: Bool {
    !isReady && ["open refused", "session request failed"].contains { allOutput.contains($0) }
  }
}
