// SPDX-License-Identifier: Apache-2.0

/// How many times a request is retried, and the backoff between attempts.
///
/// Backoff is exponential with full jitter, so nodes that start together do not retry together.
package struct RetryPolicy: Sendable, Equatable {
  /// The maximum number of attempts, including the first.
  package var attempts = 20
  /// The cap on the first backoff; it doubles with each retry.
  package var base = Duration.milliseconds(500)
  /// The cap on any backoff.
  package var cap = Duration.seconds(10)
  /// The deadline for all backoffs, measured from the first attempt.
  package var totalTimeout = Duration.seconds(120)
  /// The timeout of one attempt.
  package var timeout = Duration.seconds(20)

  /// The number of attempts for a name that does not resolve; a new DNS record may still be
  /// propagating.
  static let lookups = 3

  /// Returns the maximum backoff after this attempt, counted from 1.
  package func bound(after attempt: Int) -> Duration {
    min(cap, base * (1 << min(attempt - 1, 20)))
  }

  /// Returns the backoff after this attempt, counted from 1, or nil to give up.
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
