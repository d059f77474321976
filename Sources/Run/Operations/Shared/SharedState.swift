// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Components
import Engine
import PKI
import Planner
import Spec
import Transport
package import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// The keys and records of a cluster, encrypted, on its control-plane hosts.
///
/// Operators who have SSH access and the passphrase can use them to run `up`. The hosts cannot read
/// them.
package struct SharedState: Sendable {
  private let session: ClusterSession
  /// Whether scripts first check that the host belongs to this cluster.
  ///
  /// False for a pull, which changes no host and checks the cluster identity of the downloaded
  /// state instead.
  private var checksOwner: Bool = true

  package init(_ session: ClusterSession) {
    self.session = session
  }

  private var state: StateDirectory { session.state }
  /// The control plane hosts, and the etcd hosts if they copy the state along with their snapshots.
  private var hosts: [String] {
    let roles: [Role] =
      [.controlPlane] + (session.cluster.etcd.snapshots.copiesState ? [.etcd] : [])
    return roles.flatMap { session.cluster.hosts(with: $0).map(\.name) }.distinct
  }

  // MARK: Store

  /// Begins to share the state of this machine.
  /// - Throws: `Failure` (`state`) if there is none, or if others share a newer one already.
  package func begin(passphrase: Sensitive) async throws {
    try await session.exclusively(createsState: false) { try await share(passphrase: passphrase) }
  }

  /// Shares the state again after a restore from the shared state that is unpacked in `directory`.
  ///
  /// The version number jumps ahead, because other operators may have later versions from the lost
  /// cluster, which must count as older.
  package func resume(from directory: String, passphrase: Sensitive) async throws {
    let floor: Int = (Self.version(in: directory) ?? 0) + 10_000
    try await session.exclusively(createsState: false) {
      try await share(passphrase: passphrase, above: floor)
    }
  }

  private func share(passphrase: Sensitive, above floor: Int = 0) async throws {
    guard state.hasAuthorities, session.cluster.manages(.keys) else {
      throw Failure(
        .state,
        "\(state.path) has no keys to share",
        remedy: MissingKeys.remedy
      )
    }
    let answers = try await session.stateReader.guardedFleet().each(of: hosts) {
      try await $0.output(of: SharedStateScripts.version)
    }
    let strangers: [Failure] = hosts.compactMap { answers[$0]?.failure }.filter {
      $0.kind == .preflight
    }
    guard strangers.isEmpty else { throw Failures(strangers) }
    // Continue the version numbers. After a reset the hosts have no shared state, but other
    // operators still remember the last version.
    let previous = try await max(versions().values.max() ?? 0, state.sharedVersion())
    guard try previous == state.sharedVersion() || state.shared() != nil else {
      throw Failure(
        .state,
        "the state of \(session.cluster.name) is shared already",
        remedy: "run `kubewright state pull`"
      )
    }
    // Old keys must not replace keys that another operator has created since.
    try state.requireNewest(previous)
    let key = try JSONEncoder().encode(EncryptedFile.Key(passphrase: passphrase))
    let none = SharedRecord(version: max(previous, floor), digest: Digest(of: ""), key: key)
    try state.record(shared: none)
    try await push()
  }

  /// Makes the next version, and all later ones, unreadable with the previous key and passphrase.
  /// - Throws: `Failure` (`invalidInput`) for the previous passphrase.
  func replaceKey(passphrase: Sensitive) throws {
    guard var record = try state.shared() else { return }
    guard
      try !JSONDecoder().decode(EncryptedFile.Key.self, from: record.key).opens(with: passphrase)
    else {
      throw Failure(
        .invalidInput,
        "the new passphrase of the shared state is the same as the previous one",
        remedy: "choose another passphrase, which the revoked operator does not know"
      )
    }
    record.key = try JSONEncoder().encode(EncryptedFile.Key(passphrase: passphrase))
    record.digest = Digest(of: "")
    try state.record(shared: record)
  }

  /// Stores a new version on the hosts, if anything has changed since the last one.
  /// - Throws: `Failure` (`state`) if somebody else has stored one since.
  package func push() async throws { try await push(sparing: UnresponsiveHosts()) }

  /// Stores a new version, and contacts `silent` hosts only if no other host answers.
  func push(sparing silent: UnresponsiveHosts) async throws {
    try await state.confirmLock()
    try await settle()
    guard var record = try state.shared(), state.hasAuthorities else { return }
    let digest = try state.digest()
    guard digest != record.digest else { return }
    var asked: [String] = []
    for host in hosts where await !silent.contains(host) { asked.append(host) }
    var found = (try? await versions(on: asked)) ?? [:]
    await silent.add(asked.filter { found[$0] == nil })
    if found.isEmpty {
      found = (try? await versions(on: hosts.filter { !asked.contains($0) })) ?? [:]
    }
    try Task.checkCancellation()
    guard let newest = found.values.max() else { return await session.events(Self.unshared) }
    // Check all hosts before uploading. A host that missed the newest version would otherwise
    // accept different content under the same version number.
    guard newest <= record.version else { throw Self.conflict }
    let version = record.version + 1
    let key = try JSONDecoder().decode(EncryptedFile.Key.self, from: record.key)
    let outcomes = try await SecretDirectory.with(beside: state) { directory in
      let file = "\(directory)/state.age"
      try Data("\(version)".utf8).write(to: URL(filePath: "\(directory)/\(Self.versionFile)"))
      for warning in try SavedFiles.saveAgreed(of: state, in: directory) {
        await session.events(.note("warning: \(warning)"))
      }
      let archive = try await ClusterBackup.pack(state, and: Self.versionFile, in: directory)
      try EncryptedFile(file).write(archive, key: key)
      let uploaded = Digest(of: try Data(contentsOf: URL(filePath: file)))
      record.sent = (record.sent ?? [:]).merging([uploaded.hex: digest]) { $1 }
      try state.record(shared: record)
      return try await session.fleet.each(of: Array(found.keys)) { member -> Bool? in
        // A host that was reset gets nothing.
        guard try await run(SharedStateScripts.prepare, on: member).exitCode == 0 else {
          return nil
        }
        try await member.transport.upload(
          file: file,
          to: SharedStateScripts.upload(of: uploaded),
          digest: uploaded,
          mode: 0o600,
          onProgress: { _ in }
        )
        let result = try await run(
          SharedStateScripts.commit(
            SharedStateScripts.upload(of: uploaded),
            as: version,
            after: version - 1
          ),
          on: member
        )
        guard result.exitCode != SharedStateScripts.conflictExitCode else { throw Self.conflict }
        return result.exitCode == 0
      }
    }
    if outcomes.values.contains(where: { $0.failure == Self.conflict }) { throw Self.conflict }
    let stored = outcomes.values.map { try? $0.get() }
    guard stored.contains(true) else {
      if outcomes.values.allSatisfy({ $0.failure == nil }), !stored.contains(false) { return }
      return await session.events(Self.unshared)
    }
    try state.record(shared: SharedRecord(version: version, digest: digest, key: record.key))
    await session.announce(storedVersion: version)
  }

  /// Makes these hosts set aside a state whose passphrase is lost.
  func abandon(on hosts: [String], _ observedState: ObservedState) async throws {
    let version: Int = try state.sharedVersion()
    _ = try await session.fleet.guarded(by: observedState).all(of: hosts) {
      try await $0.run(
        SharedStateScripts.abandon(as: version),
        or: "cannot discard the shared state",
        remedy: "\(.runAgain)"
      )
    }
  }

  /// If an interrupted run's upload of the shared state reached a host, records that version
  /// locally.
  func settle() async throws {
    guard let record = try state.shared(), let sent = record.sent else { return }
    let next = record.version + 1
    for (host, version) in (try? await versions()) ?? [:] where version == next {
      guard let member = session.fleet[host], let file = try? await content(of: next, on: member),
        let digest = sent[Digest(of: file).hex]
      else { continue }
      return try state.record(shared: SharedRecord(version: next, digest: digest, key: record.key))
    }
  }

  static let unshared = EngineEvent.note(
    "warning: no control-plane host has the newest shared state, so keep this state directory: its "
      + "next run stores it"
  )

  /// The file in a copy of the shared state that holds its version number.
  private static let versionFile = "shared-version"

  private static func version(in directory: String) -> Int? {
    FileManager.default.contents(atPath: "\(directory)/\(versionFile)")
      .flatMap { Int(String(decoding: $0, as: UTF8.self)) }
  }

  private static let conflict = Failure(
    .state,
    "somebody else has changed the cluster at the same time",
    remedy: "run `kubewright state pull`, then `kubewright plan`"
  )

  /// Checks that no host has a newer version than this machine.
  /// - Throws: `Failure` (`state`).
  func requireNewest() async throws {
    guard try state.shared() != nil, let newest = try? await versions().values.max() else { return }
    try state.requireNewest(newest)
  }

  // MARK: Fetch

  /// Replaces this machine's state with the newest shared state on the hosts; returns its version.
  ///
  /// Local changes that were never uploaded are kept, or moved aside if the hosts have a newer
  /// version.
  /// - Throws: `Failure`: `state` if the hosts have none, or if this machine has the keys of another
  ///   cluster; `invalidInput` for a wrong passphrase.
  package func pull(passphrase: Sensitive) async throws -> Int {
    var reader: Self = self
    reader.checksOwner = false
    return try await state.locked { try await reader.fetch(passphrase: passphrase) }
  }

  private func fetch(passphrase: Sensitive) async throws -> Int {
    try await settle()
    guard let (host, version) = try await versions().max(by: { $0.value < $1.value }),
      version > (try? state.read().abandonedVersion) ?? 0,
      let member = session.fleet[host]
    else {
      throw Failure(
        .state,
        "the control-plane hosts have no shared state",
        remedy:
          "run `kubewright state share` where the cluster was created; if that directory is lost, "
          + "run `kubewright restore BACKUP --keys-only` or `kubewright state recover`"
      )
    }
    let bytes = try await content(of: version, on: member)
    try await SecretDirectory.with(beside: state) { directory in
      let file = "\(directory)/state.age"
      try bytes.write(to: URL(filePath: file))
      let key = try EncryptedFile(file).read(to: "\(file).tar.gz", passphrase: passphrase)
      try await ClusterBackup.unpack("\(file).tar.gz", into: directory)
      let copy = StateDirectory(unpackedIn: directory)
      let owner = try PKIStore(directory: state.pki).owner()
      guard try owner == nil || PKIStore(directory: copy.pki).owner() == owner else {
        throw Failure(
          .state,
          "\(state.path) has the keys of another cluster",
          remedy: "move that directory aside, and run the same command again"
        )
      }
      // Detect a rollback: a host cannot alter the encrypted file, but it can serve an old one.
      // Early files of format 0 contain no version number.
      let found: Int = Self.version(in: directory) ?? version
      guard found == version, try version >= state.shared()?.version ?? 0 else {
        throw Failure(
          .state,
          host: host,
          "offers an old copy of the shared state",
          why: "it has version \(found)"
            + (found == version ? ", and this machine has a newer one" : ", not \(version)"),
          remedy:
            "find out who changed /var/lib/kubewright/shared there, remove that directory, and run the "
            + "same command again"
        )
      }
      guard try await makeWay(for: copy, version) else { return }
      try state.install(copy)
      try SavedFiles.keep(from: directory, in: state)
      try state.record(
        shared: SharedRecord(
          version: version,
          digest: state.digest(),
          key: JSONEncoder().encode(key)
        )
      )
    }
    return version
  }

  /// Preserves local changes that were never uploaded; returns whether `copy` replaces the
  /// directory's content.
  private func makeWay(for copy: StateDirectory, _ version: Int) async throws -> Bool {
    let known = try state.shared()
    guard try state.hasMore(than: copy), try state.digest() != known?.digest else { return true }
    guard version != known?.version else {
      await session.events(
        .note(
          "kept the local changes in \(state.path), because the state on the hosts is not newer; "
            + "the next run uploads them. To discard them, move the directory aside and pull again"
        )
      )
      return false
    }
    await session.events(
      .note(
        "warning: the hosts have a newer state, and may lack this directory's keys and "
          + "record; they are now in \(try state.setAside()). Run `kubewright plan`, and finish an "
          + "interrupted command; for `reboot`, name the hosts that are left. Then delete that copy"
      )
    )
    return true
  }

  private func content(of version: Int, on member: Fleet.Member) async throws -> Data {
    let result = try await run(SharedStateScripts.content(of: version), on: member)
    let text = result.standardOutput.filter { !$0.isWhitespace }
    guard result.exitCode == 0, let bytes = Data(base64Encoded: text) else {
      let host = member.spec.name
      throw Failure(.step, host: host, "cannot read the shared state", why: result.standardError)
    }
    return bytes
  }

  /// The version on each control-plane host that answers, or on each of `names`.
  private func versions(on names: [String]? = nil) async throws -> [String: Int] {
    let outcomes = try await session.fleet.each(of: names ?? hosts) { member in
      let output = try await run(SharedStateScripts.version, on: member).standardOutput
      return Int(output.filter(\.isNumber)) ?? 0
    }
    let found = outcomes.compactMapValues { try? $0.get() }
    if found.isEmpty, let failure = outcomes.values.lazy.compactMap(\.failure).first {
      throw failure
    }
    return found
  }

  private func run(_ script: String, on member: Fleet.Member) async throws -> ScriptResult {
    try await (checksOwner ? session.stateReader.owned(member) : member).transport
      .run(script: script, deadline: .seconds(60), onLine: { _ in })
  }
}

extension Result {
  fileprivate var failure: Failure? {
    if case .failure(let failure) = self { failure } else { nil }
  }
}
