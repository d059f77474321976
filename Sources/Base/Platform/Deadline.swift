// SPDX-License-Identifier: Apache-2.0

/// Runs `body`, and cancels it if it takes longer than `limit`.
/// - Returns: its result; nil if it was cancelled.
package func withDeadline<Result: Sendable>(
  _ limit: Duration,
  _ body: @escaping @Sendable () async throws -> Result
) async throws -> Result? {
  try await withThrowingTaskGroup(of: Result?.self) { group in
    group.addTask { try await body() }
    group.addTask {
      try await Task.sleep(for: limit)
      return nil
    }
    defer { group.cancelAll() }
    return try await group.next() ?? nil
  }
}
