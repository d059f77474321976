// SPDX-License-Identifier: Apache-2.0

import Synchronization
import Values

/// Interrupts the work on a host that keeps other hosts waiting.
///
/// A script outlives its connection, so a later run continues the interrupted work.
package final class SlowHostWatchdog: Sendable {
  @TaskLocal static var current: SlowHostWatchdog?

  /// One call of `Fleet.each`, whose hosts wait for each other.
  final class Round: Sendable {
    fileprivate let hasFinishedHost: Atomic<Bool> = Atomic(false)
  }

  private let hosts: Set<String>
  private let limit: Duration
  private let hasQueue: @Sendable () async -> Bool
  private let names: Mutex<Set<String>> = Mutex([])

  /// Creates a watcher that interrupts any of `hosts` once it has kept others waiting for `limit`.
  ///
  /// `hasQueue` returns whether machines outside the run are waiting.
  package init(
    among hosts: Set<String>,
    limit: Duration,
    hasQueue: @escaping @Sendable () async -> Bool
  ) {
    self.hosts = hosts
    self.limit = limit
    self.hasQueue = hasQueue
  }

  package var interrupted: Set<String> { names.withLock { $0 } }

  /// Applies the limit to every fleet that `body` uses.
  package func watching<Value>(_ body: () async throws -> Value) async rethrows -> Value {
    try await Self.$current.withValue(self) { try await body() }
  }

  /// - Throws: `Failure` (`deadline`) if this or earlier work on the host was interrupted.
  func run<Value: Sendable>(
    on host: String,
    in round: Round,
    _ work: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    guard hosts.contains(host) else { return try await work() }
    let failure: Failure = Failure(.deadline, host: host, "is slow, and other hosts are waiting")
    guard !interrupted.contains(host) else { throw failure }
    defer { round.hasFinishedHost.store(true, ordering: .relaxed) }
    return try await withThrowingTaskGroup(of: Value.self) { group in
      group.addTask { try await work() }
      group.addTask {
        while !round.hasFinishedHost.load(ordering: .relaxed) {
          try await Time.sleep(for: .seconds(3))
          if await self.hasQueue() { break }
        }
        try await Time.sleep(for: self.limit)
        self.names.withLock { _ = $0.insert(host) }
        throw failure
      }
      defer { group.cancelAll() }
      guard let value = try await group.next() else { throw failure }
      return value
    }
  }
}
