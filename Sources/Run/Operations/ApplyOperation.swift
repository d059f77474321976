// SPDX-License-Identifier: Apache-2.0

import Engine
package import Planner
import Spec
import Values
package import Verify

/// Changes the hosts and the cluster to match the spec, after the user has agreed to the plan.
///
/// It writes nothing before that.
package struct ApplyOperation: Sendable {
  /// Asks the user to confirm a plan.
  package typealias Consent = @Sendable (ClusterPlan) async throws -> Bool

  package enum Outcome: Sendable {
    /// Everything matched the spec already; `checks` are the checks that an earlier run did not
    /// pass.
    case unchanged(ClusterPlan, checks: [Check], RunLeftovers)
    case declined
    /// `checks` is empty if they were not wanted, or if the cluster still waits for a pod network.
    case applied(ClusterPlan, checks: [Check], RunLeftovers)
  }

  /// The state that each plan of a run passes to the next plan.
  private struct RunProgress {
    var earlier: [ClusterPlan] = []
    /// The previous addresses of the hosts that have moved.
    var moved: [String: IPAddress] = [:]
    var failedWorkers: [String: Failure] = [:]
    /// Why the run continues without manifests and charts.
    var failedApplications: [Failure] = []
    var readyPods: ReadyPodCounts?
    /// The workers that the first plan rebuilds; later plans read unfinished rebuilds from the
    /// record.
    var rebuilds: [String] = []
  }

  private let session: ClusterSession
  private let intent: Intent
  private let scope: PlanScope
  private let timeout: Duration
  private let verifies: Bool
  private let approval: Approval

  /// `timeout` is the time limit of each wait.
  package init(
    _ session: ClusterSession,
    for intent: Intent = .up,
    in scope: PlanScope = .everything,
    timeout: Duration,
    verifies: Bool,
    approval: Approval
  ) {
    self.session = session
    self.intent = intent
    self.timeout = timeout
    self.scope = scope
    self.verifies = verifies
    self.approval = approval
  }

  /// The run also discards the state of the workers in `rebuilds`.
  package func run(rebuilding rebuilds: [String] = []) async throws -> Outcome {
    try session.requireWorkers(toRebuild: rebuilds)
    if intent == .up { await approval.begin(with: try? await ReferencedFiles(of: session.cluster)) }
    return try await session.exclusively(createsState: false, readsFirst: true) {
      try await run(RunProgress(rebuilds: rebuilds))
    }
  }

  /// Observes, plans and applies, and then runs the follow-up that the plan names.
  private func run(_ previous: RunProgress) async throws -> Outcome {
    var progress: RunProgress = previous
    let earlier: [ClusterPlan] = progress.earlier
    var observer = session.stateReader.observer(
      for: intent,
      in: progress.failedApplications.isEmpty ? scope : .infrastructure
    )
    observer.moved = progress.moved
    observer.failed = progress.failedWorkers
    observer.applicationFailures = progress.failedApplications
    observer.rebuilds = previous.rebuilds
    progress.rebuilds = []
    observer.naming = await approval.naming
    let found = try await observer.observe()
    let history = SpecHistory(session: session)
    var plan: ClusterPlan =
      try history.warning(in: Planner.plan(found.observedState, for: intent, after: earlier))
    if intent == .up, scope == .everything, earlier.isEmpty {
      plan = try await history.warningOfOldCheckout(in: plan)
    }
    let comparison = FinalComparison(found.clients, session.stateReader, timeout: timeout)
    let steps = plan.steps.filter { verifies || $0.action != .wait(.servicesWork) }
    if steps.count < plan.steps.count {
      let warning = "warning: this run does not check that services work without kube-proxy"
      await session.events(.note(warning))
    }
    // Errors can be ignored here: the observer has already thrown if a required file is missing.
    let files =
      intent == .up && !plan.isEmpty ? try? await ReferencedFiles(of: session.cluster) : nil
    if !plan.isEmpty { try await session.state.confirmLock() }
    guard try await approval.allows(plan, from: files, after: earlier, events: session.events)
    else {
      return .declined
    }
    if !plan.isEmpty {
      try session.createState()
      if verifies { try session.state.record(hasPendingChecks: true) }
      if intent == .up { try recordStart(of: plan) }
      try history.record(after: scope)
      if let files, scope == .everything { try await history.record(files) }
      if compares, !intent.followsRestore, earlier.isEmpty, progress.readyPods == nil,
        found.observedState.running?.nodes != nil
      {
        progress.readyPods = try await comparison.readyPods(
          without: found.observedState.skipped.keys
        )
      }
    }
    let applier = Applier(found, session.stateReader, timeout: timeout)
    progress.moved = found.observedState.previousAddresses
    if let release = plan.former {
      await applier.journal.add(.upgrade, subject: release.description, detail: plan.version)
    }
    do { try await applier.run(steps) } catch {
      return try await run(await self.progress(after: error, progress, found.observedState))
    }
    try history.record(after: scope)
    if let note = plan.announcement {
      await session.events(.note(note))
      progress.earlier.append(plan)
      return try await run(progress)
    }
    var leftOut = RunLeftovers(found.observedState)
    leftOut.leftovers = try await leftovers(
      comparison,
      found.observedState,
      progress.readyPods,
      earlier + [plan]
    )
    guard progress.failedApplications.isEmpty else {
      try record(progress.failedApplications + progress.failedWorkers.values)
      throw Failures(progress.failedApplications + leftOut.failures.values + leftOut.leftovers)
    }
    if !progress.failedWorkers.isEmpty {
      try record(Array(progress.failedWorkers.values))
    } else if intent != .renew, case let record = try session.state.read(),
      record.unfinishedRun != nil,
      scope == .everything || record.pendingRollouts == nil
    {
      try session.state.update { $0.unfinishedRun = nil }
    }
    if intent == .up, scope == .everything, found.observedState.restore?.phase == .started,
      leftOut.reasons.isEmpty
    {
      try session.state.update { $0.restore?.phase = .ended }
    }
    var checks: [Check] = try await verify(found, applier.healthCheck)
    if intent == .up, verifies {
      checks += try await SnapshotCopyProbe(session: session, timeout: timeout).run(
        found.observedState
      )
    }
    return plan.isEmpty && earlier.isEmpty
      ? .unchanged(plan, checks: checks, leftOut)
      : .applied(earlier.first ?? plan, checks: checks, leftOut)
  }

  /// Whether this run ends with a `FinalComparison`.
  ///
  /// A rotation compares only once after all its phases, and a restore only after its last plan.
  private var compares: Bool { scope == .everything && intent != .startRestored }

  /// Returns how the run continues without the applications or the workers that have failed.
  /// - Throws: `error` if it cannot.
  private func progress(
    after error: any Error,
    _ previous: RunProgress,
    _ observedState: ObservedState
  ) async throws
    -> RunProgress
  {
    var progress: RunProgress = previous
    if let failed = error as? DeferredObjectFailures {
      // Avoid `invalidInput`, because its exit code 2 promises that nothing was changed.
      progress.failedApplications += failed.failures.map { failure in
        var failure: Failure = failure
        if failure.kind == .invalidInput { failure.kind = .step }
        return failure
      }
      guard scope == .everything, previous.failedApplications.isEmpty else {
        throw Failures(progress.failedApplications)
      }
      await session.events(.note("the run continues without manifests and charts"))
      return progress
    }
    let failures: [Failure] = Failures(in: error).failures
    let all: any Error =
      failures.isEmpty || progress.failedApplications.isEmpty
      ? error : Failures(progress.failedApplications + failures)
    guard intent == .up else { throw all }
    try? record(failures + progress.failedWorkers.values)
    guard let state = try? session.state.read() else { throw all }
    let touched: Set<String> = Set((state.baselines ?? [:]).keys).union(state.changedWorkers)
    let more: [String: Failure] = observedState.workersToLeaveOut(after: failures, touched: touched)
    guard !more.isEmpty else { throw all }
    await session.events(.note("the run continues without \(NameList.of(more.keys.sorted()))"))
    progress.failedWorkers.merge(more) { $1 }
    return progress
  }

  /// Returns the unready workloads and the host mismatches that remain after the run.
  ///
  /// A renewal applies no spec changes, so it reports only pods that were ready when it started.
  private func leftovers(
    _ comparison: FinalComparison,
    _ observedState: ObservedState,
    _ ready: ReadyPodCounts?,
    _ plans: [ClusterPlan]
  ) async throws -> [Failure] {
    guard compares else { return [] }
    let regressions: [Failure] = try await comparison.regressions(since: ready, after: plans)
    guard intent != .renew else { return regressions }
    return try await comparison.hosts(after: observedState)
      + comparison.recordedWorkloads(settles: true)
  }

  private func recordStart(of plan: ClusterPlan) throws {
    let release: KubernetesVersion = session.cluster.kubernetes.version
    try session.state.update { record in
      let isUpgrade: Bool =
        plan.former != nil || !plan.later.isEmpty || record.unfinishedRun?.upgrade == release
      record.unfinishedRun = UnfinishedRun(
        upgrade: isUpgrade ? release : nil,
        after: record.unfinishedRun
      )
    }
  }

  /// Records the hosts that failed, so that `status` does not just advise another `up` for them.
  private func record(_ all: [Failure]) throws {
    let failures: [Failure] = all.filter { $0.kind == .step || $0.kind == .deadline }
    guard !failures.isEmpty, try session.state.read().unfinishedRun != nil else { return }
    try session.state.update { $0.unfinishedRun?.failedHosts = failures.compactMap(\.host) }
  }

  /// Runs the checks, unless they have passed since the last change.
  private func verify(_ found: ObservedCluster, _ healthCheck: HealthCheck) async throws -> [Check]
  {
    guard verifies, try session.state.hasPendingChecks(),
      try await !healthCheck.lacksNetwork(found.observedState.workers)
    else { return [] }
    try await session.state.confirmLock()
    await session.events(.phase("verify"))
    let checks = try await VerifyOperation(session).run(
      found.clients,
      without: Set(found.observedState.skipped.keys)
    )
    try session.state.record(hasPendingChecks: !checks.allSatisfy(\.passed))
    return checks
  }
}
