// SPDX-License-Identifier: Apache-2.0

/// A monotonic clock.
package protocol TimeSource: Sendable {
  /// The time since some fixed moment.
  var now: Duration { get }
  /// The date of a simulation; nil for the date of the system.
  var date: Timestamp? { get }

  /// - Throws: only cancellation.
  func sleep(for duration: Duration) async throws
}

extension TimeSource {
  package var date: Timestamp? { nil }
}

/// The clock of all waits in a run.
///
/// Simulations and tests inject another one with `Time.$source.withValue`.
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
