// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Findings
import Planner
import Spec
import Values
import Verify

/// Installs a patch release or reboots hosts, within the window of `maintenance.patches`.
package struct PatchOperation: Sendable {
  private let session: ClusterSession
  private let timeout: Duration

  package init(_ session: ClusterSession, timeout: Duration) {
    self.session = session
    self.timeout = timeout
  }

  /// Allows patches again after a halt; returns false if they have not halted.
  package func resume() async throws -> Bool {
    try await session.withAppliedSpec {
      guard try session.state.read().patching?.phase == .halted else { return false }
      try set(.idle)
      return true
    }
  }

  func run(_ clients: ClusterClients) async throws {
    guard let wanted = session.cluster.maintenance.patches else { return }
    let running: KubernetesVersion = session.cluster.kubernetes.version
    let newest: KubernetesVersion? = await session.stateReader.artifacts.announcedPatch(
      after: running,
      sources: session.cluster.artifacts.sources.map(ArtifactSource.init),
      within: .seconds(20)
    )
    guard let newest else {
      try await run(wanted, installing: nil)
      throw Failure(
        .artifact,
        "no source names the newest patch of Kubernetes \(running.minor)",
        remedy: "make `published` or a mirror the first of spec.artifacts.sources, and check that "
          + "the service reaches it"
      )
    }
    let known: PatchChoice = try await MaintenanceStatus(readFrom: clients).patches
    var choice: PatchChoice = known
    choice.note(newest, at: .now())
    if choice != known { try await MaintenanceStatus.write(choice, as: .patches, to: clients) }
    try await run(
      wanted,
      installing: choice.release(after: running, days: wanted.minimumAge, at: .now())
    )
  }

  private func run(_ wanted: PatchSpec, installing release: KubernetesVersion?) async throws {
    let record: PatchRecord = try session.state.read().patching ?? PatchRecord()
    switch record.phase {
    case .halted:
      // Throw, so that `status` shows the halt even on machines with an outdated state.
      throw Failure(
        .state,
        "automatic patches have halted",
        why: record.reason,
        remedy: MaintenanceEvidence.haltRemedy
      )
    case .upgrading where record.spec == specDigest:
      // Resume even outside the maintenance window, because a half-upgraded cluster is worse.
      return try await guarded { try await upgrade(to: session.cluster.kubernetes.version) }
    case .rebooting where record.spec == specDigest: return try await guarded { try await reboot() }
    case .upgrading, .rebooting: return try await guarded { try set(.idle) }
    case .idle: break
    }
    guard wanted.window.contains(.now()), release != nil || wanted.reboots else { return }
    let (hosts, findings) = try await StatusOperation(session).run()
    guard !findings.contains(where: \.isAboutAnotherRun) else {
      throw Failure(.locked, "another run is changing this cluster")
    }
    guard release != nil || hosts.contains(where: { $0.rebootReasons != nil }) else { return }
    let unfinished: [String] =
      try session.unfinishedOperations().isEmpty ? [] : ["a run is unfinished"]
    if let blocker = Self.fault(in: findings) ?? unfinished.first {
      throw Failure(.state, "patches and reboots wait for a healthy cluster", why: blocker)
    }
    try await guarded {
      try await requireNoDrift()
      if let release { try await upgrade(to: release) } else { try await reboot() }
    }
  }

  private var specDigest: Digest { Digest(of: session.specText ?? "") }

  /// Returns the first broken finding, ignoring those about the maintenance service itself.
  private static func fault(in findings: [Finding]) -> String? {
    findings.first { $0.severity == .broken && !$0.isAboutMaintenance }?.title
  }

  private func requireNoDrift() async throws {
    let found: ObservedCluster = try await session.stateReader.observer(
      for: .up,
      in: .infrastructure
    )
    .observe()
    let plan: ClusterPlan = try Planner.plan(found.observedState, for: .up)
    guard !plan.isEmpty || !plan.leftOut.isEmpty else { return }
    throw Failure(
      .state,
      "\(plan.cluster) does not match its spec, and a patch would change that too",
      why: PlanText.summary(plan),
      remedy: "run `kubewright up`"
    )
  }

  /// Runs `body` with the locks; an error after the first change halts all later runs.
  private func guarded(_ body: () async throws -> Void) async throws {
    try await session.withAppliedSpec {
      do { try await body() } catch {
        let hasBegun: Bool = try session.state.read().patching?.phase ?? .idle != .idle
        if hasBegun, !Task.isCancelled, !(error is CancellationError),
          (error as? Failure)?.kind != .locked
        {
          try set(.halted, reason: String("\(error)".prefix(2000)))
          try withdrawUnstartedUpgrade()
        }
        throw error
      }
    }
  }

  /// Removes the record of an upgrade that failed before it changed any server.
  ///
  /// An unfinished upgrade blocks joins and renewals, and a mere failed download must not have that
  /// effect.
  private func withdrawUnstartedUpgrade() throws {
    let running: KubernetesVersion = session.cluster.kubernetes.version
    try session.state.update { record in
      guard let run = record.unfinishedRun, let release = run.upgrade, release != running,
        run.hasChangedServers == false
      else { return }
      record.unfinishedRun = nil
      record.patching?.release = running
    }
  }

  private func upgrade(to release: KubernetesVersion) async throws {
    var cluster: ClusterSpec = session.cluster
    cluster.kubernetes.version = release
    let next: ClusterSession = session.with(cluster)
    let clients: ClusterClients = try await next.stateReader.recordedControlPlane().clients
    let comparison: FinalComparison = FinalComparison(clients, next.stateReader, timeout: timeout)
    let ready: ReadyPodCounts? = try await comparison.readyPods(without: [String]())
    let approval: Approval = Approval(allowsLosses: false) { plan in
      await next.events(.note("installing Kubernetes \(release)"))
      await next.events(.follows(plan))
      try set(.upgrading, release: release)
      return true
    }
    let outcome: ApplyOperation.Outcome = try await ApplyOperation(
      next,
      in: .infrastructure,
      timeout: timeout,
      verifies: true,
      approval: approval
    ).run()
    var problems: [String] = try await comparison.regressions(since: ready).map(\.description)
    switch outcome {
    case .applied(_, let checks, let left), .unchanged(_, let checks, let left):
      problems +=
        left.reasons + checks.filter { !$0.passed }.map { "\($0.subject): \($0.detail)" }
    case .declined: break
    }
    try await finish(next, problems, "the upgrade to \(release)")
  }

  private func reboot() async throws {
    let left: RunLeftovers = try await RebootOperation(
      session,
      RebootRequest(isIfNeeded: true),
      timeout: timeout
    ).run { _ in
      await session.events(.note("rebooting the hosts that need it"))
      try set(.rebooting)
      return true
    }
    // Halt if a host still needs a reboot. Otherwise it would be rebooted every 15 minutes.
    let again: [String] = try await StatusOperation(session).run().hosts
      .filter { $0.rebootReasons != nil }.map { "\($0.name) still needs a reboot" }
    try await finish(session, left.leftovers.map(\.description) + again, "the reboots")
  }

  private func finish(_ after: ClusterSession, _ problems: [String], _ run: String) async throws {
    var fault: String? = problems.first
    // Services that have just restarted need a moment.
    for attempt in 0..<4 where problems.isEmpty {
      if attempt > 0 { try await Time.sleep(for: .seconds(20)) }
      fault = Self.fault(in: try await StatusOperation(after).run().findings)
      if fault == nil { break }
    }
    if let fault { throw Failure(.step, "the cluster is not healthy after \(run)", why: fault) }
    try set(.idle)
    await session.events(.note("finished \(run)"))
  }

  private func set(
    _ phase: PatchRecord.Phase,
    release: KubernetesVersion? = nil,
    reason: String? = nil
  )
    throws
  {
    try session.state.update { record in
      var patching: PatchRecord = record.patching ?? PatchRecord()
      patching.phase = phase
      patching.release = release ?? patching.release
      patching.spec = specDigest
      patching.reason = reason
      record.patching = patching
    }
  }
}
