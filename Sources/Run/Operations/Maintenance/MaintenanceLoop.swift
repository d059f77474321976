// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import Planner
import Spec
package import Values

/// Runs the jobs of `kubewright maintain` when they are due; it outlives the sessions.
package actor MaintenanceLoop {
  enum Job: String, CaseIterable {
    case state, certificates, groups, patches

    /// The time from one run to the next.
    var interval: Duration {
      switch self {
      case .state, .groups: .seconds(30)
      case .certificates: .seconds(3600)
      case .patches: .seconds(900)
      }
    }
  }

  private let timeout: Duration
  private let passphrase: @Sendable () throws -> Sensitive?
  private var lastRuns: [Job: Duration] = [:]
  private var errors: [String: String] = [:]
  private var hasFailedMachines: Bool = false
  private var wasHalted: Bool = false
  /// Since when each job has waited for another operator.
  private var postponed: [Job: Duration] = [:]
  /// When hosts that have missed a change are tried next, and the pause after that.
  private var retry: (hosts: [String], time: Duration, pause: Duration)?
  /// The pause after the last attempt at a patch, if that was postponed.
  private var patchPause: Duration?
  /// When the watch of the groups may wake the service again.
  private var nextWake: Duration?

  /// `timeout` is the time limit of each wait; `passphrase` is needed after the shared state gets a
  /// new one.
  package init(timeout: Duration, passphrase: @escaping @Sendable () throws -> Sensitive? = { nil })
  {
    self.timeout = timeout
    self.passphrase = passphrase
  }

  /// Whether the last run of a job has failed, or was postponed.
  package var hasErrors: Bool {
    !errors.isEmpty || !postponed.isEmpty || patchPause != nil || hasFailedMachines
  }

  /// Makes all jobs due, because another spec was applied.
  package func reset() { lastRuns = lastRuns.filter { $0.key == .certificates } }

  /// Runs jobs until the session is outdated, and then returns false; with `once`, it returns true
  /// when each job has run.
  package func serve(_ session: ClusterSession, once: Bool) async throws -> Bool {
    // The service must notice changes of its directory, so a temporary copy does not do.
    guard !session.state.isView else {
      try await pull(session)
      return false
    }
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    // The end of this scope cancels the heartbeats.
    async let _: Void = once ? () : sendHeartbeats(clients)
    let keys: Digest = try session.state.digest()
    // After `maintain --resume`, the job must clear its error at once.
    let isHalted: Bool = try session.state.read().patching?.phase == .halted
    if wasHalted, !isHalted { lastRuns[.patches] = nil }
    wasHalted = isHalted
    var isWoken: Bool = false
    while true {
      for job in Job.allCases {
        let isDue: Bool = lastRuns[job].map { Time.now - $0 >= job.interval } ?? true
        guard isDue || job == .groups && isWoken else { continue }
        await run(job, isDue: isDue, once: once, session, clients)
        await session.events(.idle)
        try Task.checkCancellation()
        // Start a new session if the state changed: an operator's run may have changed keys, spec
        // or members.
        guard try session.state.digest() == keys else { return false }
      }
      if once { return true }
      isWoken = try await awaitWork(session, clients)
    }
  }

  /// Waits until a job is due; returns true if the groups have work before that.
  private func awaitWork(_ session: ClusterSession, _ clients: ClusterClients) async throws -> Bool
  {
    if let nextWake, nextWake > Time.now { try await Time.sleep(for: nextWake - Time.now) }
    let due: Duration? = Job.allCases.map { job in
      lastRuns[job].map { $0 + job.interval } ?? Time.now
    }.min()
    let rest: Duration = max(.seconds(1), (due ?? Time.now) - Time.now)
    guard errors[Job.groups.rawValue] == nil, postponed[.groups] == nil else {
      try await Time.sleep(for: rest)
      return false
    }
    guard try await GroupWatch(of: session.cluster, clients).wait(for: rest) else { return false }
    // The pause limits how often the service deletes announcements, and so frees their quota.
    nextWake = Time.now + .seconds(2)
    return true
  }

  private func sendHeartbeats(_ clients: ClusterClients) async throws {
    while true {
      try? await report(Timestamp.now().seconds, as: .heartbeat, clients)
      try? await report(errors, as: .errors, clients)
      try await Time.sleep(for: .seconds(60))
    }
  }

  private func report(
    _ value: some Encodable & Sendable,
    as key: MaintenanceStatus.Key,
    _ clients: ClusterClients
  )
    async throws
  {
    try await MaintenanceStatus.write(value, as: key, to: clients)
  }

  private func run(
    _ job: Job,
    isDue: Bool,
    once: Bool,
    _ session: ClusterSession,
    _ clients: ClusterClients
  )
    async
  {
    let previous: String? = errors[job.rawValue]
    let version: Int? = try? session.state.sharedVersion()
    do {
      try await perform(job, once: once, session, clients)
      errors[job.rawValue] = nil
      postponed[job] = nil
      if isDue { lastRuns[job] = Time.now }
      if job == .patches { patchPause = nil }
    } catch let delay as PatchDelay {
      let pause: Duration = min(patchPause.map { $0 * 2 } ?? .seconds(30), job.interval)
      patchPause = pause
      errors[job.rawValue] = nil
      postponed[job] = nil
      lastRuns[job] = Time.now - job.interval + pause
      await session.events(.note("postponed \(job.rawValue): \(delay)"))
    } catch {
      guard !Task.isCancelled else { return }
      // An operator has the lock, or has stored a newer state: the job is due again soon.
      var waits: Bool = (error as? Failure)?.kind == .locked
      // The next session has the state that this run has pulled, and repeats the job at once.
      if waits, (try? session.state.sharedVersion()) != version {
        lastRuns[job] = nil
        return
      }
      if !waits, job != .state { waits = (try? await StateFetch(session).isBehind()) == true }
      postponed[job] = waits ? postponed[job] ?? Time.now : nil
      let isPassing: Bool = postponed[job].map { Time.now - $0 < .seconds(3600) } ?? false
      lastRuns[job] = Time.now - job.interval + min(job.interval, .seconds(isPassing ? 10 : 600))
      lastRuns[.state] = job == .state ? lastRuns[.state] : nil
      if !isPassing { errors[job.rawValue] = String("\(error)".prefix(2000)) }
      await session.events(
        .note("\(isPassing ? "postponed" : "error in") \(job.rawValue): \(error)")
      )
      if isPassing { try? await Time.sleep(for: .seconds(5)) }
    }
    if errors[job.rawValue] != previous { try? await report(errors, as: .errors, clients) }
  }

  private func perform(_ job: Job, once: Bool, _ session: ClusterSession, _ clients: ClusterClients)
    async throws
  {
    switch job {
    case .state: if try await StateFetch(session).isBehind() { try await pull(session) }
    case .groups:
      let openGroups: OpenGroupOperation = OpenGroupOperation(session, timeout: timeout)
      guard !session.cluster.openGroups.isEmpty else { return }
      if try session.state.read().outdatedHosts == nil { retry = nil }
      let failed: [MachineNote] = try await openGroups.run(
        clients,
        asService: !once,
        retries: { await self.takeRetry(for: $0) },
        agrees: { _ in true }
      ).failed
      // A failed join is not a job error: the cluster still works, and `status` shows it as advice.
      hasFailedMachines = hasFailedMachines || once && !failed.isEmpty
    case .certificates: try await renew(session, clients)
    case .patches: try await PatchOperation(session, timeout: timeout).run(clients)
    }
  }

  /// - Throws: `Failures` for the listed hosts that the renewal skips, and for its regressions.
  private func renew(_ session: ClusterSession, _ clients: ClusterClients) async throws {
    let approval: Approval = Approval(allowsLosses: false) { plan in
      await session.events(.follows(plan))
      return true
    }
    let timeout: Duration = timeout
    let outcome: ApplyOperation.Outcome = try await session.withAppliedSpec(.renew) { @Sendable in
      try await ApplyOperation(
        $0,
        for: .renew,
        timeout: timeout,
        verifies: false,
        approval: approval
      ).run()
    }
    switch outcome {
    case .declined: return
    case .applied(_, _, let left), .unchanged(_, _, let left):
      // The renewal has worked even if the API does not take this note.
      try? await OpenGroupOperation(session, timeout: timeout).record(
        skipped: left.members,
        clients
      )
      // The job `groups` repairs or removes the members that the renewal has skipped.
      let skipped: [Failure] = session.cluster.listedHosts.compactMap { left.failures[$0.name] }
      guard skipped.isEmpty, left.leftovers.isEmpty else {
        throw Failures(skipped + left.leftovers)
      }
    }
  }

  /// Returns whether to retry updating `hosts` now, with exponential backoff.
  ///
  /// A host that stays broken must not make the service take the operator lock constantly.
  private func takeRetry(for hosts: [String]) -> Bool {
    if retry?.hosts != hosts { retry = nil }
    guard retry.map({ Time.now >= $0.time }) ?? true else { return false }
    let pause: Duration = retry?.pause ?? .seconds(60)
    retry = (hosts, Time.now + pause, min(pause * 2, .seconds(900)))
    return true
  }

  /// Pulls the shared state; nobody else would, so this sets unshared changes aside.
  private nonisolated func pull(_ session: ClusterSession) async throws {
    let version: Int = try await SharedState(session).pull(passphrase: passphrase())
    await session.events(.note("pulled version \(version) of the shared state"))
  }
}
