// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Facts
import PKI
import Planner
import Spec
import Values

/// The keys and the record that the servers of a cluster agree on.
struct RecoveredCluster: Sendable {
  let keys: RecoveredKeys
  private let observedState: ObservedState
  private let files: [RecoverableFiles]

  /// - Throws: `Failure` (`preflight`) if the servers disagree, or do not match the spec.
  init(_ observedState: ObservedState, _ files: [RecoverableFiles], hasExpired: (String) -> Bool)
    throws
  {
    self.observedState = observedState
    self.files = files
    let witnesses: [RecoverableFiles] = files.filter(\.hasAPIServer)
    guard let owner = observedState.authority, !witnesses.isEmpty else {
      throw Failure(
        .preflight,
        "no control plane of the spec has an API server of the cluster '\(observedState.cluster.name)'",
        remedy: "check metadata.name and the hosts' addresses; if the hosts are new, "
          + "`kubewright restore BACKUP` brings the cluster back"
      )
    }
    var authorities: [AuthorityName: [String]] = [:]
    for name in AuthorityName.allCases {
      // The sets of CAs need not be equal. During a rotation, some servers trust one more CA than
      // others. An interrupted recovery may have removed expired CAs from only some servers.
      let all: [Set<String>] = try Self.agreed(
        on: RecoverableFiles.path(of: name),
        by: witnesses,
        { $0.authorities(name).isEmpty ? nil : $0.authorities(name) },
        areAlike: {
          !$0.isDisjoint(with: $1) || $0.allSatisfy(hasExpired) || $1.allSatisfy(hasExpired)
        }
      )
      authorities[name] = Set(all.joined()).sorted()
    }
    keys = try RecoveredKeys(
      owner: owner,
      authorities: authorities,
      tokenKey: Self.agreed(on: RecoverableFiles.tokenKeyPath, by: witnesses, \.tokenKey)[0],
      acceptedTokenKeys: witnesses[0].acceptedTokenKeys.filter { key in
        witnesses.allSatisfy { $0.acceptedTokenKeys.contains(key) }
      },
      encryptionKeys: Self.agreed(on: RecoverableFiles.encryptionPath, by: witnesses) { found in
        found.encryption.map(AdoptedEncryption.init).flatMap { $0.faults.isEmpty ? $0.keys : nil }
      }[0],
      leaves: files.reduce(into: [:]) { $0.merge($1.leaves) { $1 } }
    )
    try requireSameAddresses()
    try requireQuorum()
  }

  /// Returns each control plane's value of a file, and throws if one is missing or they disagree.
  private static func agreed<Value: Equatable>(
    on path: String,
    by witnesses: [RecoverableFiles],
    _ read: (RecoverableFiles) -> Value?,
    areAlike: (Value, Value) -> Bool = { $0 == $1 }
  ) throws -> [Value] {
    let remedy: String =
      "turn off the host with the outdated or damaged file, and run the same command again; "
      + "`kubewright up` repairs it afterwards. Overwrite no file: it may have the last copy of a key"
    var values: [Value] = []
    for found in witnesses {
      let host: String = found.host.name
      guard let value = read(found) else {
        throw Failure(.preflight, host: host, "\(path) is missing or damaged", remedy: remedy)
      }
      if let other = values.firstIndex(where: { !areAlike($0, value) }) {
        throw Failure(
          .preflight,
          "the control planes \(witnesses[other].host.name) and \(host) disagree about \(path)",
          why:
            "one host has missed a rotation, or somebody has changed it; compare the files' dates",
          remedy: remedy
        )
      }
      values.append(value)
    }
    return values
  }

  /// The names in each API server's certificate, and the names that the spec requires.
  private var apiNames: [(host: String, present: Set<String>, wanted: Set<String>)] {
    PKIProfile.leaves(for: observedState.cluster).compactMap { request in
      guard case .apiServer(let host) = request.name, let facts = keys.leaves[request.name]?.facts
      else { return nil }
      return (host, Set(facts.names), Set(request.names.map(\.description)))
    }
  }

  /// Checks that the spec has no addresses or API names that the servers lack.
  ///
  /// Servers keep their old certificates during the first phases, and the lost CA cannot reissue
  /// them with new names.
  private func requireSameAddresses() throws {
    for found in files {
      guard let address = found.address, address != found.host.nodeIP else { continue }
      throw Failure(
        .preflight,
        host: found.host.name,
        "its servers use the address \(address), not \(found.host.nodeIP)",
        remedy: "set its nodeIP to \(address) in the spec"
      )
    }
    for (host, present, wanted) in apiNames where !wanted.isSubset(of: present) {
      throw Failure(
        .preflight,
        host: host,
        "its API server does not have these names of the spec: "
          + wanted.subtracting(present).sorted().joined(separator: ", "),
        why: TerminalText.escape("it has \(present.sorted().joined(separator: ", "))"),
        remedy:
          "set controlPlane and network as they were applied, and change them after the recovery"
      )
    }
  }

  private func requireQuorum() throws {
    let silent: Int = observedState.outage.hosts(with: .etcd).count
    let present: Int = files.count { $0.initialCluster != nil }
    guard silent > 0, !Quorum(of: present + silent).isReached(by: present) else { return }
    throw observedState.outage.refusal(
      to: "reach etcd's quorum",
      because: "\(present) of its \(present + silent) members are on hosts that answer",
      ifLost: "remove it from the spec and \(.runAgain), which gets the keys for a restore"
    )
  }

  /// The servers that have shared state, with its version.
  var sharedVersions: [String: Int] {
    observedState.facts.filter { observedState.hasServer($0.key) }.compactMapValues(\.sharedState)
  }

  private var endsSharing: Bool {
    sharedVersions.values.contains { $0 > observedState.sharedVersion }
  }

  /// Adds the records that runs need to leave running members unchanged and skip dead members.
  func complete(_ record: inout StateRecord) {
    let members: [HostSpec] = observedState.cluster.hosts(with: .etcd)
    if !record.etcd.isFormed { record.etcd = record.etcd.after(.serve) }
    for host in members {
      // Default to `existing`, so that an unreadable member that has lost its data cannot bootstrap
      // a new etcd cluster.
      var joined: EtcdInitialCluster = .bootstrapping(members)
      joined.state = .existing
      record.etcd.initialClusters[host.name] =
        files.first { $0.host.name == host.name }?.initialCluster ?? joined
    }
    record.hosts = observedState.cluster.hosts.filter { $0.roles != [.worker] }.compactMap(
      KnownHost.init
    )
    .sorted { $0.name < $1.name }
    if let newest = sharedVersions.values.max(), endsSharing {
      record.abandonedVersion = newest + 1
    }
    record.keep(defaultsOf: observedState.cluster)
    record.recovery = .lockedOut
  }

  var plan: RecoveryPlan {
    let expired: [RecoverableFiles] = files.filter { found in
      found.host.roles != [.worker] && found.leaves.values.contains(where: \.hasExpired)
    }
    return RecoveryPlan(
      cluster: observedState.cluster,
      phase: .lockedOut,
      absent: observedState.skipped.keys.sorted(),
      witnesses: files.filter(\.hasAPIServer).map(\.host.name),
      expired: expired.map(\.host.name),
      droppedNames: apiNames.flatMap { $0.present.subtracting($0.wanted) }.sorted().distinct,
      endsSharing: endsSharing
    )
  }
}
