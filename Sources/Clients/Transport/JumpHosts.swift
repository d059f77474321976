// SPDX-License-Identifier: Apache-2.0

/// Limits how many connections through one jump host open at the same time.
///
/// By default (MaxStartups 10:30:100), sshd drops some connections while more than ten are
/// unauthenticated.
actor JumpHosts {
  static let shared = JumpHosts()

  private static let limit = 8

  /// The number of connections that are opening, by jump host.
  private var opening: [String: Int] = [:]
  private var waiting: [String: [CheckedContinuation<Void, Never>]] = [:]

  /// Runs `open` when a slot is free; at once if `jump` is nil.
  /// - Throws: the errors of `open`; `CancellationError`.
  nonisolated func open<Result: Sendable>(
    through jump: String?,
    _ open: () async throws -> Result
  ) async throws -> Result {
    guard let jump else { return try await open() }
    await enter(jump)
    do {
      try Task.checkCancellation()
      let result = try await open()
      await leave(jump)
      return result
    } catch {
      await leave(jump)
      throw error
    }
  }

  private func enter(_ jump: String) async {
    guard opening[jump, default: 0] >= Self.limit else {
      opening[jump, default: 0] += 1
      return
    }
    // `leave` hands its slot to this waiter, so the count stays the same.
    await withCheckedContinuation { waiting[jump, default: []].append($0) }
  }

  private func leave(_ jump: String) {
    if let next = waiting[jump]?.first {
      waiting[jump]?.removeFirst()
      next.resume()
    } else {
      opening[jump, default: 1] -= 1
    }
  }
}
