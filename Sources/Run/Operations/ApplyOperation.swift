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
    /// Everything matched the spec already; `checks` are those that an earlier run did not pass.
    case unchanged(ClusterPlan, checks: [Check], LeftOut)
    case declined
    /// `checks` is empty if they were not wanted, or if the cluster still waits for a pod network.
    case applied(ClusterPlan, checks: [Check], LeftOut)
  }

  private let session: ClusterSession
  private let intent: Intent
  private let timeout: Duration
  private let verifies: Bool
  private let approval: Approval

  /// `timeout` is the time limit of each wait.
  package init(
    _ session: ClusterSession,
    for intent: Intent = .up,
    timeout: Duration,
    verifies: Bool,
    approval: Approval
  ) {
    (self.session, self.intent, self.timeout) = (session, intent, timeout)
    (self.verifies, self.approval) = (verifies, approval)
  }

  package func run() async throws -> Outcome {
    if intent == .up { await approval.begin(with: try? await NamedContents(of: session.cluster)) }
    return try await session.exclusively(createsState: false, readsFirst: true) {
      try await run(after: [])
    }
  }

  /// Observes, decides and acts, and then does what the plan says follows it.
  private func run(
    after earlier: [ClusterPlan],
    moved: [String: IPAddress] = [:],
    without failed: [String: Failure] = [:]
  ) async throws -> Outcome {
    var observer = session.surveyor.observer(for: intent)
    (observer.moved, observer.failed) = (moved, failed)
    observer.naming = await approval.naming
    let found = try await observer.observe()
    let history = SpecHistory(session: session)
    let plan = try history.warning(in: Planner.plan(found.survey, for: intent, after: earlier))
    let leftOut = LeftOut(found.survey)
    let steps = plan.steps.filter { verifies || $0.action != .wait(.servicesWork) }
    if steps.count < plan.steps.count {
      let warning = "warning: this run does not check that services work without kube-proxy"
      await session.events(.note(warning))
    }
    // The observer has failed already for a missing file that this cluster needs.
    let files = intent == .up && !plan.isEmpty ? try? await NamedContents(of: session.cluster) : nil
    if !plan.isEmpty { try await session.state.confirmLock() }
    guard try await approval.allows(plan, from: files, after: earlier, events: session.events)
    else {
      return .declined
    }
    if !plan.isEmpty {
      try session.createState()
      if verifies { try session.state.record(hasPendingChecks: true) }
      if intent == .up { try recordStart(of: plan) }
      try history.record()
      if let files { try history.record(files) }
    }
    let applier = Applier(found, session.surveyor, timeout: timeout)
    do { try await applier.run(steps) } catch {
      guard intent == .up else { throw error }
      let failures: [Failure] = Failures(in: error).failures
      try? record(failures + failed.values)
      guard let state = try? session.state.read() else { throw error }
      let touched: Set<String> = Set((state.baselines ?? [:]).keys).union(state.changedWorkers)
      let more: [String: Failure] = found.survey.workersToLeaveOut(
        after: failures,
        touched: touched
      )
      guard !more.isEmpty else { throw error }
      await session.events(.note("the run goes on without \(ShortList.of(more.keys.sorted()))"))
      let all: [String: Failure] = failed.merging(more) { $1 }
      return try await run(after: earlier, moved: found.survey.formerAddresses, without: all)
    }
    try history.record()
    if let note = plan.announcement {
      await session.events(.note(note))
      let moved: [String: IPAddress] = found.survey.formerAddresses
      return try await run(after: earlier + [plan], moved: moved, without: failed)
    }
    if !failed.isEmpty {
      try record(Array(failed.values))
    } else if intent != .renew, try session.state.read().unfinishedRun != nil {
      try session.state.update { $0.unfinishedRun = nil }
    }
    if intent == .up, found.survey.restore?.phase == .started, leftOut.summary == nil {
      try session.state.update { $0.restore?.phase = .ended }
    }
    var checks: [Check] = try await verify(found, applier.gate)
    if intent == .up, verifies {
      checks += try await CopyTrial(session: session, timeout: timeout).run(found.survey)
    }
    return plan.isEmpty && earlier.isEmpty
      ? .unchanged(plan, checks: checks, leftOut)
      : .applied(earlier.first ?? plan, checks: checks, leftOut)
  }

  private func recordStart(of plan: ClusterPlan) throws {
    let release: KubernetesVersion = session.cluster.kubernetes.version
    try session.state.update { record in
      let isUpgrade: Bool =
        plan.former != nil || !plan.later.isEmpty || record.unfinishedRun?.upgrade == release
      record.unfinishedRun = UnfinishedRun(upgrade: isUpgrade ? release : nil)
    }
  }

  /// `status` then does not advise another `up` for these hosts.
  private func record(_ all: [Failure]) throws {
    let failures: [Failure] = all.filter { $0.kind == .step || $0.kind == .deadline }
    guard !failures.isEmpty, try session.state.read().unfinishedRun != nil else { return }
    try session.state.update { $0.unfinishedRun?.failedHosts = failures.compactMap(\.host) }
  }

  /// Runs the checks, unless they have passed since the last change.
  private func verify(_ found: Observed, _ gate: Gate) async throws -> [Check] {
    guard verifies, try session.state.hasPendingChecks(),
      try await !gate.lacksNetwork(found.survey.workers)
    else { return [] }
    try await session.state.confirmLock()
    await session.events(.phase("verify"))
    let checks = try await VerifyOperation(session).run(
      found.clients,
      without: Set(found.survey.skipped.keys)
    )
    try session.state.record(hasPendingChecks: !checks.allSatisfy(\.passed))
    return checks
  }
}
