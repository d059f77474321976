// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Catalog
import Charts
import Components
import Engine
import Essentials
import Findings
import Operations
import PKI
import Planner
import Platform
import Resources
import Spec
import Synchronization
import Values

/// An unpacked backup, because the simulation encrypts nothing.
struct SimulatedBackup {
  let directory: String
  let credentials: SimulatedCredentials.State
  /// The writes that it has.
  let marks: Set<Int>
}

/// Somebody who runs commands with a state directory of their own.
struct SimulatedOperator {
  enum Outcome: Equatable, CustomStringConvertible {
    case applied
    case unchanged
    /// The operator was killed.
    case killed
    /// It refused or failed, with its error and what that recommends.
    case failed(String, [Remedy.Action])
    /// An error that no user should see.
    case broken(Invariant, String)

    var description: String {
      switch self {
      case .applied: "applied"
      case .unchanged: "unchanged"
      case .killed: "killed"
      case .failed(let error, _), .broken(_, let error): "failed: \(error)"
      }
    }
  }

  private static let timeout = Duration.seconds(60)

  let world: World
  let credentials: SimulatedCredentials
  let state: StateDirectory
  private let records: SimulatedRecords
  private let directory: String
  let backup: SimulatedBackup?

  init(
    world: World,
    directory: String,
    clock: SimulatedClock,
    credentials: SimulatedCredentials.State = SimulatedCredentials.State(),
    records: SimulatedRecords.Records = SimulatedRecords.Records(),
    backup: SimulatedBackup? = nil,
    keyring: SimulatedKeyring? = nil
  ) {
    self.world = world
    self.backup = backup
    self.directory = directory
    try? FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    var state = StateDirectory(besideSpec: "\(directory)/cluster.yaml", cluster: "simulated")
    self.records = SimulatedRecords(records)
    if Simulation.keepsRecordsInMemory { state.records = self.records }
    self.state = state
    self.credentials = SimulatedCredentials(
      directory: state.pki,
      clock: clock,
      state: credentials,
      backup: backup?.credentials,
      keyring: keyring
    )
  }

  /// Returns somebody with the same state directory in another world.
  func copy(in other: String, with world: World, _ clock: SimulatedClock) -> Self {
    let parent = String(other[..<(other.lastIndex(of: "/") ?? other.endIndex)])
    try? FileManager.default.createDirectory(atPath: parent, withIntermediateDirectories: true)
    try? FileManager.default.copyItem(atPath: directory, toPath: other)
    return Self(
      world: world,
      directory: other,
      clock: clock,
      credentials: credentials.present,
      records: records.present,
      backup: backup
    )
  }

  /// Returns the same person with the backup that `backUp` has just made.
  func keepingBackup(with marks: Set<Int>, _ clock: SimulatedClock) -> Self {
    let kept = "\(directory)-backup-\(marks.count)"
    try? FileManager.default.removeItem(atPath: kept)
    try? FileManager.default.moveItem(atPath: newBackup, toPath: kept)
    let present = credentials.present
    return Self(
      world: world,
      directory: directory,
      clock: clock,
      credentials: present,
      records: records.present,
      backup: SimulatedBackup(directory: kept, credentials: present, marks: marks),
      keyring: credentials.keyring
    )
  }

  private var newBackup: String { "\(directory)-backup" }

  func backUp(_ session: ClusterSession) async throws {
    try? FileManager.default.removeItem(atPath: newBackup)
    try FileManager.default.createDirectory(atPath: newBackup, withIntermediateDirectories: true)
    try await BackupOperation(session, spec: "").withSnapshot(in: newBackup) {
      try $0.state.export(into: newBackup)
    }
    let pki: String = StateDirectory(unpackedIn: newBackup).pki
    let saved: SimulatedCredentials.State =
      credentials.keyring?.read(in: pki) ?? credentials.present
    await world.checkBackup("\(newBackup)/etcd.db", keys: saved.keys + saved.retiredKeys)
  }

  private func restore(_ command: Command, _ session: ClusterSession) throws -> RestoreOperation {
    let input =
      if case .restoreFrom(let host, let isSnapshot) = command.withoutAgain {
        RestoreInput(host: host, snapshot: isSnapshot ? World.snapshotPath : nil)
      } else {
        try RestoreInput(backup: "backup", unpackedIn: unpacked())
      }
    let mayContinue = command == command.withoutAgain
    return RestoreOperation(session, from: input, timeout: Self.timeout, mayContinue: mayContinue)
  }

  /// Real restores are more than a second apart.
  private static let seconds = Atomic<Int64>(0)

