// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import PKI
package import Planner
import Spec
import Values
import Verify

/// Replaces a cluster's data, on the same hosts or on new ones: validate, confirm, prepare, switch,
/// finish.
///
/// Pods on surviving hosts keep running, unless their volumes are restored.
package struct RestoreOperation: Sendable {
  private struct Proposal {
    let plan: ClusterPlan
    let record: RestoreRecord
    let data: RestoreDataReport
    let validator: RestoreValidator
  }

  private let session: ClusterSession
  private let input: RestoreInput
  private let timeout: Duration
  private let mayContinue: Bool

  /// Without `mayContinue`, the restore starts over even if the last restore had the same source.
  package init(
    _ session: ClusterSession,
    from input: RestoreInput,
    timeout: Duration,
    mayContinue: Bool = true
  ) {
    self.session = session
    self.input = input
    self.timeout = timeout
    self.mayContinue = mayContinue
  }

  /// Validates the data, passes the plan to `show`, and leaves nothing behind.
  package func dryRun(show: @escaping @Sendable (ClusterPlan) async -> Void) async throws {
    try await exclusively { operation in
      _ = try await operation.propose(isDryRun: true) { [input] in
        try await input.volumes?.verify()
        await show($0)
        return false
      }
    }
  }

  /// - Throws: `Failure` or `Failures`, which report the restore's progress.
  package func run(verifies: Bool = true, agrees: @escaping ApplyOperation.Consent) async throws
    -> ApplyOperation.Outcome
  {
    try await exclusively { operation in
      do {
        let outcome: ApplyOperation.Outcome =
          try await operation.restore(verifies: verifies, agrees: agrees)
        if let left = operation.unfinished {
          await session.events(.note("\(left.failure(.state))"))
        }
        return outcome
      } catch {
        throw await operation.explained(error)
      }
    }
  }

  private func exclusively<Value: Sendable>(_ body: (Self) async throws -> Value) async throws
    -> Value
  {
    try await session.exclusively(.restore) {
      try await body(Self($0, from: input, timeout: timeout, mayContinue: mayContinue))
    }
  }

  /// The restore that has stopped the cluster, or else this one if it has yet to finish.
  private var unfinished: RestoreRecord? {
    guard let record = try? session.state.read().unfinishedRestore else { return nil }
    return record.phase == .stopped || record.source.isSame(as: input.source) ? record : nil
  }

  private func explained(_ error: any Error) async -> any Error {
    var failures: [Failure] = Failures(in: error).failures
    if let unfinished, let kind = failures.first?.kind, !Task.isCancelled {
      if unfinished.phase == .serving,
        let hooks = try? await session.stateReader.recordedControlPlane().clients.restoreBlocker(
          kind
        )
      {
        failures.append(hooks)
      }
      return Failures(failures + [unfinished.failure(kind)])
    }
    await session.events(
      .note(unfinished.map { "\($0.failure(.state))" } ?? "this run has stopped nothing")
    )
    return error
  }

  private func restore(verifies: Bool, agrees: @escaping ApplyOperation.Consent) async throws
    -> ApplyOperation.Outcome
  {
    if mayContinue, let record = unfinished, record.phase != .stopped {
      await session.events(
        .note(
          "the data has been in place since the restore of \(record.stamp), and this run only "
            + "finishes that restore; to replace the data once more, add --again"
        )
      )
      // Ask for approval again, because the spec may have changed since the interrupted run.
      return try await finish(record, Approval(agrees: agrees), verifies: verifies)
    }
    guard let proposal = try await propose(isDryRun: false, agrees) else { return .declined }
    let record: RestoreRecord = proposal.record
    do {
      try input.installKeys(for: proposal.data, in: session)
      try await take(\.preparation, of: record)
      if let backup = input.volumes, let placements = record.volumes {
        try await volumeRestore.receive(placements, from: backup)
      }
      try await take(\.switching, of: record)
    } catch {
      if unfinished?.id != record.id {
        await proposal.validator.discard(withBinaries: false)
        await volumeRestore.discard(record.volumes ?? [])
      }
      throw error
    }
    await session.events(.note("etcd's data is restored"))
    var agreement: ApprovedChanges = .procedure
    agreement.add(proposal.plan)
    return try await finish(record, Approval(of: agreement, agrees: agrees), verifies: verifies)
  }

  /// Returns nil if the user declines.
  private func propose(isDryRun: Bool, _ agrees: ApplyOperation.Consent) async throws -> Proposal? {
    _ = try input.source.seed(in: session.cluster)
    let stateReader: StateReader = try input.stateReader(in: session)
    let keys: AvailableKeys = try input.heldKeys(stateReader)
    let observer = RestoreObserver(stateReader)
    if unfinished?.phase != .stopped { try await observer.checkFiles() }
    let (found, begun, earlier) = try await observer.observe(input.source, mayContinue: mayContinue)
    let observedState: ObservedState = found.observedState
    let present: Set<String>? = try await observer.presentNames(found)
    var record: RestoreRecord = begun
    if unfinished?.phase != .stopped { record.hadAPI = present != nil }

    let validator = RestoreValidator(observedState, record, stateReader)
    do {
      try await Applier(found, stateReader, timeout: timeout).run(observedState.delivery)
      await session.events(.phase("validate the data on \(record.seed)"))
      let data: RestoreDataReport =
        if let earlier { earlier } else { try await validator.validate(upload: input.upload()) }
      if case .snapshot = input.source { record.snapshotRevision = data.revision }
      let last: RestoreRecord? = mayContinue ? try session.state.read().lastRestore : nil
      let repeated: Failure? = last?.refusalToRepeat(from: input.source, with: data)
      // Allow a dry run, because validating the data is useful even after it has been restored.
      if let repeated, !isDryRun { throw repeated }
      var validation = RestoreValidation(
        of: input.source,
        data: data,
        keys: keys,
        cameWithKeys: input.cameWithKeys,
        recorded: try input.release(record),
        installed: try await observer.installedRelease(found),
        present: present
      )
      var volumeWarnings: [String] = []
      if let saved = input.volumes?.saved {
        let fleet: Fleet = session.fleet.guarded(by: observedState)
        (validation.volumes, volumeWarnings) =
          try await VolumeRestore(stateReader: stateReader, fleet: fleet, events: session.events)
          .plan(saved)
      }
      if !validation.volumes.placements.isEmpty { record.volumes = validation.volumes.placements }
      var plan: ClusterPlan = try Planner.plan(
        observedState,
        restoring: record,
        validation,
        at: .now()
      )
      if let repeated {
        plan.warnings.append(
          """
          \(repeated.what), so a second run keeps the data; only --again discards the writes since \
          then
          """
        )
      }
      plan.warnings += volumeWarnings
      plan.warnings += session.addresses.warnings + session.cluster.keptDefaultWarnings
      plan.warnings += session.stateReader.previous.members.map {
        "\($0.spec.name) is not in the spec, so the restore does not stop it: keep it off, or wipe it"
      }
      if try await agrees(plan) {
        return Proposal(plan: plan, record: record, data: data, validator: validator)
      }
    } catch {
      if earlier == nil { await validator.discard(withBinaries: isDryRun) }
      throw error
    }
    if earlier == nil { await validator.discard(withBinaries: true) }
    return nil
  }

  private func take(_ steps: (RestoreOrder) -> [Step], of record: RestoreRecord) async throws {
    let found: ObservedCluster = try await RestoreObserver(session.stateReader).observe(record)
    try await Applier(found, session.stateReader, timeout: timeout)
      .run(steps(RestoreOrder(found.observedState, record)))
  }

  private func finish(_ record: RestoreRecord, _ approval: Approval, verifies: Bool) async throws
    -> ApplyOperation.Outcome
  {
    func apply(_ intent: Intent, verifies: Bool) async throws -> ApplyOperation.Outcome {
      try await ApplyOperation(
        session,
        for: intent,
        timeout: timeout,
        verifies: verifies,
        approval: approval
      ).run()
    }
    await session.events(.phase("finish the restore"))
    if verifies { try session.state.record(hasPendingChecks: true) }
    if record.phase != .started {
      try await placeVolumes(of: record)
      try await noteEmptiedVolumes()
      if case .declined = try await apply(.startRestored, verifies: false) { return .declined }
      let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
      _ = try await clients.restartDNS(session.cluster.addons.dns)
      try session.state.update { $0.restore?.phase = .started }
    }
    switch try await apply(.finishRestore, verifies: verifies) {
    case .declined: return .declined
    case .applied(let plan, let checks, var left), .unchanged(let plan, let checks, var left):
      let volumes: VolumeCheck.Result = try await volumeCheck().run(
        without: Set(left.failures.keys),
        emptied: session.state.read().restore?.emptiedVolumes ?? [:]
      )
      left.lostVolumes = volumes.lost.map(\.failure)
      left.leftovers += volumes.unknown.sorted { $0.key < $1.key }.map(\.value)
      // Mark the restore as ended only on full success. Repeating a failed command then resumes it,
      // instead of restoring again and discarding newer writes. No repetition brings a volume back.
      if left.reasons.isEmpty, checks.allSatisfy(\.passed) {
        try session.state.update { $0.restore?.phase = .ended }
        let hasVolumes: Bool = volumes.lost.isEmpty && volumes.unknown.isEmpty
        await session.events(
          .note(
            hasVolumes
              ? "the data is restored, and the restore of \(record.stamp) is complete"
              : "the restore of \(record.stamp) has ended, but volumes are missing"
          )
        )
      }
      await session.events(.note("members that had data keep it in \(record.previousData)"))
      return .applied(plan, checks: checks, left)
    }
  }

  private var volumeRestore: VolumeRestore { VolumeRestore(session) }

  private func placeVolumes(of record: RestoreRecord) async throws {
    guard let placements = record.volumes else { return }
    if input.volumes == nil {
      await volumeRestore.discard(placements)
    } else {
      try await volumeRestore.place(placements, stamp: record.stamp)
    }
    try session.state.update { $0.restore?.volumes = nil }
    try await session.state.share()
  }

  private func volumeCheck() async throws -> VolumeCheck {
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    return try VolumeCheck(session.stateReader, clients, limit: .seconds(30))
  }

  /// Records them before the kubelets start, so that a run that continues this one knows them too.
  private func noteEmptiedVolumes() async throws {
    let found: [String: String]
    do { found = try await volumeCheck().volumesThatStartEmpty() } catch let failure as Failure {
      // The API server of an interrupted restore may need the next steps to start again.
      return await session.events(
        .note("warning: cannot tell whether hostPath volumes start empty: \(failure)")
      )
    }
    guard !found.isEmpty else { return }
    try session.state.update { record in
      let earlier: [String: String] = record.restore?.emptiedVolumes ?? [:]
      record.restore?.emptiedVolumes = earlier.merging(found) { $1 }
    }
  }
}
