// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Findings
import PKI
import Planner
import Spec
import Values

/// Reads what a revocation has to replace.
struct RevocationReader: Sendable {
  let session: ClusterSession

  private var cluster: ClusterSpec { session.cluster }
  private var state: StateDirectory { session.state }

  /// Plans a revocation from the recorded roles of the hosts, without contacting those hosts.
  /// - Throws: `Failure` for an unknown host, and if the keys cannot be replaced now.
  func revocation(of hosts: [String], includesOperator: Bool) async throws -> Revocation {
    let record: StateRecord = try state.read()
    let store: any CredentialStore = session.stateReader.store
    let expired: [AuthorityName] =
      try store.expiredAuthorities(isReplaced: false) + store.expiredAuthorities(isReplaced: true)
    if let name = expired.first {
      throw Failure(
        .state,
        "the CAs of \(cluster.name) have expired",
        remedy: "run `kubewright certs rotate-ca \(name.rawValue)` first"
      )
    }
    var revoked: [Role] = []
    for name in hosts where record.revocation?.hosts.contains(name) != true {
      revoked += try await roles(of: name, in: record)
    }
    let applied: ClusterSpec? = try record.appliedSpec()
    let hasService: Bool = (cluster.maintenance.service ?? applied?.maintenance.service) != nil
    let isShared: Bool = try state.shared() != nil
    let wanted: RevocationRecord = RevocationRecord(
      hosts: hosts.distinct,
      roles: revoked,
      includesOperator: includesOperator,
      hasService: hasService
    )
    var revocation: Revocation = try Revocation(
      wanted,
      unfinished: record.revocation,
      of: cluster,
      isShared: isShared,
      hasServiceKey: try PKIStore(directory: state.pki).hasServiceKey()
    ) { key in
      switch key {
      case .authority(let name): try store.rotation(of: name)
      case .secrets: try store.encryptionKeyRotation()
      case .tokens: try store.tokenKeyRotation()
      }
    }
    if isShared, revocation.record.includesOperator, !hasService {
      // An API that does not answer must not keep the revocation from starting.
      revocation.hasOtherService =
        (try? await MaintenanceEvidence.read(in: session))?.silentSeconds != nil
    }
    revocation.members = await membersByAge().filter { !revocation.record.hosts.contains($0.name) }
      .map { "\($0.name) (\($0.joined.map { "joined \($0)" } ?? "unknown time"))" }
    return revocation
  }

  /// Returns the members, the newest first; one whose Node cannot be read counts as new.
  private func membersByAge() async -> [(name: String, joined: Timestamp?)] {
    guard !cluster.members.isEmpty else { return [] }
    let nodes: [String: MemberNode]? =
      try? await OpenGroupClient(session.stateReader.recordedControlPlane().clients).nodes()
    return cluster.members.map { (name: $0.name, joined: nodes?[$0.name]?.created) }
      .sorted { $0.joined?.seconds ?? .max > $1.joined?.seconds ?? .max }
  }

  private func roles(of name: String, in record: StateRecord) async throws -> [Role] {
    let removed: [String: RemovedHost] = record.removedHosts ?? [:]
    if let roles = record.hosts.first(where: { $0.name == name })?.roles ?? removed[name]?.roles {
      return record.etcd.initialClusters[name] == nil ? roles : roles + [.etcd]
    }
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    // A node without a record may have had any role.
    if try await clients.nodes([name]).count == 1 { return Role.allCases }
    let known: [String] = Set(record.hosts.map(\.name) + removed.keys).sorted()
    throw Failure(
      .invalidInput,
      "the cluster has no record of a host '\(TerminalText.escape(name))'",
      why: "it knows \(NameList.of(known))",
      remedy: "correct the name; or run `kubewright revoke --operator`, which replaces all keys"
    )
  }
}

extension RevocationRecord {
  /// Creates the revocation of hosts that had these `roles`.
  ///
  /// The host of `maintenance.service` has a state directory and the passphrase of the shared state.
  /// The service may have moved since, so with `hasService` every control plane counts as an operator.
  init(hosts: [String], roles: [Role], includesOperator: Bool, hasService: Bool) {
    self.init(
      hosts: hosts,
      includesOperator: includesOperator || hasService && roles.contains(.controlPlane),
      replacesAllKeys: includesOperator || roles.contains { $0 != .worker }
    )
  }
}