  /// A restore moves files out of the directory with the unpacked backup.
  private func unpacked() throws -> String {
    let copy = "\(directory)-unpacked"
    try? FileManager.default.removeItem(atPath: copy)
    try FileManager.default.copyItem(atPath: backup?.directory ?? "", toPath: copy)
    return copy
  }

  /// Runs a command as the command line does, against the simulated hosts.
  ///
  /// The state directory keeps `text` in place of the spec's text.
  /// - Returns: how it ended, whether there was no plan to agree to, and how much it did.
  func run(_ command: Command, _ cluster: ClusterSpec, text: String, _ review: Review? = nil) async
    -> (Outcome, wroteNothing: Bool, CrashInjector.Extent)
  {
    let hasAgreed = Atomic(false)
    let fuse = await CrashInjector(killsBefore: world.faults.killsBeforeEffect)
    let copies = await world.copies
    let outcome = await CrashInjector.$current.withValue(fuse) {
      await attempt(command, cluster, text) { session in
        try await perform(command, session, review) { hasAgreed.store(true, ordering: .relaxed) }
      }
    }
    await world.checkCopies(since: copies)
    return (fuse.isBlown ? .killed : outcome, !hasAgreed.load(ordering: .relaxed), fuse.extent)
  }

  func attempt(
    _ command: Command,
    _ cluster: ClusterSpec,
    _ text: String,
    _ work: (ClusterSession) async throws -> Outcome
  ) async -> Outcome {
    await world.beginRun(Expectation(of: command, pods: cluster.upgrade.pods))
    let before = await world.wantedServices(of: cluster)
    do {
      return try await withSession(cluster, text, work)
    } catch is CancellationError {
      return .killed
    } catch {
      let failures = Failures(in: error).failures
      guard !failures.isEmpty else { return .broken(.errorsAreForUsers, "\(error)") }
      if failures.contains(where: {
        [.invalidInput, .preflight, .state, .artifact].contains($0.kind)
      }) {
        await world.checkNothingStopped(.refusalsStopNothing, of: cluster, since: before)
      }
      return Self.outcome(of: failures)
    }
  }

  func withSession<Value: Sendable>(
    _ cluster: ClusterSpec,
    _ text: String,
    lockTimeout: Duration = .zero,
    _ work: (ClusterSession) async throws -> Value
  ) async throws -> Value {
    try await Self.$current.withValue(self) { try await open(cluster, text, lockTimeout, work) }
  }

  private func open<Value: Sendable>(
    _ cluster: ClusterSpec,
    _ text: String,
    _ lockTimeout: Duration,
    _ work: (ClusterSession) async throws -> Value
  ) async throws -> Value {
    let world = world
    let sources = await world.sources
    var inputs = ReaderInputs(
      credentials: credentials,
      binaries: { cluster in
        try SimulatedBinaries.binaries(
          cluster.kubernetes.version,
          etcd: Etcd.version(for: cluster),
          from: sources
        )
      },
      newestPatch: { KubernetesVersion($0.major, $0.minor, 1) },
      resources: SimulatedRendering.resources,
      servers: { address, authority, certificate in
        { method, path, body in
          try await world.answer(address, authority, certificate, method, path, body)
        }
      }
    )
    // Simulated hosts run no script of the diagnosis.
    inputs.faults = { _ in [] }
    inputs.canVerify = false
    inputs.announcedPatch = { await world.pool?.announcedPatch }
    inputs.shell = { await world.witness(.ran($0)) }
    inputs.now = { Timestamp(seconds: Self.seconds.add(1, ordering: .relaxed).newValue) }
    inputs.charts = { SimulatedChart.load($0, in: world) }
    return try await ClusterSession.with(
      cluster,
      text: text,
      state: state,
      artifacts: ArtifactStore(cache: state.path + "/artifacts"),
      lockTimeout: lockTimeout,
      fleet: { cluster.openGroups.isEmpty ? fleet($0) : world.connect(to: $0) },
      events: { event in
        if Self.isShown, case .follows(let plan) = event { print(PlanText.render(plan, .brief)) }
        if Self.isShown, case .note(let text) = event { print(text) }
        if case .phase = event, let interlude = Self.interlude {
          await Self.$interlude.withValue(nil) { await interlude.run() }
        }
        guard case .note(let text) = event else { return }
        await world.log(credentials.keyring == nil ? text : "\(name): \(text)")
        _ = await world.checkRequestForPull(in: text, to: self)
      },
      artifactEvents: { _ in },
      inputs: inputs,
      work
    )
  }

  /// For people who look into a sequence.
  @TaskLocal static var isShown = false

  struct Interlude: Sendable {
    let run: @Sendable () async -> Void
  }

  /// What somebody else does whenever the command begins a phase.
  @TaskLocal static var interlude: Interlude?

