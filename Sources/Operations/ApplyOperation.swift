// SPDX-License-Identifier: Apache-2.0

import Engine
package import Planner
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
  private let agrees: Consent?

  /// `timeout` is the time limit of each wait.
  ///
  /// Without `agrees`, plans are shown and applied.
  package init(
    _ session: ClusterSession,
    for intent: Intent = .up,
    timeout: Duration,
    verifies: Bool,
    agrees: Consent? = nil
  ) {
    (self.session, self.intent, self.timeout) = (session, intent, timeout)
    (self.verifies, self.agrees) = (verifies, agrees)
  }

  package func run() async throws -> Outcome {
    try await session.exclusively(createsState: false) { try await run(after: []) }
  }

  /// Observes, decides and acts, and then does what the plan says follows it.
  private func run(after earlier: [ClusterPlan]) async throws -> Outcome {
    let found = try await session.surveyor.observer(for: intent).observe()
    let plan = try Planner.plan(found.survey, for: intent, after: earlier)
    let leftOut = LeftOut(found.survey)
    if let agrees, plan.needsConsent(after: earlier) {
      guard try await agrees(plan) else {
        return earlier.first.map { .applied($0, checks: [], leftOut) } ?? .declined
      }
    } else {
      await session.events(.follows(plan))
    }
    if !plan.isEmpty {
      try session.createState()
      if verifies { try session.state.record(hasPendingChecks: true) }
      try recordSpec()
    }
    let applier = Applier(found, session.surveyor, timeout: timeout)
    try await applier.run(plan.steps)
    try recordSpec()
    if let note = plan.announcement {
      await session.events(.note(note))
      return try await run(after: earlier + [plan])
    }
    let checks = try await verify(found, applier.gate)
    return plan.isEmpty && earlier.isEmpty
      ? .unchanged(plan, checks: checks, leftOut)
      : .applied(earlier.first ?? plan, checks: checks, leftOut)
  }

  private func recordSpec() throws {
    guard let text = session.specText, try session.state.read().agreedSpec != text else { return }
    try session.state.update { $0.agreedSpec = text }
  }

  /// Runs the checks, unless they have passed since the last change.
  private func verify(_ found: Findings, _ gate: Gate) async throws -> [Check] {
    guard verifies, try session.state.hasPendingChecks(),
      try await !gate.lacksNetwork(found.survey.workers)
    else { return [] }
    await session.events(.phase("verify"))
    let checks = try await VerifyOperation(session).run(
      found.clients,
      without: Set(found.survey.skipped.keys)
    )
    try session.state.record(hasPendingChecks: !checks.allSatisfy(\.passed))
    return checks
  }
}
