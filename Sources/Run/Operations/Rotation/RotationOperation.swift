// SPDX-License-Identifier: Apache-2.0

import Catalog
import Engine
import Findings
import PKI
import Planner
import Spec
package import Values
import Verify

/// Plans a rotation, asks once, and runs its steps; an interrupted run continues.
package struct RotationOperation: Sendable {
  package struct Result: Sendable {
    /// The outcome of the last update of the hosts, with what the final comparison has found.
    package let outcome: ApplyOperation.Outcome
    /// The number of Secrets that were re-encrypted with a new key.
    package let secrets: Int
    package let plan: RotationPlan
  }

  private var session: ClusterSession
  private let rotation: Rotation
  private let timeout: Duration
  private let allowsLosses: Bool

  /// Asks for the new passphrase of the shared state, if the plan replaces its key.
  package var newPassphrase: @Sendable () throws -> Sensitive = {
    throw Failure(.internalError, "this run has no passphrase")
  }

  private var store: any CredentialStore { session.stateReader.store }

  /// `timeout` is the time limit of each wait.
  package init(
    _ session: ClusterSession,
    _ rotation: Rotation,
    timeout: Duration,
    allowsLosses: Bool = true
  ) {
    self.session = session
    self.rotation = rotation
    self.timeout = timeout
    self.allowsLosses = allowsLosses
  }

  /// Returns nil, and changes nothing, unless the user `agrees`.
  ///
  /// `agreesToMore` asks about a later plan for hosts that does more than the rotation needs.
  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run(
    agrees: (RotationPlan) async throws -> Bool,
    agreesToMore: @escaping ApplyOperation.Consent
  ) async throws -> Result? {
    var start: ClusterSession = session
    if case .revocation(let hosts, _) = rotation { start = try session.distrusting(hosts) }
    return try await start.exclusively(kind) { current in
      var operation: Self = self
      operation.session = current
      return try await operation.runLocked(agrees, agreesToMore)
    }
  }

  private func kind(in session: ClusterSession) throws -> OperationKind {
    let store: any CredentialStore = session.stateReader.store
    switch rotation {
    case .authority(let name):
      let expired: [AuthorityName] =
        try store.expiredAuthorities(isReplaced: false) + store.expiredAuthorities(isReplaced: true)
      return expired.isEmpty ? .rotate(.authority(name)) : .replaceExpiredCAs
    case .secretsKey: return .rotate(.secrets)
    case .tokenKey: return .rotate(.tokens)
    case .certificates: return .reissue
    case .revocation: return .revoke
    }
  }

  private func runLocked(
    _ agrees: (RotationPlan) async throws -> Bool,
    _ agreesToMore: @escaping ApplyOperation.Consent
  ) async throws -> Result? {
    try requireSupport()
    let checks = RotationSteps(session, timeout: timeout, agrees: agreesToMore)
    if case .certificates = rotation {} else { try await checks.requireServers() }
    let plan: RotationPlan = try await self.plan()
    var steps = RotationSteps(
      session,
      timeout: timeout,
      agreement: plan.agreement,
      allowsLosses: allowsLosses,
      agrees: agreesToMore
    )
    if let revocation = plan.revocation {
      // Continue without workers that are down, so that they do not delay the lockout.
      steps.revoked = revocation.record.hosts
      steps.absent = Set(plan.pending?.skippedHosts ?? [])
    }
    steps.skipMembers(among: Set(plan.pending?.skippedHosts ?? []))
    var last: ApplyOperation.Outcome = .declined
    var secrets: Int = 0
    let procedure: Procedure<RotationPlan> = Procedure(
      plan: plan,
      steps: plan.steps.map { step in
        let (impact, words): (Impact, String) = step.effect
        return ProcedureStep(words.isEmpty ? "record" : words, impact) {
          try await take(step, steps, &last, &secrets)
          if case .rollOut = step { steps.skipMembers(among: last.skippedHosts) }
        }
      },
      // With an expired CA, the API cannot tell which pods were ready.
      comparesPodsExcept: plan.pending.map { Set($0.skippedHosts + steps.revoked) }
    )
    let regressions: [Failure]? = try await session.carryOut(procedure, timeout: timeout) { plan in
      guard try await agrees(plan) else { return false }
      if !allowsLosses { try plan.requireNoLosses() }
      if plan.restartsWorkloads, plan.pending != nil {
        steps.watches = try await steps.countWatches()
      }
      return true
    }
    guard let regressions else { return nil }
    let leftovers: [Failure] = try await steps.strayHosts() + regressions
    return Result(outcome: last.adding(leftovers), secrets: secrets, plan: plan)
  }

  private func requireSupport() throws {
    let cluster: ClusterSpec = session.cluster
    let release: KubernetesVersion = session.cluster.kubernetes.version
    if rotation == .secretsKey, cluster.secretsEncryption.provider == .identity {
      throw Failure(
        .invalidInput,
        "Kubewright does not encrypt the secrets of this cluster",
        remedy: "see secretsEncryption in the spec"
      )
    }
    if rotation == .tokenKey, !Catalog.standard.has(.boundTokens, at: release.minor) {
      throw Failure(
        .invalidInput,
        "with Kubernetes \(release), all pods would lose API access until they restart",
        why: "their tokens are in secrets, and pods read them at the start",
        remedy: "upgrade to 1.21 or later first"
      )
    }
    try RotationSteps.requireOwnKeys(of: cluster)
    guard session.state.hasAuthorities else {
      throw Failure(.state, "\(session.state.path) has no keys", remedy: MissingKeys.remedy)
    }
  }

  /// Plans the remaining steps of the rotation.
  ///
  /// A new rotation requires hosts that match the spec. A resumed one shows their differences in
  /// the plan instead.
  private func plan() async throws -> RotationPlan {
    var expired: [AuthorityName] = []
    var begun: [AuthorityName] = []
    var removed: [RotatedKey] = try session.state.read().endingRotations ?? []
    let phase: RotationPhase
    switch rotation {
    case .authority(let name):
      expired = try store.expiredAuthorities(isReplaced: false)
      begun = try store.expiredAuthorities(isReplaced: true).filter { !expired.contains($0) }
      phase = try store.rotation(of: name)
      removed = try removed.compactMap(\.authority).filter { try store.rotation(of: $0) == .none }
        .map(RotatedKey.authority)
    case .secretsKey:
      phase = try store.encryptionKeyRotation()
      removed = removed.filter { $0 == .secrets && phase == .none }
    case .tokenKey:
      phase = try store.tokenKeyRotation()
      removed = removed.filter { $0 == .tokens && phase == .none }
    case .certificates: (phase, removed) = (.none, [])
    case .revocation(let hosts, let includesOperator):
      let revocation = try await RevocationReader(session: session)
        .revocation(of: hosts, includesOperator: includesOperator)
      return try await observing(RotationPlan(revocation, of: session.cluster), for: .up)
    }
    let plan = RotationPlan(
      rotation,
      of: session.cluster,
      at: phase,
      expired: expired,
      begun: begun,
      removed: removed
    )
    guard expired.isEmpty else { return plan }
    return try await observing(plan, for: plan.continues ? .up : .rotate)
  }

  private func observing(_ draft: RotationPlan, for intent: Intent) async throws -> RotationPlan {
    var plan: RotationPlan = draft
    let found: ObservedCluster = try await session.stateReader.observer(
      for: intent,
      in: .infrastructure
    )
    .observe()
    plan.pending = try SpecHistory(session: session).warning(
      in: Planner.plan(found.observedState, for: intent)
    )
    if plan.restartsWorkloads {
      plan.warnings = try await WorkloadRestart.warnings(
        found.clients,
        tolerated: session.stateReader.tolerated
      )
    }
    if let hosts = plan.revocation?.record.hosts {
      plan.warnings += try await warnings(aboutRevoking: hosts, found)
    }
    return plan
  }

  private func warnings(aboutRevoking hosts: [String], _ found: ObservedCluster) async throws
    -> [String]
  {
    let names: Set<String> = Set(session.cluster.hosts.map(\.name))
    let others: [String] = (found.observedState.running?.nodes ?? []).map {
      TerminalText.escape($0.name)
    }
    .filter { !names.contains($0) }
    let cutOff: [String] = found.observedState.skipped.keys.sorted() + others
    let nodes: RevokedNodes = RevokedNodes(hosts, found.clients, events: session.events)
    let returning: [String] = (try? await nodes.workloadsThatMayReturn()) ?? []
    let lists: [(text: String, names: [String])] = [
      (
        """
        these nodes get no new certificates, and lose API access until `kubewright up` reaches them
        """,
        cutOff
      ),
      (
        "these workloads tolerate every taint, so their pods may return to a revoked node until the run ends",
        returning
      ),
    ]
    return lists.filter { !$0.names.isEmpty }.map { "\($0.text): \(NameList.of($0.names))" }
  }

  private func take(
    _ step: RotationStep,
    _ steps: RotationSteps,
    _ last: inout ApplyOperation.Outcome,
    _ secrets: inout Int
  ) async throws {
    let cluster: ClusterSpec = session.cluster
    let words: String = step.effect.words
    func change(_ body: () throws -> Void) async throws { try await steps.change(words, body) }
    switch step {
    case .requireOwnServers: try await steps.requireOwnServers()
    case .requireOwnNodes: try await steps.requireOwnNodes()
    case .requireLastingEndpoint: try await steps.requireLastingEndpoint()
    case .trust(let name): try await change { try store.trustNew(name, in: cluster) }
    case .sign(let name): try await change { try store.signWithNew(name) }
    case .distrust(let names):
      try await change { for name in names { try store.distrustOld(name) } }
    case .replaceExpired(let names):
      try await change {
        for name in names {
          try store.trustNew(name, in: cluster)
          try store.signWithNew(name)
        }
      }
    case .addSecretsKey: try await change { try store.addEncryptionKey() }
    case .useSecretsKey: try await change { try store.useNewEncryptionKey() }
    case .rewriteSecrets: secrets = try await SecretsRewrite(session: session).run()
    case .removeSecretsKey: try await change { try store.removeOldEncryptionKeys() }
    case .addTokenKey: try await change { try store.addTokenKey(in: cluster) }
    case .useTokenKey: try await change { try store.signWithNewTokenKey() }
    case .renewStoredTokens: try await StoredTokens(session, timeout: timeout).renew()
    case .removeTokenKey: try await change { try store.removeOldTokenKey() }
    case .reissue(let leaves): try PKIStore(directory: session.state.pki).removeCertificates(leaves)
    case .rollOut(let kind): last = try await steps.rollOut(kind)
    case .restartWorkloads(let purpose, let isRepair):
      try await steps.restartWorkloads(
        so: purpose,
        isRepair: isRepair,
        without: purpose == .newTokens ? last.skippedHosts : []
      )
    case .withdrawAuthorities: try await steps.withdrawPreviousAuthorities()
    case .saveEtcd: try await steps.saveEtcd()
    case .recordEnding(let keys): try session.state.update { $0.setEndingRotations { $0 + keys } }
    case .recordEnd:
      // The kubelet of a worker that has missed the last rollout still trusts the old cluster CA.
      let missesWorker: Bool = last.skippedHosts.contains { !cluster.kind(of: $0).isDisposable }
      try session.state.update { record in
        record.setEndingRotations { $0.filter { missesWorker && $0 == .authority(.cluster) } }
      }
    case .record(let revocation?):
      try session.state.record(revocation: revocation)
      try await SharedState(session).push()
    case .record(nil): try session.state.update { $0.revocation = nil }
    case .replaceSharedKey:
      try await change { try SharedState(session).replaceKey(passphrase: newPassphrase()) }
    case .replaceServiceKey:
      try await change { try PKIStore(directory: session.state.pki).removeServiceKey() }
    case .isolateNodes:
      await session.events(.note(words))
      try await steps.revokedNodes().isolate()
    case .deleteNodes: try await steps.revokedNodes().delete()
    }
  }
}

extension ApplyOperation.Outcome {
  var skippedHosts: Set<String> {
    switch self {
    case .declined: []
    case .unchanged(let plan, _, let left), .applied(let plan, _, let left):
      Set(plan.skippedHosts).union(left.members.keys)
    }
  }

  fileprivate func adding(_ leftovers: [Failure]) -> Self {
    switch self {
    case .declined: return self
    case .unchanged(let plan, let checks, var left), .applied(let plan, let checks, var left):
      left.leftovers = leftovers
      return .applied(plan, checks: checks, left)
    }
  }
}
