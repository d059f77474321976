// SPDX-License-Identifier: Apache-2.0

import Catalog
import Engine
import PKI
import Spec
import Values

/// Orders the rotations that lock out a stolen host or state directory, so that they share
/// restarts.
///
/// etcd gets its new CA first. That cuts a revoked host's API server off from etcd, where it could
/// otherwise read new tokens and write Secrets with the old key.
struct Revocation: Sendable {
  enum Key: Hashable, Sendable {
    case authority(AuthorityName)
    case secrets, tokens
  }

  private(set) var record: RevocationRecord
  /// Whether an interrupted run has begun to revoke the same hosts and operator.
  let continues: Bool
  private let cluster: ClusterSpec
  private let replacesSharedKey: Bool
  /// Whether the state has a generated SSH key that the holder may have had.
  private let replacesServiceKey: Bool
  private let isShared: Bool
  /// Whether a service reports in the cluster that Kubewright has not installed.
  var hasOtherService: Bool = false
  /// The members of open groups that get the new keys, each with the time at which it joined.
  var members: [String] = []
  /// The keys to replace, and the phase of each key's rotation.
  private let phases: [Key: RotationPhase]

  /// Merges the `wanted` hosts and operator into an `unfinished` revocation.
  init(
    _ wanted: RevocationRecord,
    unfinished: RevocationRecord?,
    of cluster: ClusterSpec,
    isShared: Bool,
    hasServiceKey: Bool,
    phase: (Key) throws -> RotationPhase
  ) rethrows {
    var all: RevocationRecord = wanted
    if let unfinished {
      all.hosts = (unfinished.hosts + wanted.hosts).distinct
      all.includesOperator = unfinished.includesOperator || wanted.includesOperator
      all.replacesAllKeys = unfinished.replacesAllKeys || wanted.replacesAllKeys
    }
    var found: [Key: RotationPhase] = [:]
    for key in Self.keys(of: cluster, all: all.replacesAllKeys) { found[key] = try phase(key) }
    all.repeats = found.values.contains { $0 != .none }
    continues =
      unfinished?.hosts == all.hosts && unfinished?.includesOperator == all.includesOperator
    record = continues ? unfinished ?? all : all
    replacesSharedKey = isShared && all.includesOperator && unfinished?.includesOperator != true
    replacesServiceKey = hasServiceKey && wanted.replacesAllKeys && !continues
    self.cluster = cluster
    self.isShared = isShared
    phases = found
  }

  /// Returns the keys to replace.
  ///
  /// The token signing key is kept before Kubernetes 1.21, where a new one would cut all pods off
  /// from the API.
  private static func keys(of cluster: ClusterSpec, all: Bool) -> [Key] {
    guard all else { return [.authority(.cluster)] }
    return AuthorityName.allCases.map(Key.authority)
      + (cluster.secretsEncryption.provider == .identity ? [] : [.secrets])
      + (Catalog.standard.has(.boundTokens, at: cluster.kubernetes.version.minor) ? [.tokens] : [])
  }

  /// The remaining steps of the revocation.
  ///
  /// A stage is recorded before it changes any key, so the rotation phases of the keys show how
  /// much of that stage is left.
  var steps: [RotationStep] {
    let stages: [RevocationRecord.Stage] = RevocationRecord.Stage.allCases
    let hosts: [String] = record.hosts
    var left: [Key: RotationPhase] = phases
    var next: RevocationRecord = record
    var steps: [RotationStep] = replacesSharedKey ? [.replaceSharedKey] : []
    // The first update of the hosts authorizes a new key, before any host gets new CAs.
    if replacesServiceKey { steps.append(.replaceServiceKey) }
    steps.append(.record(record))
    if !hosts.isEmpty { steps.append(.isolateNodes(hosts)) }
    steps += Self.steps(of: record.stage, &left)
    var rest: [(RevocationRecord.Stage, repeats: Bool)] =
      stages.drop { $0 != record.stage }.dropFirst().map { ($0, record.repeats) }
    if record.repeats { rest += stages.dropFirst().map { ($0, false) } }
    for (stage, repeats) in rest {
      next.stage = stage
      next.repeats = repeats
      steps += [.record(next)] + Self.steps(of: stage, &left)
    }
    if !hosts.isEmpty { steps.append(.deleteNodes(hosts)) }
    return steps + [.withdrawAuthorities, .recordEnd, .saveEtcd, .record(nil)]
  }

  private static func steps(of stage: RevocationRecord.Stage, _ phases: inout [Key: RotationPhase])
    -> [RotationStep]
  {
    let servers: [AuthorityName] = AuthorityName.allCases.filter {
      $0 != .cluster && phases[.authority($0)] != nil
    }
    let hasTokens: Bool = phases[.tokens] != nil
    func advance(_ key: Key, from phase: RotationPhase, _ steps: RotationStep...) -> [RotationStep]
    {
      guard phases[key] == phase else { return [] }
      phases[key] = phase == .none ? .trusted : phase == .trusted ? .signing : RotationPhase.none
      return steps
    }
    var steps: [RotationStep] = []
    switch stage {
    case .isolating: steps = [.requireLastingEndpoint, .rollOut(.usual)]
    case .trusting:
      for name in [.cluster] + servers {
        steps += advance(.authority(name), from: .none, .trust(name))
      }
      steps += advance(.secrets, from: .none, .addSecretsKey)
      steps += advance(.tokens, from: .none, .addTokenKey)
      steps.append(.rollOut(.toAllWorkers))
    case .signingServers:
      for name in servers { steps += advance(.authority(name), from: .trusted, .sign(name)) }
      if !servers.isEmpty { steps.append(.rollOut(.usual)) }
    case .switching:
      for name in servers { steps += advance(.authority(name), from: .signing, .distrust([name])) }
      steps += advance(.secrets, from: .trusted, .useSecretsKey)
      steps += advance(.tokens, from: .trusted, .useTokenKey)
      if !servers.isEmpty { steps += [.rollOut(.usual), .requireOwnServers] }
      steps.append(.restartWorkloads(hasTokens ? .newCAAndTokens : .newCA, isRepair: false))
    case .signing:
      steps += advance(.tokens, from: .signing, .removeTokenKey)
      steps += advance(.authority(.cluster), from: .trusted, .sign(.cluster))
      steps.append(.rollOut(.toAllWorkers))
    case .distrusting:
      steps =
        advance(.authority(.cluster), from: .signing, .distrust([.cluster]))
      steps.append(.rollOut(.usual))
      // Renew the non-expiring tokens in Secrets late: until now, the revoked party could read
      // them.
      if hasTokens { steps.append(.renewStoredTokens) }
      // The holder is locked out before the rewrite of all Secrets, which their size or a webhook
      // can hold up.
      steps += advance(
        .secrets,
        from: .signing,
        .withdrawAuthorities,
        .rewriteSecrets,
        .removeSecretsKey,
        .rollOut(.usual)
      )
    }
    return steps
  }

