// SPDX-License-Identifier: Apache-2.0

import Values

/// The period during which checks are retried after transient errors.
///
/// After a reboot, the API reports a node as Ready for 40 s after its last heartbeat, and systemd
/// reports a unit as active before it listens.
struct RetryWindow: Sendable {
  private let end: ContinuousClock.Instant
  private static let pause = Duration.milliseconds(250)

  /// The timeout starts now and is shared by all checks, so several dead hosts cause only one wait.
  init(timeout: Duration) {
    end = ContinuousClock.now + timeout
  }

  /// Runs `body` at least once, and retries it after transient errors until the timeout expires.
  ///
  /// Transient errors are unreachable servers, and a `CheckFailure` with `isTransient` set.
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
