// SPDX-License-Identifier: Apache-2.0

/// The status display for a condition that a run waits for.
///
/// Services answer with errors while they start, so the reason appears only when a wait gets long.
struct WaitStatus {
  private var what: String?
  private var began = ContinuousClock.now

  private static let usualLength = Duration.seconds(20)

  /// Returns the status for the latest reason why `what` is not true yet.
  mutating func status(_ what: String, reason: String, at now: ContinuousClock.Instant) -> String {
    if what != self.what {
      self.what = what
      began = now
    }
    let isLong = now - began >= Self.usualLength && !reason.isEmpty
    return "waiting until \(what)" + (isLong ? ": \(reason)" : "")
  }
}