  // MARK: Text

  var meaning: [String] {
    let holders: [String] = record.hosts + (record.includesOperator ? ["a state directory"] : [])
    let keys: [String?] = [
      record.replacesAllKeys ? "all CAs" : "the cluster CA",
      phases[.secrets] == nil ? nil : "the encryption key for Secrets",
      phases[.tokens] == nil ? nil : "the token signing key",
      replacesSharedKey ? "the key of the shared state" : nil,
      replacesServiceKey ? "the SSH key of maintenance.service" : nil,
    ]
    let lines: [String?] = [
      "Revokes the credentials of \(holders.joined(separator: ", ")).",
      "Replaces \(keys.compactMap(\.self).joined(separator: ", ")).",
      "Everybody needs a new kubeconfig afterwards.",
      replacesSharedKey && cluster.maintenance.sharesState
        ? "Gives maintenance.service the new key of the shared state." : nil,
      record.hosts.isEmpty
        ? nil
        : "Never contacts \(NameList.of(record.hosts)). Pods there are deleted without a drain, and "
          + "their local volumes are lost.",
      cluster.pki.userAuthorities.map {
        "Needs new CAs in \($0), such as ca.next.crt, whose keys the holder has never had."
      },
      continues && record.includesOperator
        ? "If another copy was stolen after this run began, run the command again afterwards."
        : nil,
      members.isEmpty
        ? nil
        : "Gives new keys to these members of open groups, the newest first: "
          + "\(members.joined(separator: ", ")).",
      record.repeats
        ? "Finishes an earlier rotation first, whose keys the holder may have, so workloads restart twice."
        : nil,
    ]
    return lines.compactMap(\.self)
  }

  var manualSteps: [String] {
    let isServer: Bool = record.replacesAllKeys
    let isOperator: Bool = record.includesOperator
    let hosts: String = NameList.of(record.hosts)
    let lines: [(applies: Bool, text: String)] = [
      (
        isOperator,
        "SSH keys and sudo passwords that the holder had, on all hosts. Do this first: root on a host can read the new keys."
      ),
      (
        !record.hosts.isEmpty,
        "SSH keys, passwords and VPN keys that work from \(hosts). Also take the machine off the network."
      ),
      (
        !members.isEmpty,
        """
        Members of open groups that the holder has added with the join token. Check the members in \
        the plan, and name each unknown one with --host.
        """
      ),
      (
        isServer && cluster.etcd.snapshots.copy != nil,
        "The credentials of the bucket for etcd.snapshots.copy."
      ),
      (
        cluster.offsite != nil,
        "The credentials of offsite.repository, whose passwords stay the same."
      ),
      (
        true,
        isServer
          ? "The values of all Secrets, including the passwords that charts have generated."
          : "The values of the Secrets that pods on \(hosts) have used."
      ),
      (
        phases[.tokens] != nil,
        "Copies of the tokens in Secrets; pods that mount one need a restart."
      ),
      (
        true, "The credentials of registries and proxies, and the secret files that the spec names."
      ),
      (
        isServer && phases[.tokens] == nil,
        """
        The token signing key, which stays valid: upgrade to Kubernetes 1.21 or later, and run \
        `kubewright tokens rotate-key`.
        """
      ),
      (
        isServer && isShared && !isOperator,
        """
        The passphrase of the shared state, if somebody can guess it or the host has run \
        maintenance.service: run `kubewright revoke --operator`.
        """
      ),
      (
        isOperator && cluster.maintenance.service?.identityFile != nil,
        """
        The SSH key of maintenance.service: authorize a new one, write it to its identityFile, and \
        run `kubewright up`.
        """
      ),
      (
        isOperator && cluster.maintenance.service?.passphraseFile != nil,
        """
        The passphrase of maintenance.service: write the new one to its passphraseFile, and run \
        `kubewright up`. The service does nothing until then.
        """
      ),
      (
        hasOtherService,
        """
        The passphrase of the `kubewright maintain` that reports in this cluster: write the new one \
        to its --passphrase-file. The service does nothing until then.
        """
      ),
      (
        isServer,
        "Bindings, webhooks and workloads that the holder has created as an administrator; the audit log lists them."
      ),
      (
        true,
        """
        Your backups, which have the revoked keys: run `kubewright backup`, and delete the older \
        ones, because a restore from them can bring those keys back.
        """
      ),
    ]
    return lines.filter(\.applies).map(\.text)
  }
}
