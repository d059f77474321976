// SPDX-License-Identifier: Apache-2.0

/// A monotonic clock.
package protocol TimeSource: Sendable {
  /// The time since an arbitrary fixed point.
  var now: Duration { get }
  /// The simulated date; nil to use the system date.
  var date: Timestamp? { get }

  /// - Throws: only cancellation.
  func sleep(for duration: Duration) async throws
}

extension TimeSource {
  package var date: Timestamp? { nil }
}

/// The clock for all waits in a run.
///
/// Simulations and tests inject a different clock with `Time.$source.withValue`.
package enum Time {
  @TaskLocal package static var source: any TimeSource = SystemTime()

  package static var now: Duration { source.now }

  package static func sleep(for duration: Duration) async throws {
    try await source.sleep(for: duration)
  }
}

private struct SystemTime: TimeSource {
  private let start = ContinuousClock.now

  var now: Duration { ContinuousClock.now - start }

  func sleep(for duration: Duration) async throws { try await Task.sleep(for: duration) }
}
