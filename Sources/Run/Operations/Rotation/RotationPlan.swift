// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
package import PKI
package import Planner
import Spec
import Values

/// The credentials that a rotation replaces on a running cluster.
package enum Rotation: Sendable, Equatable {
  case authority(AuthorityName)
  /// The key that encrypts Secrets in etcd.
  case secretsKey
  /// The key that signs the tokens of service accounts.
  case tokenKey
  case certificates([LeafName])
  /// All credentials of these hosts and, with `includesOperator`, those in a state directory.
  case revocation(hosts: [String], includesOperator: Bool)
}

/// One step of a rotation; a change of the state directory reaches the hosts with the next `rollOut`.
enum RotationStep: Sendable, Equatable {
  enum RollOut: Sendable {
    case usual
    /// Checks that nothing differs. Later, a broken host would look like a host that rejects the
    /// new CA.
    case check
    /// Must reach every worker, because one that misses it would lose API access in the next step.
    case toAllWorkers
    /// Shows its plan and asks first, because an expired CA made it impossible to plan earlier.
    case afterAsking
    /// The rollout ends with the checks, and may skip a server.
    case renewal
  }

  case requireOwnServers, requireOwnNodes, requireLastingEndpoint
  case trust(AuthorityName)
  case sign(AuthorityName)
  case distrust([AuthorityName])
  case replaceExpired([AuthorityName])
  case addSecretsKey, useSecretsKey, rewriteSecrets, removeSecretsKey
  case addTokenKey, useTokenKey, renewStoredTokens, removeTokenKey
  case reissue([LeafName])
  case rollOut(RollOut)
  case restartWorkloads(WorkloadRestart.Purpose, isRepair: Bool)
  case withdrawAuthorities, saveEtcd
  /// Comes before the removal of the old keys, whose files have shown the progress so far.
  case recordEnding([RotatedKey])
  /// Comes after the last rollout, which completes all rotations that are ending.
  case recordEnd
  /// Records the progress of a revocation; nil marks it as finished.
  case record(RevocationRecord?)
  case replaceSharedKey, replaceServiceKey
  case isolateNodes([String])
  case deleteNodes([String])

  /// Whether a plan that does not list all steps must name this one, because its head does not.
  var needsMention: Bool {
    switch self {
    case .replaceExpired, .reissue: true
    default: effect.impact != .reads && effect.impact != .replacesCredentials
    }
  }

  /// The step's impact and description; the switch has no default, so every new step must declare
  /// them.
  var effect: (impact: Impact, words: String) {
    func names(_ all: [AuthorityName]) -> String { all.map(\.rawValue).joined(separator: ", ") }
    return switch self {
    case .requireOwnServers: (.reads, "check that all API servers are in the spec")
    case .requireOwnNodes: (.reads, "check that all running nodes are in the spec")
    case .requireLastingEndpoint: (.reads, "check that no static pod holds the endpoint")
    case .trust(let name):
      (.replacesCredentials, "all components trust a new \(name.rawValue) CA too")
    case .sign(let name):
      (.replacesCredentials, "the new \(name.rawValue) CA signs all certificates")
    case .distrust(let all):
      (.replacesCredentials, "no component trusts the old CA any more: \(names(all))")
    case .replaceExpired(let all):
      (
        .replacesCredentials,
        "new CAs sign all certificates, because these CAs have expired: \(names(all))"
      )
    case .addSecretsKey: (.replacesCredentials, "all API servers can decrypt with a new key")
    case .useSecretsKey: (.replacesCredentials, "all API servers encrypt with the new key")
    case .rewriteSecrets: (.replacesCredentials, "encrypt all secrets again")
    case .removeSecretsKey: (.replacesCredentials, "the old key is no longer needed")
    case .addTokenKey: (.replacesCredentials, "all API servers accept tokens of a new key too")
    case .useTokenKey: (.replacesCredentials, "the new key signs all tokens")
    case .renewStoredTokens: (.replacesCredentials, "renew the tokens in secrets")
    case .removeTokenKey: (.replacesCredentials, "tokens of the old key are no longer valid")
    case .reissue(let leaves):
      (
        .replacesCredentials,
        "issue these certificates again: \(NameList.of(leaves.map(\.description)))"
      )
    case .rollOut(.check): (.reads, "check that the hosts are healthy")
    case .rollOut(.afterAsking):
      (.listed, "show the host changes, ask for confirmation, and apply them")
    case .rollOut: (.listed, "update the hosts; services that need it restart, host by host")
    case .restartWorkloads:
      (.restartsWorkloads, "restart all Deployments, DaemonSets and StatefulSets")
    case .withdrawAuthorities:
      (.replacesCredentials, "remove CAs that are no longer trusted from the API")
    case .saveEtcd: (.listed, "save an etcd snapshot")
    case .record, .recordEnding, .recordEnd: (.listed, "")
    case .replaceSharedKey: (.replacesCredentials, "encrypt the shared state with a new passphrase")
    case .replaceServiceKey: (.replacesCredentials, "discard the SSH key of maintenance.service")
    case .isolateNodes(let hosts):
      (.evictsPods, "delete all pods of \(NameList.of(hosts)), and keep new pods away")
    case .deleteNodes(let hosts): (.listed, "delete the node of \(NameList.of(hosts))")
    }
  }
}

