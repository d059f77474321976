// SPDX-License-Identifier: Apache-2.0

/// Progress of a lab.
package enum LabEvent: Sendable {
  /// A step began, on a host or on this machine.
  case began(host: String?, String)
  /// A line about the current step; the next one replaces it.
  case detail(String)
  /// The lab runs, but differs from its topology file.
  case warning(host: String, String)
  /// A step succeeded.
  case finished(host: String?, String, Duration)
}

package typealias LabProgress = @Sendable (LabEvent) async -> Void

/// Runs `body`, and reports its start and end to `progress`.
func step<Result>(
  _ what: String,
  host: String? = nil,
  _ progress: LabProgress,
  body: () async throws -> Result
) async throws -> Result {
  let clock = ContinuousClock()
  let start = clock.now
  await progress(.began(host: host, what))
  let result = try await body()
  await progress(.finished(host: host, what, clock.now - start))
  return result
}
