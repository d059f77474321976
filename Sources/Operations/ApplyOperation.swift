// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import FoundationEssentials
package import Planner
import Spec
import Values
package import Verify

/// Changes the hosts and the cluster to match the spec, after the user has agreed to the plan.
///
/// It writes nothing before that.
package struct ApplyOperation: Sendable {
  private let session: ClusterSession
  private let timeout: Duration
  private let verifies: Bool
  private let agrees: @Sendable (ClusterPlan) async throws -> Bool

  package enum Outcome: Sendable {
    /// Everything matched the spec already; `checks` are those that an earlier run did not pass.
    case unchanged(ClusterPlan, checks: [Check], LeftOut)
    case declined
    /// `checks` is empty if they were not wanted, or if the cluster still waits for a pod network.
    case applied(ClusterPlan, checks: [Check], LeftOut)
  }

  /// `timeout` is the time limit for each health check, and `agrees` asks the user to confirm the plan.
  package init(
    _ session: ClusterSession,
    timeout: Duration,
    verifies: Bool,
    agrees: @escaping @Sendable (ClusterPlan) async throws -> Bool
  ) {
    self.session = session
    self.timeout = timeout
    self.verifies = verifies
    self.agrees = agrees
  }

  package func run() async throws -> Outcome {
    try await session.exclusively(createsState: false) { try await apply() }
  }

  private func apply() async throws -> Outcome {
    var applied: ClusterPlan?
    // Users agree to all upgrades at once, and to the objects that these plans replace.
    var upgradesLeft = 0
    var replaced: Set<String> = []
    var hostsHaveLeft = false
    // Whether the user has agreed to the next plan: the others forget the hosts that have left.
    var isAgreed = false
    while true {
      let survey = try await session.surveyor.survey()
      guard !survey.plan.isEmpty else {
        try record(survey)
        try await awaitHealth(survey)
        try await endRestore(survey)
        let checks = try await verify(survey)
        guard let applied else { return .unchanged(survey.plan, checks: checks, LeftOut(survey)) }
        return .applied(applied, checks: checks, LeftOut(survey))
      }
      var isKnown = isAgreed
      if isAgreed {
        await session.events(.note("now the other hosts forget those that have left"))
      } else if upgradesLeft > 0 {
        guard survey.plan.later.count < upgradesLeft else { throw Self.noProgress(survey.plan) }
        await session.events(.note("now the upgrade to \(survey.plan.version)"))
        // Somebody may have changed more of them since.
        isKnown = survey.plan.replacedObjects.isSubset(of: replaced)
      }
      if !isKnown, try await !agrees(survey.plan) {
        return applied.map { .applied($0, checks: [], LeftOut(survey)) } ?? .declined
      }
      replaced.formUnion(survey.plan.replacedObjects)

      try session.createState()
      try record(survey)
      try await applier(survey).apply()
      try session.state.record(managedNodeLabels: nodeMarks(after: survey))
      if let etcd = survey.controlPlane.etcd {
        try session.state.record(etcd: etcd.recordWhenDone(survey.cluster))
      }
      if !session.cluster.isEKS { try session.state.recordHosts(of: survey.cluster, isDone: true) }
      try await endRestore(survey)
      let isFirst = applied == nil
      applied = applied ?? survey.plan
      upgradesLeft = survey.plan.later.count
      isAgreed = !hostsHaveLeft && (survey.departures != nil || survey.leavesPortsOpen)
      if isAgreed {
        hostsHaveLeft = true
        if let departures = survey.departures { try await remove(departures) }
      }
      if isAgreed || upgradesLeft > 0 { continue }
      // A second look is enough: the first plan repaired the cluster, or failed.
      guard isFirst, survey.isPartial else {
        return .applied(applied ?? survey.plan, checks: try await verify(survey), LeftOut(survey))
      }
      await session.events(
        .note("the cluster works again, so all of it can be compared with the spec")
      )
    }
  }

  /// Lets members forget the data that an interrupted restore has moved out of the way.
  ///
  /// etcd works without it now, so no later restore may continue with it.
  private func endRestore(_ survey: Survey) async throws {
    let hosts = survey.facts.filter { $0.value.paths.contains(EtcdRestore.aside) }.keys.sorted()
    guard !hosts.isEmpty else { return }
    _ = try await session.fleet.all(of: hosts) { member in
      try await member.run(
        EtcdRestore.end,
        or: "cannot end the restore",
        remedy: "run the same command again"
      )
    }
  }

  /// Removes hosts that have left the spec.
  private func remove(_ departures: Departures) async throws {
    try session.state.recordLeaving(departures.hosts)
    try await departures.run()
    try session.state.forgetHosts(departures.hosts)
  }

  /// Installs what the hosts need before any component of Kubernetes starts.
  func prepare(_ survey: Survey) async throws {
    try record(survey)
    try await applier(survey).prepare()
  }

  private static func noProgress(_ plan: ClusterPlan) -> Failure {
    Failure(
      .step,
      "the upgrade to \(plan.version) is not complete: some host changed in the meantime",
      why: PlanText.summary(plan),
      remedy: "run the same command again"
    )
  }

  /// Stores the results of the survey, so that an interrupted run can continue.
  private func record(_ survey: Survey) throws {
    let state = session.state
    try state.create()
    for (host, facts) in survey.facts { try state.record(facts, of: host) }
    try survey.controlPlane.save(in: state)
    if verifies, !survey.plan.isEmpty { try state.record(hasPendingChecks: true) }
    if !session.cluster.isEKS {
      try state.recordHosts(of: session.cluster, isDone: survey.plan.isEmpty)
    }
    // Old labels and taints stay on record until they are removed from the nodes.
    let wanted = try nodeMarks(after: survey)
    try state.record(
      managedNodeLabels: survey.plan.isEmpty
        ? wanted : state.managedNodeLabels().merging(wanted) { $0.union($1) }
    )
  }

  /// The labels and taints that nodes have after a run: those that were left out keep the old ones.
  private func nodeMarks(after survey: Survey) throws -> [String: ManagedNodeLabels] {
    let old = try session.state.managedNodeLabels().filter { survey.skipped.contains($0.key) }
    return ManagedNodeLabels.wanted(by: session.cluster).merging(old) { $0.union($1) }
  }

  /// Waits for nodes and workloads, because a host can match the spec and still not work.
  private func awaitHealth(_ survey: Survey) async throws {
    let applier = applier(survey)
    if session.cluster.isEKS { try await applier.awaitJoined() }
    try await applier.awaitRollouts()
  }

  /// Runs the checks, unless they have passed since the last change.
  private func verify(_ survey: Survey) async throws -> [Check] {
    guard verifies, try session.state.hasPendingChecks(),
      try await !applier(survey).gate.lacksNetwork(survey.workers)
    else { return [] }
    await session.events(.phase("verify"))
    let checks = try await VerifyOperation(session)
      .run(survey.controlPlane, without: survey.skipped)
    try session.state.record(hasPendingChecks: !checks.allSatisfy(\.passed))
    return checks
  }

  private func applier(_ survey: Survey) -> Applier {
    Applier(
      survey: survey,
      fleet: session.fleet,
      gate: Gate(
        clients: survey.controlPlane.clients,
        timeout: timeout,
        nodeNames: survey.facts.nodeNames,
        awaitsNetwork: survey.objects.awaitsNetwork,
        events: session.events
      ),
      state: session.state,
      journal: Journal(folder: session.state, run: String(Int(Date().timeIntervalSince1970))),
      events: session.events
    )
  }
}
