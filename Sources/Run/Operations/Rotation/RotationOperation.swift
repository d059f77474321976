// SPDX-License-Identifier: Apache-2.0

import Catalog
import Engine
import PKI
import Planner
import Spec
import Values
import Verify

/// Plans a rotation, asks once, and takes its steps; an interrupted run continues.
package struct RotationOperation: Sendable {
  package struct Result: Sendable {
    /// That of the last update of the hosts, with what the final comparison has found.
    package let outcome: ApplyOperation.Outcome
    /// How many secrets a new key encrypts.
    package let secrets: Int
  }

  private let session: ClusterSession
  private let rotation: Rotation
  private let timeout: Duration
  private let allowsLosses: Bool

  private var store: any CredentialStore { session.surveyor.store }

  /// `timeout` is the time limit of each wait.
  package init(
    _ session: ClusterSession,
    _ rotation: Rotation,
    timeout: Duration,
    allowsLosses: Bool = true
  ) {
    (self.session, self.rotation, self.timeout, self.allowsLosses) = (
      session, rotation, timeout, allowsLosses
    )
  }

  /// Returns nil, and changes nothing, unless the user `agrees`.
  ///
  /// `agreesToMore` asks about a later plan for hosts that does more than the rotation needs.
  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run(
    agrees: (RotationPlan) async throws -> Bool,
    agreesToMore: @escaping ApplyOperation.Consent
  ) async throws -> Result? {
    try requireSupport()
    return try await session.exclusively {
      let checks = RotationSteps(session, timeout: timeout, agrees: agreesToMore)
      if case .certificates = rotation {} else { try await checks.requireServers() }
      let (plan, found) = try await self.plan()
      guard try await agrees(plan) else { return nil }
      if !allowsLosses { try plan.pending?.requireNoLosses() }
      let steps = RotationSteps(
        session,
        timeout: timeout,
        agreement: plan.agreement,
        allowsLosses: allowsLosses,
        agrees: agreesToMore
      )
      var ready: Replicas?
      if let found {
        ready = try await FinalComparison(found.clients, session.surveyor).readyPods(
          without: found.survey.skipped.keys
        )
      }
      var (last, secrets): (ApplyOperation.Outcome, Int) = (.declined, 0)
      for step in plan.steps { try await take(step, steps, &last, &secrets) }
      return Result(outcome: last.adding(try await steps.leftovers(since: ready)), secrets: secrets)
    }
  }

  private func requireSupport() throws {
    let (cluster, release): (ClusterSpec, KubernetesVersion) = (
      session.cluster, session.cluster.kubernetes.version
    )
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
        "with Kubernetes \(release), all pods would lose the API until they restart",
        why: "their tokens are in secrets, and pods read them at the start",
        remedy: "upgrade to 1.21 or later first"
      )
    }
    try RotationSteps.requireOwnKeys(of: cluster)
    guard session.state.hasAuthorities else {
      throw Failure(.state, "\(session.state.path) has no keys", remedy: MissingKeys.remedy)
    }
  }

  /// A new rotation needs hosts that match the spec, and an interrupted one shows how they differ.
  private func plan() async throws -> (RotationPlan, Observed?) {
    var (expired, begun): ([AuthorityName], [AuthorityName]) = ([], [])
    let phase: RotationPhase
    switch rotation {
    case .authority(let name):
      expired = try store.expiredAuthorities(isReplaced: false)
      begun = try store.expiredAuthorities(isReplaced: true).filter { !expired.contains($0) }
      phase = try store.rotation(of: name)
    case .secretsKey: phase = try store.encryptionKeyRotation()
    case .tokenKey: phase = try store.tokenKeyRotation()
    case .certificates: phase = .none
    }
    var plan = RotationPlan(
      rotation,
      of: session.cluster,
      at: phase,
      expired: expired,
      begun: begun
    )
    guard expired.isEmpty else { return (plan, nil) }
    let intent: Intent = plan.continues ? .up : .rotate
    let found: Observed = try await session.surveyor.observer(for: intent, in: .infrastructure)
      .observe()
    plan.pending = try SpecHistory(session: session).warning(
      in: Planner.plan(found.survey, for: intent)
    )
    if plan.restartsWorkloads {
      plan.warnings = try await WorkloadRestart.warnings(
        found.clients,
        tolerated: session.surveyor.tolerated
      )
    }
    return (plan, found)
  }

  private func take(
    _ step: RotationStep,
    _ steps: RotationSteps,
    _ last: inout ApplyOperation.Outcome,
    _ secrets: inout Int
  ) async throws {
    let (cluster, words): (ClusterSpec, String) = (session.cluster, step.effect.words)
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
    case .withdrawAuthorities: try await steps.withdrawFormerAuthorities()
    case .saveEtcd: try await steps.saveEtcd()
    }
  }
}

extension ApplyOperation.Outcome {
  var skippedHosts: Set<String> {
    switch self {
    case .declined: []
    case .unchanged(let plan, _, _), .applied(let plan, _, _): Set(plan.skippedHosts)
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