  struct PlanReader: Sendable {
    let read: @Sendable (ClusterPlan) -> Void
  }

  /// Gets each plan of `up` that the operator agrees to.
  @TaskLocal static var review: PlanReader?

  private func perform(
    _ command: Command,
    _ session: ClusterSession,
    _ review: Review?,
    _ onAgreement: @escaping @Sendable () -> Void
  ) async throws -> Outcome {
    switch command {
    case .upWithPlan:
      guard let review else { return .unchanged }
      if review.isCurrent { await world.agree(to: review.plan) }
      let saved = try await ReviewedPlan(review.saved, from: "plan.json", for: session)
      return try await apply(.up, session, Approval(of: saved, show: { _ in }))
    case .up, .upWithoutDestroying, .rebuild, .renew:
      let approval = Approval(allowsLosses: command != .upWithoutDestroying) {
        Self.review?.read($0)
        onAgreement()
        return await world.agree(to: $0)
      }
      return try await apply(command.isUp ? .up : .renew, session, approval, command.rebuilds)
    case .replaceAuthority(let name): try await rotate(.authority(name), session)
    case .replaceSecretsKey: try await rotate(.secretsKey, session)
    case .replaceTokenKey: try await rotate(.tokenKey, session)
    case .revoke(let hosts):
      try await rotate(.revocation(hosts: hosts, includesOperator: hosts.isEmpty), session)
    case .reboot:
      try await RebootOperation(session, RebootRequest(), timeout: Self.timeout).run { plan in
        await world.agree(to: plan)
      }
    case .backUp: try await backUp(session)
    case .saveSnapshots: try await EtcdOperation(session).save()
    case .restoreBackup, .restoreFrom, .again:
      let before = await world.wantedServices(of: session.cluster)
      let outcome = try await restore(command, session).run(verifies: false) {
        await world.checkNothingStopped(.asksWhileRunning, of: session.cluster, since: before)
        return await world.agree(to: $0)
      }
      await world.note(outcome)
    case .dryRun(let tried): try await restore(tried, session).dryRun { _ in }
    case .recover:
      _ = try await RecoverOperation(session, timeout: Self.timeout).run {
        await world.agree(toText: $0.lines.text)
        return true
      }
    case .undoRestore: try await UndoOperation(session, timeout: Self.timeout).run { _ in }
    }
    return .applied
  }

  private func apply(
    _ intent: Intent,
    _ session: ClusterSession,
    _ approval: Approval,
    _ rebuilds: [String] = []
  ) async throws
    -> Outcome
  {
    let operation = ApplyOperation(
      session,
      for: intent,
      timeout: Self.timeout,
      verifies: false,
      approval: approval
    )
    let outcome = try await operation.run(rebuilding: rebuilds)
    await world.note(outcome)
    return if case .unchanged = outcome { .unchanged } else { .applied }
  }

  private func rotate(_ rotation: Rotation, _ session: ClusterSession) async throws {
    let result = try await RotationOperation(session, rotation, timeout: Self.timeout).run { plan in
      await world.agree(toText: plan.lines().text)
      if let pending = plan.pending { await world.agree(to: pending) }
      return true
    } agreesToMore: { [world] in
      await world.agree(to: $0)
    }
    await world.note(result?.outcome)
  }

  /// The command that continues an interrupted replacement; nil if there is none.
  var interrupted: Command? {
    if credentials.encryptionKeyRotation() != .none { return .replaceSecretsKey }
    if credentials.tokenKeyRotation() != .none { return .replaceTokenKey }
    let begun: AuthorityName? = AuthorityName.allCases.first {
      credentials.rotation(of: $0) != .none
    }
    return switch begun.map(RotatedKey.authority) ?? (try? state.read())?.endingRotations?.first {
    case .authority(let name): .replaceAuthority(name)
    case .secrets: .replaceSecretsKey
    case .tokens: .replaceTokenKey
    case nil: nil
    }
  }

  private func fleet(_ hosts: [HostSpec]) -> Fleet {
    Fleet(
      members: hosts.map { host in
        let access = SimulatedAccess(world: world, host: host.ssh?.address ?? "")
        return Fleet.Member(spec: host, transport: access, access: access)
      },
      // One after the other, so that a seed always gives the same run.
      width: 1
    )
  }

  private static func outcome(of failures: [Failure]) -> Outcome {
    let text = failures.map(\.description).joined(separator: "\n")
    let kinds = failures.map(\.kind)
    if kinds.contains(.internalError) { return .broken(.errorsAreForUsers, text) }
    // Runs follow each other, so a lock that is taken was leaked.
    if kinds.contains(.locked) { return .broken(.locksReleased, text) }
    return .failed(text, failures.flatMap(\.actions))
  }
}