/// The remaining steps of a rotation.
///
/// First everything accepts both credentials, then the new one is used, and then the old one is
/// removed.
package struct RotationPlan: Sendable {
  let rotation: Rotation
  let cluster: ClusterSpec
  let steps: [RotationStep]
  /// Whether an interrupted run has done the first steps.
  let continues: Bool
  /// How the hosts differ from the spec and the credentials; nil if an expired CA prevents
  /// planning.
  package internal(set) var pending: ClusterPlan?
  var warnings: [String] = []
  private(set) var revocation: Revocation?

  init(_ revocation: Revocation, of cluster: ClusterSpec) {
    rotation = .revocation(
      hosts: revocation.record.hosts,
      includesOperator: revocation.record.includesOperator
    )
    self.cluster = cluster
    steps = revocation.steps
    continues = revocation.continues
    self.revocation = revocation
  }

  /// Plans a rotation that has reached `phase`.
  ///
  /// `expired` are the expired CAs, which are replaced first. `begun` are expired CAs whose
  /// replacement an earlier run has started. `removed` are the keys whose old version has left the
  /// state directory, but perhaps not the hosts.
  init(
    _ rotation: Rotation,
    of cluster: ClusterSpec,
    at reached: RotationPhase,
    expired: [AuthorityName] = [],
    begun: [AuthorityName] = [],
    removed: [RotatedKey] = []
  ) {
    self.rotation = rotation
    self.cluster = cluster
    // Secrets are encrypted again, because a restore may have brought back an old key since.
    let phase: RotationPhase =
      rotation == .secretsKey && removed.contains(.secrets) ? .signing : reached
    continues = expired.isEmpty && (phase != .none || !begun.isEmpty || !removed.isEmpty)
    func distrust(_ names: [AuthorityName]) -> [RotationStep] {
      [.recordEnding(names.map(RotatedKey.authority)), .distrust(names)]
    }
    func phases(_ first: [RotationStep], _ second: [RotationStep], _ last: [RotationStep])
      -> [RotationStep]
    {
      (phase == .none ? [.requireOwnServers] + first : []) + (phase == .signing ? [] : second)
        + last + [.rollOut(.usual)]
    }
    var steps: [RotationStep] = []
    let dead: [AuthorityName] = expired + begun
    switch rotation {
    case .authority(let name):
      if !dead.isEmpty {
        // Replace all expired CAs in one step. They usually expire together, and the cluster is
        // down then, so there is no availability to preserve.
        steps +=
          expired.isEmpty ? [.rollOut(.usual)] : [.replaceExpired(expired), .rollOut(.afterAsking)]
        if dead.contains(.cluster) { steps.append(.restartWorkloads(.newCA, isRepair: true)) }
      }
      let ending: [AuthorityName] = (dead + removed.compactMap(\.authority)).distinct
      if !ending.isEmpty { steps += distrust(ending) + [.rollOut(.usual)] }
      guard !ending.contains(name) else { break }
      let all: RotationStep = .rollOut(name == .cluster ? .toAllWorkers : .usual)
      let (nodes, restart): ([RotationStep], [RotationStep]) =
        name == .cluster
        ? ([.requireOwnNodes], [.restartWorkloads(.newCA, isRepair: false)]) : ([], [])
      // An interrupted run may have left a server that does not work yet.
      if phase != .none, name == .cluster { steps += [.rollOut(.usual)] + nodes }
      steps += phases(
        nodes + [.rollOut(.check), .trust(name)],
        [all] + restart + [.sign(name)],
        [all] + distrust([name])
      )
    case .secretsKey:
      steps = phases(
        [.addSecretsKey],
        [.rollOut(.usual), .useSecretsKey],
        [.rollOut(.usual), .rewriteSecrets, .recordEnding([.secrets]), .removeSecretsKey]
      )
    case .tokenKey where removed.contains(.tokens): steps = [.rollOut(.usual)]
    case .tokenKey:
      if phase != .none { steps = [.rollOut(.usual), .requireLastingEndpoint] }
      steps += phases(
        [.requireLastingEndpoint, .addTokenKey],
        [.rollOut(.usual), .useTokenKey],
        [
          .rollOut(.usual), .renewStoredTokens, .restartWorkloads(.newTokens, isRepair: false),
          .recordEnding([.tokens]), .removeTokenKey,
        ]
      )
    case .certificates(let leaves):
      self.steps = [.reissue(leaves), .rollOut(.renewal)]
      return
    case .revocation: break
    }
    self.steps = steps + [.withdrawAuthorities, .recordEnd, .saveEtcd]
  }

  var restartsWorkloads: Bool { steps.contains { $0.effect.impact == .restartsWorkloads } }

  /// The changes that confirming this plan approves in advance.
  ///
  /// They are needed because later steps can be planned only as the rotation proceeds.
  var agreement: ApprovedChanges {
    var agreement: ApprovedChanges = .procedure
    if let pending { agreement.add(pending) }
    if let command = cluster.upgrade.between.command { agreement.add(command: command) }
    return agreement
  }

  /// - Throws: `Failure` (`state`) if the plan destroys something.
  package func requireNoLosses() throws {
    try pending?.requireNoLosses()
    guard let hosts = revocation?.record.hosts, !hosts.isEmpty else { return }
    throw Failure(
      .state,
      "the cluster would lose the pods and local volumes of \(NameList.of(hosts))",
      remedy: "run the command without --no-destroy"
    )
  }

  /// The credentials that only the user can replace; empty for a rotation.
  package var manualSteps: [PlanLine] {
    guard let lines = revocation?.manualSteps else { return [] }
    return .section("Only you can replace these", lines.map { "* \($0)" })
  }

  /// Returns the plan, which summarizes its steps unless `isVerbose`.
  package func lines(isVerbose: Bool = false) -> [PlanLine] {
    let notes: [String?] = [
      continues ? "This continues an interrupted run." : nil, RotationSteps.commandNotice(cluster),
    ]
    var sections: [[PlanLine]] = [
      .section("Plan for \(cluster.name)", meaning + notes.compactMap(\.self)),
      pending.map(PlanText.skipped) ?? [], warnings.map(PlanLine.warning),
      stepLines(isVerbose: isVerbose),
    ]
    if let pending, !pending.isEmpty {
      sections.append([.heading("The first update of the hosts follows this plan.")])
      sections.append(PlanText.lines(pending, .brief))
    }
    return [PlanLine](sections: sections + [manualSteps])
  }

  private func stepLines(isVerbose: Bool) -> [PlanLine] {
    let all: [RotationStep] = steps.filter { !$0.effect.words.isEmpty }
    let named: [String] = all.filter(\.needsMention).map(\.effect.words)
    guard !isVerbose, named.count < all.count else {
      return .section("In this order", all.enumerated().map { "\($0 + 1). \($1.effect.words)" })
    }
    let items: [String] = named.distinct.map { (words: String) -> String in
      let times: Int = named.count { $0 == words }
      return "* \(times > 1 ? "\(times) times: " : "")\(words)"
    }
    return .section("Among its \(all.count) steps (--verbose lists all)", items)
  }

  private var meaning: [String] {
    let single: [String] =
      cluster.hosts(with: .controlPlane).count == 1
      ? ["The API pauses while its only server restarts."] : []
    let own: [String] =
      switch rotation {
      case .authority(.cluster):
        ["Replaces the cluster CA. Everybody needs a new kubeconfig afterwards."]
      case .authority(let name): ["Replaces the \(name.rawValue) CA."]
      case .secretsKey:
        ["Replaces the key that encrypts secrets. The old one stays here, for restores."]
      case .tokenKey:
        ["Replaces all service account tokens, also those used outside the cluster."]
      case .certificates: ["Renews certificates, for the same keys."]
      case .revocation: revocation?.meaning ?? []
      }
    if case .certificates = rotation { return own }
    return own + userDataNotice + single
  }

  /// The reminder to render user data again, if the rotation replaces its CA.
  package var userDataNotice: [String] {
    revocation != nil || rotation == .authority(.cluster) ? cluster.userDataNotice : []
  }
}
