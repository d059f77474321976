// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import Platform
import Synchronization
import Values

/// The first half of every operation's frame: the locks, the current state, and the admission.
extension ClusterSession {
  /// The lock of the state directory, once the running operation has it.
  private final class Claim: Sendable {
    let lock = Mutex<FileLock?>(nil)
    /// The last version of the shared state that the operation has stored.
    let storedVersion = Mutex<Int?>(nil)
  }

  @TaskLocal private static var claim: Claim?

  static var holdsLocks: Bool { claim != nil }

  /// Runs a whole operation while no other run can change the cluster.
  ///
  /// It waits for the lock of the state directory, and for that of the servers if the state is shared.
  /// `body` gets a session with the newest state, if unfinished work admits the operation. At the end,
  /// the changed state goes to the servers. A nested call only checks the admission.
  ///
  /// A missing state directory is not created until `createState`.
  /// - Throws: `Failure`: `locked` if another run keeps a lock, `state` if the operation must not
  ///   start; the errors of `body`.
  package func exclusively<Result: Sendable>(
    _ operation: OperationKind,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    try await exclusively({ _ in operation }, body)
  }

  /// Runs an operation whose kind depends on the state.
  func exclusively<Result: Sendable>(
    _ kind: (ClusterSession) throws -> OperationKind,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    func admit(_ session: ClusterSession) async throws -> Result {
      if let refusal = try session.refusal(of: kind(session)) { throw refusal }
      return try await body(session)
    }
    guard !Self.holdsLocks else { return try await admit(self) }
    let operation: OperationKind = try kind(self)
    let holder: String = Self.holder(operation.name)
    let own: Self = state.isView ? try await reading(source.state) : self
    let claim: Claim = Claim()
    defer { claim.lock.withLock { $0 = nil } }
    let servers: OperatorLock? = try await waiting { isFirst in
      // Both locks are free between two attempts, so that other commands can pull meanwhile.
      let directory: FileLock? =
        own.state.exists ? try own.state.lock(for: holder) : nil
      let servers: OperatorLock? =
        try own.state.shared() == nil
        ? nil
        : try await OperatorLock.take(
          own,
          for: holder,
          readsFirst: operation == .up || operation == .renew,
          // Workers can be wiped after their cluster's servers are lost.
          isOptional: operation == .reset && isFirst,
          awaitsBoots: isFirst
        )
      claim.lock.withLock { $0 = directory }
      return servers
    }
    func begin() async throws -> Result {
      var session: Self = try await own.reading(source.state)
      session.freshness = try servers == nil && own.state.shared() != nil ? .unconfirmed : .current
      if operation.followsAppliedSpec { try requireSameSpec(as: session) }
      return try await admit(session)
    }
    let outcome: Swift.Result<Result, any Error>
    do {
      outcome = .success(
        try await Self.$claim.withValue(claim) {
          guard let servers else { return try await begin() }
          return try await servers.run(begin)
        }
      )
    } catch {
      outcome = .failure(error)
    }
    if let version = claim.storedVersion.withLock({ $0 }) { await announce(storedVersion: version) }
    return try outcome.get()
  }

  /// Runs an operation that nobody reviews, if this session still has the spec that was applied last.
  package func withAppliedSpec<Value: Sendable>(
    _ operation: OperationKind,
    _ body: (ClusterSession) async throws -> Value
  ) async throws -> Value {
    try await exclusively(operation) { current in
      guard try current.state.read().agreedSpec == specText else {
        throw Failure(.locked, "another spec was applied in the meantime")
      }
      return try await body(current)
    }
  }

  /// Checks that no other run has applied a spec while this session waited for the locks.
  private func requireSameSpec(as locked: ClusterSession) throws {
    guard ![agreedSpec, specText].contains(try locked.state.read().agreedSpec) else { return }
    throw Failure(
      .locked,
      "another spec was applied in the meantime",
      remedy: Remedy("\(.runAgain)")
    )
  }

  /// Runs `body`, which changes no host, with the state directory locked, and with the newest state.
  ///
  /// If `body` only reads the directory, the directory may be read-only.
  /// - Throws: `Failure` (`locked`) if another run keeps the lock; the errors of `body`.
  package func withDirectory<Result: Sendable>(
    for command: String,
    onlyReads: Bool = false,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let isReadOnly: Bool = onlyReads && state.isReadOnly
    // Without a lock file no writer is active, because every writer creates that file first.
    if isReadOnly, access(state.path + "/lock", F_OK) != 0 { return try await body(current()) }
    let lock: FileLock = try await waiting { _ in
      try source.state.lock(for: Self.holder(command), isReadOnly: isReadOnly)
    }
    defer { withExtendedLifetime(lock) {} }
    // Other runs may have changed the state, here or on the servers, while this one waited for the
    // lock or for its user.
    return try await body(reading(source.state).current(isLocked: true))
  }

  /// Repeats `attempt` while another run has a lock, and says who that is.
  private func waiting<Value>(_ attempt: (_ isFirst: Bool) async throws -> Value) async throws
    -> Value
  {
    let timeout: Duration = source.lockTimeout
    let poll: Poll = Poll(until: "the lock is free", timeout: timeout, events)
    // The lock of the servers outlives its run by a second or two.
    let attempts: Int = try state.shared() == nil ? 0 : 4
    var extraAttempts: Int = attempts
    var holder: String?
    while true {
      do { return try await attempt(extraAttempts == attempts) } catch is Failures
        where extraAttempts < attempts && poll.elapsed < timeout
      {
        // The holder may be rebooting the servers, and must be the first to lock them again.
        while try await StateServers(self).promptVersions().isMajority == false,
          try await poll.again("the servers do not answer", after: .seconds(5))
        {}
        try await Time.sleep(for: .seconds(30))
      } catch var failure as Failure where failure.kind == .locked {
        let reason: String = failure.why ?? failure.what
        if extraAttempts > 0, poll.elapsed < .seconds(5) || extraAttempts > 2 {
          extraAttempts -= 1
          try await Time.sleep(for: .seconds(1))
          continue
        }
        if poll.elapsed < timeout, holder != reason {
          let limit: Int64 = timeout.components.seconds
          await events(.note("\(reason); waiting for up to \(limit) s (--lock-timeout)"))
        }
        holder = reason
        if try await poll.again(reason, after: .seconds(2)) { continue }
        failure.remedy = "run the command again after that run, or with a longer --lock-timeout"
        throw failure
      }
    }
  }

  /// Returns how others see this run: `USER@MACHINE (reboot)`.
  private static func holder(_ command: String) -> String {
    let user: String = ProcessInfo.processInfo.environment["USER"] ?? "root"
    return "\(user)@\(ProcessInfo.processInfo.hostName) (\(command))"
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
      lock = try state.lock(for: Self.holder("creating the cluster"))
      guard state.hasAuthorities else { return }
      throw Failure(
        .locked,
        "another run has created this cluster in the meantime",
        remedy: Remedy("\(.runAgain) to see what is left to do")
      )
    }
  }
}

extension Failure {
  /// The error for a decision that another run has overtaken before this run had the lock.
  static let overtaken: Failure = Failure(.locked, "the cluster has changed in the meantime")
}
