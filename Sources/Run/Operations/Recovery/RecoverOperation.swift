// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import PKI
import Planner
import Resources
import Spec
import Values

/// Regains control of a running cluster whose state directory is lost, using only the spec and SSH.
///
/// Recovery rotates all CAs. The lost CAs cannot sign anything, so the servers first trust the new
/// CAs in a step that needs no API. Hosts keep their certificates until pods trust both sets.
package struct RecoverOperation: Sendable {
  private let session: ClusterSession
  private let timeout: Duration
  private let mayEndSharing: Bool

  private var state: StateDirectory { session.state }
  private var store: any CredentialStore { session.stateReader.store }
  private var observer: RecoveryObserver { RecoveryObserver(session.stateReader) }

  package init(_ session: ClusterSession, timeout: Duration, mayEndSharing: Bool = false) {
    self.session = session
    self.timeout = timeout
    self.mayEndSharing = mayEndSharing
  }

  /// Returns the user's remaining tasks and the run's leftovers; returns nil and changes nothing
  /// unless the user `agrees`.
  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run(agrees: (RecoveryPlan) async throws -> Bool) async throws -> (
    advice: String, leftOut: RunLeftovers
  )? {
    try RotationSteps.requireOwnKeys(of: session.cluster)
    return try await session.exclusively(.recover) {
      try await Self($0, timeout: timeout, mayEndSharing: mayEndSharing).recover(agrees)
    }
  }

  private func recover(_ agrees: (RecoveryPlan) async throws -> Bool) async throws -> (
    advice: String, leftOut: RunLeftovers
  )? {
    let phase: RecoveryPhase = try firstPhase()
    guard phase == .lockedOut else {
      let (observedState, files) = try await observer.hosts()
      return try await recover(from: phase, observedState, files, agrees)
    }
    // The lost state knew which protections the cluster lacks. Now only the hosts can tell.
    let lenient: ClusterSession = session.with(session.cluster.keeping(SafeDefault.allCases))
    let (observedState, files) = try await RecoveryObserver(lenient.stateReader).hosts()
    let new: ClusterSpec = session.cluster.keeping([])
    let kept: [SafeDefault] = SafeDefault.allCases.filter { (key: SafeDefault) -> Bool in
      key.protects(new) && !files.contains(where: { $0.has(key) })
    }
    let cluster: ClusterSpec = new.keeping(kept)
    return try await Self(session.with(cluster), timeout: timeout, mayEndSharing: mayEndSharing)
      .recover(from: phase, observedState.with(cluster), files, agrees)
  }

  private func recover(
    from phase: RecoveryPhase,
    _ observedState: ObservedState,
    _ files: [RecoverableFiles],
    _ agrees: (RecoveryPlan) async throws -> Bool
  ) async throws -> (advice: String, leftOut: RunLeftovers)? {
    let absent: [String] = observedState.skipped.keys.sorted()
    let surviving: RecoveredCluster? =
      phase == .lockedOut
      ? try RecoveredCluster(observedState, files, hasExpired: store.hasExpired) : nil
    let plan: RecoveryPlan =
      surviving?.plan ?? RecoveryPlan(cluster: session.cluster, phase: phase, absent: absent)
    guard mayEndSharing || !plan.endsSharing else { throw Self.pullFirst }
    // Pods can be counted only with access to the API, so the recovery has two procedures.
    let access: Procedure<RecoveryPlan> = Procedure(
      plan: plan,
      steps: accessSteps(surviving, observedState)
    )
    guard try await session.carryOut(access, timeout: timeout, agrees: agrees) != nil else {
      return nil
    }
    let rotation: Procedure<RecoveryPlan> = Procedure(
      plan: plan,
      steps: rotationSteps(from: phase, without: Set(absent)),
      comparesPodsExcept: Set(absent)
    )
    let regressions: [Failure] = try await session.carryOut(rotation, timeout: timeout) ?? []
    let strays: [Failure] =
      try await session.comparison(without: Set(absent), timeout: timeout).recordedHosts()
    return (plan.advice, RunLeftovers(leftovers: strays + regressions))
  }

  private func accessSteps(_ surviving: RecoveredCluster?, _ observedState: ObservedState)
    -> [ProcedureStep]
  {
    if let surviving {
      return [
        ProcedureStep("create new CAs") { try await takeOver(surviving, observedState) },
        ProcedureStep("regain access") { try await regainAccess(observedState) },
      ]
    }
    guard !observedState.outage.hosts(with: .etcd).isEmpty else { return [] }
    return [
      ProcedureStep("check that unreachable members are down", .reads) {
        _ = try await observer.servers(of: observedState)
      }
    ]
  }

  private static let pullFirst = Failure(
    .state,
    "the control planes have shared state, with all keys",
    remedy: "run `kubewright state pull`, which restarts nothing; only if nobody has its "
      + "passphrase or a state directory, add --lost-passphrase"
  )

  private func firstPhase() throws -> RecoveryPhase {
    if let phase = try state.read().recovery { return phase }
    guard state.hasAuthorities else { return .lockedOut }
    throw Failure(
      .state,
      "\(state.path) has keys, so there is nothing to recover",
      remedy:
        "if somebody has copied them, run `kubewright revoke --operator`; if they are damaged "
        + "or outdated, move that directory aside, and run the same command again"
    )
  }

  private func takeOver(_ surviving: RecoveredCluster, _ observedState: ObservedState) async throws
  {
    try session.createState()
    // Record the recovery first, because that keeps other commands from using incomplete keys.
    try state.update(surviving.complete)
    try store.takeOver(surviving.keys)
    try store.save(try await store.draft(cluster: session.cluster))
    try await SharedState(session).abandon(on: Array(surviving.sharedVersions.keys), observedState)
  }

  private func regainAccess(_ observedState: ObservedState) async throws {
    let (found, order) = try await observer.servers(of: observedState)
    let applier = Applier(found, session.stateReader, timeout: timeout)
    try await saveEtcd(onAnyOf: order.healthyMembers, observedState)
    do {
      try await applier.run(order.steps)
      try await applier.healthCheck.until("the API accepts your credentials", host: nil) {
        try state.record(podSubnets: try await observer.nodes(found).podSubnets)
        return nil
      }
    } catch  where order.healthyMembers.isEmpty && !Failures(in: error).failures.isEmpty {
      await session.events(
        .note(
          "the encryption keys are recovered. Check that the spec has all members: "
            + "/etc/etcd/cluster lists them. Only if most are permanently lost, run `kubewright "
            + "restore --from HOST`, and then `kubewright state recover` again"
        )
      )
      throw error
    }
    if order.healthyMembers.isEmpty {
      try await saveEtcd(onAnyOf: observedState.names(with: .etcd), observedState)
    }
    try state.update { $0.recovery = .trusting }
  }

  /// Takes a snapshot on the first host that can, skipping hosts without the script, such as
  /// switches.
  private func saveEtcd(onAnyOf hosts: [String], _ observedState: ObservedState) async throws {
    // Prune nothing: the cluster may be set to keep more snapshots than this spec says.
    let keep: Int = 1_000_000
    let script: String = Shell.command([EtcdSnapshots.script, "\(keep)", "", "recovery"]) + "\n"
    var failures: [Failure] = []
    for host in hosts {
      guard
        observedState.manifests[host]?.contains(where: { $0.id.name == EtcdSnapshots.script })
          == true,
        let member = session.fleet.guarded(by: observedState)[host]
      else { continue }
      do {
        let output: String = try await member.run(
          script,
          or: "cannot save etcd before the recovery",
          remedy: "fix the cause, then \(.runAgain)"
        )
        let path: String = TerminalText.escape(String(output.prefix { $0 != "\n" }))
        return await session.events(
          .note("\(host): saved etcd in \(path); before-recovery.db there stays for 30 days")
        )
      } catch let failure as Failure { failures.append(failure) }
    }
    guard failures.isEmpty else { throw Failures(failures) }
  }

  /// Returns the steps that replace the lost CAs, from `phase` on.
  private func rotationSteps(from phase: RecoveryPhase, without absent: Set<String>)
    -> [ProcedureStep]
  {
    // These plans only change credentials and run the `upgrade.between` command. Approve both in
    // advance, so that no plan needs another confirmation.
    var agreement: ApprovedChanges = .procedure
    if let command = session.cluster.upgrade.between.command { agreement.add(command: command) }
    var steps: RotationSteps =
      RotationSteps(session, timeout: timeout, agreement: agreement) { _ in false }
    steps.absent = absent
    func rollOut(_ what: String, _ change: @escaping () throws -> Void) -> ProcedureStep {
      ProcedureStep(what, .replacesCredentials) {
        try await steps.change(what, change)
        steps.absent = try await steps.rollOut(.toAllWorkers, for: .recover).skippedHosts
      }
    }
    func record(_ next: RecoveryPhase?) -> ProcedureStep {
      ProcedureStep("record") { try state.update { $0.recovery = next } }
    }
    // Hosts that are skipped must really be down.
    let servers: ProcedureStep = ProcedureStep("check servers", .reads) {
      try await steps.requireOwnServers()
    }
    let nodes: ProcedureStep = ProcedureStep("check nodes", .reads) {
      try await steps.requireOwnNodes()
    }
    let restart: ProcedureStep = ProcedureStep("restart workloads", .restartsWorkloads) {
      let cluster: ClusterSpec = session.cluster
      let servers: [String] = cluster.hosts(with: .controlPlane).map(\.name)
      let podsWork: Bool = try await store.draft(cluster: cluster).bundle
        .servesOldPods(on: servers.filter { !steps.absent.contains($0) }, of: cluster)
      try await steps.restartWorkloads(so: .newCA, isRepair: !podsWork)
    }
    // Nodes are checked only after the first rollout: the controller manager must be running to mark
    // unreachable nodes as not Ready.
    let trusting: [ProcedureStep] = [
      servers, rollOut("give all hosts the new CAs") {}, nodes, restart, record(.signing),
    ]
    let signing: [ProcedureStep] = [
      servers, nodes,
      rollOut("replace the last certificates of the lost CAs", store.removeBorrowedLeaves),
      record(.distrusting),
    ]
    let distrusting: [ProcedureStep] = [
      servers, nodes, rollOut("remove the lost CAs", store.distrustLostAuthorities),
      ProcedureStep("withdraw the lost CAs") { try await steps.withdrawPreviousAuthorities() },
      ProcedureStep("save etcd") { try await steps.saveEtcd() }, record(nil),
    ]
    return switch phase {
    case .lockedOut, .trusting: trusting + signing + distrusting
    case .signing: signing + distrusting
    case .distrusting: distrusting
    }
  }
}
