// SPDX-License-Identifier: Apache-2.0

import Engine
import Platform
import Synchronization
import Values

/// The one place where an operation that changes a cluster takes its locks.
extension ClusterSession {
  /// The lock of the state directory, once the running operation has it.
  private final class Claim: Sendable {
    let lock = Mutex<FileLock?>(nil)
    /// The last version of the shared state that the operation has stored.
    let storedVersion = Mutex<Int?>(nil)
  }

  @TaskLocal private static var claim: Claim?

  /// Runs a whole operation while no other run can change the cluster.
  ///
  /// It locks the state directory, and then the hosts that have shared state. At the end it uploads
  /// the changed state to those hosts. A nested call reuses the locks of the outer one.
  ///
  /// Without `createsState`, a missing state directory is not created until `createState`. With
  /// `readsFirst`, `body` starts without waiting for the lock on previous control plane hosts, and
  /// must call `confirmLock` before it writes. With `requiresNewest`, `body` does not run if another
  /// operator has stored a newer shared state.
  /// - Throws: `Failure` (`locked`) if another run has a lock; the errors of `body`.
  package func exclusively<Result: Sendable>(
    createsState: Bool = true,
    readsFirst: Bool = false,
    requiresNewest: Bool = false,
    _ body: () async throws -> Result
  ) async throws -> Result {
    guard Self.claim == nil else { return try await body() }
    let claim = Claim()
    defer { claim.lock.withLock { $0 = nil } }
    if createsState || state.exists { try claim.lock.withLock { $0 = try state.lock() } }
    // The session read the members of open groups before it had the lock. With an outdated list,
    // the run would remove a machine that has just joined.
    guard try isCurrent() else {
      throw Failure(
        .locked,
        "another run has changed this cluster in the meantime",
        remedy: Remedy("\(.runAgain)")
      )
    }
    let outcome: Swift.Result<Result, any Error>
    do {
      outcome = .success(
        try await Self.$claim.withValue(claim) {
          try await OperatorLock.with(
            self,
            readsFirst: readsFirst,
            requiresNewest: requiresNewest,
            body
          )
        }
      )
    } catch {
      outcome = .failure(error)
    }
    if let version = claim.storedVersion.withLock({ $0 }) { await announce(storedVersion: version) }
    return try outcome.get()
  }

  /// Reports a new version of the shared state; inside `exclusively`, only the last version is
  /// reported, at the end.
  func announce(storedVersion version: Int) async {
    guard let claim = Self.claim else {
      return await events(.note("stored version \(version) of the shared state"))
    }
    claim.storedVersion.withLock { $0 = version }
  }

  /// Creates and locks the state directory inside `exclusively`, unless that has happened.
  /// - Throws: `Failure` (`locked`) if another run has created the cluster in the meantime.
  func createState() throws {
    guard let claim = Self.claim else { throw Failure(.internalError, "this run has no locks") }
    try claim.lock.withLock { lock in
      guard lock == nil else { return }
      lock = try state.lock()
      guard state.hasAuthorities else { return }
      throw Failure(
        .locked,
        "another run has created this cluster in the meantime",
        remedy: Remedy("\(.runAgain) to see what is left to do")
      )
    }
  }
}
