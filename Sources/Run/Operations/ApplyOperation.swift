// SPDX-License-Identifier: Apache-2.0

import Engine
import Facts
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
    var failedMembers: FailingMembers
    /// Why the run continues without manifests and charts.
    var failedApplications: [Failure] = []
    var readyPods: ReadyPodCounts?
    var hasChanged: Bool = false
    /// The workers that the first plan rebuilds; later plans read unfinished rebuilds from the
    /// record.
    var rebuilds: [String] = []

    /// Whether the last plan may be empty only because the run has skipped the rest of its work.
    var isAppliedWithoutMembers: Bool { hasChanged && !failedMembers.failures.isEmpty }
  }

  private var session: ClusterSession
  private let intent: Intent
  private let scope: PlanScope
  private let timeout: Duration
  private let verifies: Bool
  private let approval: Approval
  /// The hosts that the checks leave out, because they were broken before the run.
  var unverified: Set<String> = []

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
    self.verifies = verifies && session.stateReader.canVerify
    self.approval = approval
  }

  /// The run also discards the state of the workers in `rebuilds`.
  package func run(rebuilding rebuilds: [String] = []) async throws -> Outcome {
    try await session.exclusively(OperationKind(intent)) { current in
      var operation: Self = self
      operation.session = current
      try current.requireWorkers(toRebuild: rebuilds)
      let members: FailingMembers = FailingMembers(current.stateReader)
      return try await operation.run(RunProgress(failedMembers: members, rebuilds: rebuilds))
    }
  }

  private func run(_ start: RunProgress) async throws -> Outcome {
    var progress: RunProgress = start
    await approval.begin(with: referencedFiles())
    while true {
      let found: ObservedCluster = try await observe(&progress)
      let plan: ClusterPlan = try await decide(found, after: progress.earlier)
      guard try await agree(to: plan, found, &progress) else { return .declined }
      if !plan.isEmpty { progress.hasChanged = true }
      guard try await act(on: plan, found, &progress) == .done else { continue }
      let leftOut: RunLeftovers = try await compare(found, after: plan, progress)
      let checks: [Check] = try await verify(found)
      return plan.isEmpty && progress.earlier.isEmpty && !progress.isAppliedWithoutMembers
        ? .unchanged(plan, checks: checks, leftOut)
        : .applied(progress.earlier.first ?? plan, checks: checks, leftOut)
    }
  }

  private var history: SpecHistory { SpecHistory(session: session) }

  /// What the final comparison looks at; a rotation compares only once, after all its phases.
  private var comparisons: Set<Intent.Comparison> { scope == .everything ? intent.comparisons : [] }

  /// Errors can be ignored here: the observer throws if a required file is missing.
  private func referencedFiles() async -> ReferencedFiles? {
    intent.appliesSpec ? try? await ReferencedFiles(of: session.cluster) : nil
  }

  private func observe(_ progress: inout RunProgress) async throws -> ObservedCluster {
    let run = RunContext(
      intent,
      in: scope,
      naming: await approval.naming,
      rebuilds: progress.rebuilds,
      moved: progress.moved,
      failed: progress.failedWorkers.merging(progress.failedMembers.failures) { $1 },
      applicationFailures: progress.failedApplications
    )
    let found: ObservedCluster = try await session.stateReader.observer(for: run).observe()
    progress.rebuilds = []
    progress.moved = found.observedState.previousAddresses
    return found
  }

  private func decide(_ found: ObservedCluster, after earlier: [ClusterPlan]) async throws
    -> ClusterPlan
  {
    let plan: ClusterPlan =
      try history.warning(in: Planner.plan(found.observedState, for: intent, after: earlier))
    if steps(of: plan).count < plan.steps.count {
      let warning: String = "warning: this run does not check that services work without kube-proxy"
      await session.events(.note(warning))
    }
    guard intent.appliesSpec, scope == .everything, earlier.isEmpty else { return plan }
    return try await history.warningOfOldCheckout(in: plan)
  }

  private func steps(of plan: ClusterPlan) -> [Step] {
    plan.steps.filter { verifies || $0.action != .wait(.servicesWork) }
  }

  /// Returns whether the user agrees, and records that the run has begun.
  private func agree(to plan: ClusterPlan, _ found: ObservedCluster, _ progress: inout RunProgress)
    async throws -> Bool
  {
    let files: ReferencedFiles? = plan.isEmpty ? nil : await referencedFiles()
    if !plan.isEmpty { try await session.state.confirmLock() }
    guard
      try await approval.allows(plan, from: files, after: progress.earlier, events: session.events)
    else { return false }
    guard !plan.isEmpty else { return true }
    try session.createState()
    if verifies { try session.state.record(hasPendingChecks: true) }
    if intent.appliesSpec { try recordStart(of: plan) }
    try history.record(after: scope)
    if let files, scope == .everything {
      try await history.record(files)
      try SavedFiles.keepApplied(in: session.state)
    }
    if comparisons.contains(.pods), progress.earlier.isEmpty, progress.readyPods == nil,
      found.observedState.running?.nodes != nil
    {
      progress.readyPods = try await FinalComparison(found.clients, session.stateReader)
        .readyPods(without: found.observedState.skipped.keys)
    }
    return true
  }

  private enum Next {
    case anotherPlan, done
  }

  private func act(on plan: ClusterPlan, _ found: ObservedCluster, _ progress: inout RunProgress)
    async throws -> Next
  {
    let applier: Applier = Applier(found, session.stateReader, timeout: timeout)
    if let release = plan.former {
      await applier.journal.add(.upgrade, subject: release.description, detail: plan.version)
    }
    do { try await applier.run(steps(of: plan)) } catch {
      progress = try await self.progress(after: error, progress, found.observedState)
      return .anotherPlan
    }
    try history.record(after: scope)
    if plan.isEmpty, intent.appliesSpec, scope == .everything {
      try SavedFiles.keepApplied(in: session.state)
    }
    guard let note = plan.announcement else { return .done }
    await session.events(.note(note))
    progress.earlier.append(plan)
    return .anotherPlan
  }

  /// Returns what the run has left out or left over, and records that it has ended.
  /// - Throws: `Failures` if applications have failed.
  private func compare(_ found: ObservedCluster, after plan: ClusterPlan, _ progress: RunProgress)
    async throws -> RunLeftovers
  {
    let comparison: FinalComparison = FinalComparison(
      found.clients,
      session.stateReader,
      timeout: timeout
    )
    var leftOut: RunLeftovers = RunLeftovers(found.observedState)
    leftOut.leftovers =
      try await comparison.regressions(since: progress.readyPods, after: progress.earlier + [plan])
    if comparisons.contains(.hosts) {
      // The record has the regressions by now.
      leftOut.leftovers =
        try await comparison.hosts(after: found.observedState)
        + comparison.recordedWorkloads(settles: true)
    }
    guard progress.failedApplications.isEmpty else {
      try record(progress.failedApplications + progress.failedWorkers.values)
      throw Failures(progress.failedApplications + leftOut.failures.values + leftOut.leftovers)
    }
    if !progress.failedWorkers.isEmpty {
      try record(Array(progress.failedWorkers.values))
    } else if intent.reading == .everything, case let record = try session.state.read(),
      record.unfinishedRun != nil, scope == .everything || record.pendingRollouts == nil
    {
      try session.state.update { $0.unfinishedRun = nil }
    }
    if intent.appliesSpec, scope == .everything { try endReboots(in: found.observedState) }
    if intent.appliesSpec, scope == .everything, found.observedState.restore?.phase == .started,
      leftOut.reasons.isEmpty
    {
      try session.state.update { $0.restore?.phase = .ended }
    }
    return leftOut
  }

  /// Ends an unfinished `reboot` of the hosts that have booted since, and have passed this run.
  private func endReboots(in observedState: ObservedState) throws {
    let record: StateRecord = try session.state.read()
    let boots: [String: String] = observedState.facts.compactMapValues(\.bootID).filter {
      observedState.skipped[$0.key] == nil && record.baselines?[$0.key] == nil
    }
    let rest: RebootRecord? = record.reboot?.without(booted: boots)
    if rest != record.reboot { try session.state.update { $0.reboot = rest } }
  }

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
    if try await progress.failedMembers.skip(after: error, besides: observedState.skipped.keys) {
      return progress
    }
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
    guard intent.appliesSpec else { throw all }
    try? record(failures + progress.failedWorkers.values)
    guard let state = try? session.state.read() else { throw all }
    let touched: Set<String> = Set((state.baselines ?? [:]).keys).union(state.changedWorkers)
    let more: [String: Failure] = observedState.workersToLeaveOut(after: failures, touched: touched)
    guard !more.isEmpty else { throw all }
    await session.events(.note("the run continues without \(NameList.of(more.keys.sorted()))"))
    progress.failedWorkers.merge(more) { $1 }
    return progress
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

  private func verify(_ found: ObservedCluster) async throws -> [Check] {
    guard verifies else { return [] }
    let checks: [Check] = try await pendingChecks(found)
    guard intent.appliesSpec else { return checks }
    return try await checks
      + SnapshotCopyProbe(session: session, timeout: timeout).run(found.observedState)
  }

  /// Runs the checks, unless they have passed since the last change.
  private func pendingChecks(_ found: ObservedCluster) async throws -> [Check] {
    let healthCheck: HealthCheck = Applier(found, session.stateReader, timeout: timeout).healthCheck
    guard try session.state.hasPendingChecks(),
      try await !healthCheck.lacksNetwork(found.observedState.workers)
    else { return [] }
    try await session.state.confirmLock()
    await session.events(.phase("verify"))
    let checks = try await VerifyOperation(session).run(
      found.clients,
      without: unverified.union(found.observedState.skipped.keys)
    )
    try session.state.record(hasPendingChecks: !checks.allSatisfy(\.passed))
    return checks
  }
}
