// SPDX-License-Identifier: Apache-2.0

import Values

/// The time in which checks are repeated after transient errors.
///
/// After a reboot, the API reports a node as Ready for 40 s after its last heartbeat, and systemd
/// reports a unit as active before it listens.
struct RetryWindow: Sendable {
  private let end: ContinuousClock.Instant
  private static let pause = Duration.milliseconds(250)

  /// The time starts now for all checks together, so several dead hosts cost it only once.
  init(timeout: Duration) {
    end = ContinuousClock.now + timeout
  }

  /// Runs `body` at least once, and repeats it after transient errors until the time is over.
  ///
  /// Transient errors are unreachable servers, and `CheckFailure` if it says so.
  /// - Throws: the last attempt's error.
  func run<Value: Sendable>(_ body: () async throws -> Value) async throws -> Value {
    while true {
      do {
        return try await body()
      } catch let failure as CheckFailure where failure.isTransient && ContinuousClock.now < end {
        try await Task.sleep(for: Self.pause)
      } catch let failure as Failure
        where failure.kind == .unreachable && ContinuousClock.now < end
      {
        try await Task.sleep(for: Self.pause)
      }
    }
  }
}
