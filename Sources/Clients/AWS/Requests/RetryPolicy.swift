// SPDX-License-Identifier: Apache-2.0

/// How often a request is retried, and how long to wait in between.
///
/// Waits have full jitter: each is a random part of a limit that doubles. Nodes that start together
/// do not retry together.
package struct RetryPolicy: Sendable, Equatable {
  /// The maximum number of attempts, including the first.
  package var attempts = 20
  /// The maximum of the first wait; it doubles for each later one.
  package var base = Duration.milliseconds(500)
  /// The maximum of any wait.
  package var cap = Duration.seconds(10)
  /// The time after the first attempt by which all waits must end.
  package var totalTimeout = Duration.seconds(120)
  /// The time limit of one attempt.
  package var timeout = Duration.seconds(20)

  /// Attempts for a name that DNS does not know; a new name may not have reached all servers yet.
  static let lookups = 3

  /// Returns the maximum wait after this attempt, counted from 1.
  package func bound(after attempt: Int) -> Duration {
    min(cap, base * (1 << min(attempt - 1, 20)))
  }

  /// Returns the wait after this attempt, counted from 1, or nil to give up.
  ///
  /// `asked` is the server's Retry-After, which is honored up to `cap`.
  func wait(
    after attempt: Int,
    since start: Duration,
    asked: Duration?,
    timing: Timing
  ) -> Duration? {
    guard attempt < attempts else { return nil }
    let random = Duration.seconds(timing.random(bound(after: attempt) / .seconds(1)))
    let wait = max(random, min(cap, asked ?? .zero))
    return timing.elapsed() - start + wait > totalTimeout ? nil : wait
  }
}
