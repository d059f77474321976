// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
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
    try await session.withAppliedSpec(.editState) { current in
      guard try current.state.read().patching?.phase == .halted else { return false }
      try Self(current, timeout: timeout).set(.idle)
      return true
    }
  }

  /// - Throws: `PatchDelay` unless patches have halted, or another run has the lock.
  func run(_ clients: ClusterClients) async throws {
    guard let wanted = session.cluster.maintenance.patches else { return }
    // An unfinished run must be able to continue while the API is down.
    let status: MaintenanceStatus? = try? await MaintenanceStatus(readFrom: clients)
    let release: KubernetesVersion? = await nextRelease(wanted, after: status, clients)
    let record: PatchRecord = try session.state.read().patching ?? PatchRecord()
    guard record.phase != .idle || wanted.window.contains(.now()) else { return }
    do { try await run(wanted, installing: release, from: record, clients) } catch {
      guard !Task.isCancelled, !(error is CancellationError), (error as? Failure)?.kind != .locked,
        try session.state.read().patching?.phase != .halted
      else { throw error }
      let delay: PatchDelay = PatchDelay(description: String("\(error)".prefix(2000)))
      try? await MaintenanceStatus.write(delay.description, as: .patchDelay, to: clients)
      throw delay
    }
    guard status == nil || status?.patchDelay != nil else { return }
    try? await MaintenanceStatus.write(String?.none, as: .patchDelay, to: clients)
  }

  /// Notes what the sources announce, and returns the release that is due.
  ///
  /// The next run repeats a note that the API has not taken.
  private func nextRelease(
    _ wanted: PatchSpec,
    after status: MaintenanceStatus?,
    _ clients: ClusterClients
  ) async -> KubernetesVersion? {
    guard let status else { return nil }
    let running: KubernetesVersion = session.cluster.kubernetes.version
    let newest: KubernetesVersion? = await session.stateReader.announcedPatch(
      after: running,
      within: .seconds(20)
    )
    let hasSite: Bool = session.cluster.artifacts.sources.contains { source in
      switch source {
      case .published, .mirror: true
      case .directory, .bundle, .build: false
      }
    }
    let since: Timestamp? = newest == nil && hasSite ? status.unlistedSince ?? .now() : nil
    if since != status.unlistedSince {
      try? await MaintenanceStatus.write(since?.seconds, as: .unlistedSince, to: clients)
    }
    guard let newest else { return nil }
    var choice: PatchChoice = status.patches
    choice.note(newest, at: .now())
    if choice != status.patches {
      try? await MaintenanceStatus.write(choice, as: .patches, to: clients)
    }
    return choice.release(after: running, days: wanted.minimumAge, at: .now())
  }

  private func run(
    _ wanted: PatchSpec,
    installing release: KubernetesVersion?,
    from record: PatchRecord,
    _ clients: ClusterClients
  )
    async throws
  {
    switch record.phase {
    // Throw, so that `status` shows the halt even on machines with an outdated state.
    case .halted: throw UnfinishedOperation.haltedPatch(reason: record.reason).refusal
    case .upgrading where record.spec == specDigest:
      // Resume even outside the maintenance window, because a half-upgraded cluster is worse.
      return try await guarded(.finishPatch, from: record) {
        try await $0.upgrade(to: session.cluster.kubernetes.version)
      }
    case .rebooting where record.spec == specDigest:
      return try await guarded(.finishPatch, from: record) { try await $0.reboot(clients) }
    case .upgrading, .rebooting:
      return try await guarded(.editState, from: record) { try $0.set(.idle) }
    case .idle: break
    }
    let isBehind: Bool = try await hasOutdatedMembers(clients)
    guard release != nil || isBehind || wanted.reboots else { return }
    let (hosts, findings) = try await StatusOperation(session).run()
    guard !findings.contains(where: \.isAboutAnotherRun) else {
      throw Failure(.locked, "another run is changing this cluster")
    }
    let due: [String] = hosts.filter { $0.rebootReasons != nil }.map(\.name)
    let rebooted: [String] = try await MaintenanceStatus(readFrom: clients).rebooted
    if !rebooted.allSatisfy(due.contains) {
      try await MaintenanceStatus.write(rebooted.filter(due.contains), as: .rebooted, to: clients)
    }
    let reboots: Bool = wanted.reboots && !due.allSatisfy(rebooted.contains)
    // Reboots come first, because a member may stay behind for ever.
    let target: KubernetesVersion? =
      release ?? (isBehind && !reboots ? session.cluster.kubernetes.version : nil)
    guard target != nil || reboots else { return }
    if let blocker = try fault(in: findings) ?? session.refusal(of: .patch)?.what {
      throw Failure(.state, "patches and reboots wait for a healthy cluster", why: blocker)
    }
    try await guarded(.patch, from: record) { operation in
      try await operation.requireNoDrift()
      guard let target else { return try await operation.reboot(clients) }
      let broken: [Finding] = findings.filter { $0.severity == .broken }
      try await operation.upgrade(to: target, unverified: Set(broken.compactMap(\.host)))
    }
  }

  /// Whether a member works with an older kubelet, because it has missed a patch.
  private func hasOutdatedMembers(_ clients: ClusterClients) async throws -> Bool {
    let members: [String] = session.cluster.members.filter(\.hasJoined).map(\.name)
    guard !members.isEmpty else { return false }
    return try await clients.nodes(members).filter { $0.ready && !$0.isCordonedByOthers }
      .compactMap { KubernetesVersion.reported($0.kubeletVersion) }
      .contains { $0 < session.cluster.kubernetes.version }
  }

  private var specDigest: Digest { Digest(of: session.specText ?? "") }

  /// Returns the first broken finding, ignoring those about members and about the service itself.
  private func fault(in findings: [Finding]) -> String? {
    findings.first {
      $0.severity == .broken && !$0.isAboutMaintenance
        && !session.cluster.kind(of: $0.host).isDisposable
    }?.title
  }

  /// Members may differ from the spec, because a patch brings them along.
  private func requireNoDrift() async throws {
    func drift(skipping failed: [String: Failure]) async throws -> ClusterPlan? {
      let run = RunContext(.up, in: .infrastructure, failed: failed)
      let found: ObservedState = try await session.stateReader.observer(for: run).observe()
        .observedState
      let plan: ClusterPlan = try Planner.plan(found, for: .up)
      return plan.isEmpty && RunLeftovers(found).blockers.isEmpty ? nil : plan
    }
    guard try await drift(skipping: [:]) != nil else { return }
    var members: [String: Failure] = [:]
    for host in session.cluster.members {
      members[host.name] = Failure(.step, host: host.name, "is not compared")
    }
    guard let plan = try await drift(skipping: members) else { return }
    throw Failure(
      .state,
      "\(plan.cluster) does not match its spec, and a patch would change that too",
      why: PlanText.summary(plan),
      remedy: "run `kubewright up`"
    )
  }

  /// Runs `body` with the locks, if `record` is still current.
  ///
  /// A regression halts all later runs.
  private func guarded(
    _ kind: OperationKind,
    from record: PatchRecord,
    _ body: (Self) async throws -> Void
  ) async throws {
    try await session.withAppliedSpec(kind) { current in
      guard try current.state.read().patching ?? PatchRecord() == record else {
        throw Failure.overtaken
      }
      let operation: Self = Self(current, timeout: timeout)
      let live: [HostSpec] = await operation.reportingMembers()
      do { try await body(operation) } catch {
        if !Task.isCancelled, !(error is CancellationError) {
          try await operation.settle(after: error, withMembers: live)
        }
        throw error
      }
    }
  }

  /// Returns the members whose nodes are not silent.
  private func reportingMembers() async -> [HostSpec] {
    guard !session.cluster.members.isEmpty,
      let clients = try? await session.stateReader.recordedControlPlane().clients,
      let nodes = try? await OpenGroupClient(clients).nodes()
    else { return session.cluster.members }
    return session.cluster.members.filter { nodes[$0.name].map { $0.silentSince == nil } ?? false }
  }

  /// Records what follows from `error`; the `members` were there when the run began.
  private func settle(after error: any Error, withMembers members: [HostSpec]) async throws {
    let record: StateRecord = try session.state.read()
    guard record.patching?.phase ?? .idle != .idle else { return }
    let all: Set<String> = Set(session.cluster.members.map(\.name))
    let lost: Set<String> = try await OpenGroupState.silent(members, session.source.connect)
    let fault: PatchFault = PatchFault(
      error,
      record,
      PatchFault.Members(all: all, absent: all.subtracting(members.map(\.name)), lost: lost)
    )
    // Without the lock, the record belongs to another run.
    guard fault != .passing, (try? await session.state.confirmLock(writes: false)) != nil else {
      return
    }
    guard fault == .regression else { return try withdraw() }
    try set(.halted, reason: String("\(error)".prefix(2000)))
  }

  /// Removes the record of a run that has left no host half changed.
  ///
  /// An unfinished run would continue outside the window, and an unfinished upgrade blocks joins and
  /// renewals.
  private func withdraw() throws {
    let running: KubernetesVersion = session.cluster.kubernetes.version
    try session.state.update { record in
      if let release = record.unfinishedRun?.upgrade {
        // A continued run no longer knows the previous release.
        guard release != running else { return }
        record.unfinishedRun = nil
        record.patching?.release = running
      }
      record.reboot = nil
      record.patching?.phase = .idle
    }
  }

  private func upgrade(to release: KubernetesVersion, unverified: Set<String> = []) async throws {
    var cluster: ClusterSpec = session.cluster
    cluster.kubernetes.version = release
    let next: ClusterSession = session.with(cluster)
    let approval: Approval = Approval(allowsLosses: false) { plan in
      await next.events(.note("installing Kubernetes \(release)"))
      await next.events(.follows(plan))
      try set(.upgrading, release: release)
      return true
    }
    var operation: ApplyOperation =
      ApplyOperation(
        next,
        in: .infrastructure,
        timeout: timeout,
        verifies: true,
        approval: approval
      )
    operation.unverified = unverified
    var outcome: ApplyOperation.Outcome = .declined
    let step: ProcedureStep = ProcedureStep("install \(release)") {
      outcome = try await operation.run()
    }
    let regressions: [Failure]? = try await next.carryOut(
      Procedure(plan: release, steps: [step], comparesPodsExcept: []),
      timeout: timeout
    )
    var problems: [String] = (regressions ?? []).map(\.description)
    var missed: [Failure] = []
    switch outcome {
    case .applied(_, let checks, let left), .unchanged(_, let checks, let left):
      // The kinds of these errors tell whether another attempt may reach the hosts.
      let skipped: [Failure] = cluster.listedHosts.compactMap { left.failures[$0.name] }
      guard skipped.isEmpty || !problems.isEmpty else { throw Failures(skipped) }
      problems +=
        left.blockers + checks.filter(\.isBroken).map { "\($0.subject): \($0.detail)" }
      missed = left.brokenMembers.compactMap { left.members[$0] }
    case .declined: break
    }
    try await finish(problems, "the upgrade to \(release)")
    // The run has ended, so this error halts nothing.
    guard missed.isEmpty else {
      throw Failure(
        .step,
        "some members have not got Kubernetes \(release)",
        why: missed.map(\.description).joined(separator: "\n")
      )
    }
  }

  private func reboot(_ clients: ClusterClients) async throws {
    var operation: RebootOperation =
      RebootOperation(session, RebootRequest(isIfNeeded: true), timeout: timeout)
    operation.isService = true
    let left: RunLeftovers = try await operation.run { _ in
      await session.events(.note("rebooting the hosts that need it"))
      try set(.rebooting)
      return true
    }
    // A host that still needs a reboot must not get one every 15 minutes: a listed host halts
    // patches, and a member starts no further run. Members that have joined meanwhile have had none.
    let due: [String] = try await StatusOperation(session.current()).run().hosts
      .filter { $0.rebootReasons != nil && session.fleet[$0.name] != nil }.map(\.name)
    let members: [String] = due.filter { session.cluster.kind(of: $0).isDisposable }
    try await MaintenanceStatus.write(members, as: .rebooted, to: clients)
    let again: [String] = due.filter { !members.contains($0) }.map { "\($0) still needs a reboot" }
    try await finish(left.leftovers.map(\.description) + again, "the reboots")
  }

  private func finish(_ problems: [String], _ run: String) async throws {
    let after: Self = Self(try await session.current(), timeout: timeout)
    var fault: String? = problems.first
    // Services that have just restarted need a moment.
    for attempt in 0..<4 where problems.isEmpty {
      if attempt > 0 { try await Time.sleep(for: .seconds(20)) }
      fault = after.fault(in: try await StatusOperation(after.session).run().findings)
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
