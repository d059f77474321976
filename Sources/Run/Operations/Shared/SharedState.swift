// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Components
import Engine
import Essentials
import PKI
import Planner
import Platform
import Spec
import Transport
package import Values

/// The keys and records of a cluster, encrypted, on its control-plane hosts.
///
/// Operators who have SSH access and the passphrase can use them to run `up`. The hosts cannot read
/// them.
package struct SharedState: Sendable {
  private let session: ClusterSession
  private var servers: StateServers { StateServers(session) }

  package init(_ session: ClusterSession) {
    self.session = session
  }

  private var state: StateDirectory { session.state }
  private var hosts: [String] { servers.names }

  /// Begins to share the state of this machine.
  /// - Throws: `Failure` (`state`) if there is none, or if others share a newer one already.
  package func begin(passphrase: Sensitive) async throws {
    try await session.exclusively(.editState) { try await Self($0).share(passphrase: passphrase) }
  }

  /// Shares the state again after a restore from the shared state that is unpacked in `directory`.
  ///
  /// The version number jumps ahead, because other operators may have later versions from the lost
  /// cluster, which must count as older.
  package func resume(from directory: String, passphrase: Sensitive) async throws {
    let floor: Int = (Self.version(in: directory) ?? 0) + 10_000
    try await session.exclusively(.editState) {
      try await Self($0).share(passphrase: passphrase, above: floor)
    }
  }

  private func share(passphrase: Sensitive, above floor: Int = 0) async throws {
    let previous: Sensitive? = try state.sharedKey()
    try await share(above: floor) {
      // The same passphrase keeps its key, with which other directories pull.
      let own: EncryptedFile.Key? = try state.shared().flatMap {
        try? JSONDecoder().decode(EncryptedFile.Key.self, from: $0.key)
      }
      let kept: EncryptedFile.Key? = try own?.opens(with: passphrase) == true ? own : nil
      return try JSONEncoder().encode(kept ?? EncryptedFile.Key(passphrase: passphrase))
    }
    guard session.cluster.maintenance.sharesState, try state.sharedKey() != previous else { return }
    await session.events(
      .note("warning: maintenance.service stops until `kubewright up` gives it the new key")
    )
  }

  func share(above floor: Int = 0, key: () throws -> Data) async throws {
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
    let previous = try await max(servers.versions().values.max() ?? 0, state.sharedVersion())
    guard try previous == state.sharedVersion() || state.shared() != nil else {
      throw Failure(
        .state,
        "the state of \(session.cluster.name) is shared already",
        remedy: "run `kubewright state pull`"
      )
    }
    // Old keys must not replace keys that another operator has created since.
    try state.requireNewest(previous)
    let none = SharedRecord(version: max(previous, floor), digest: Digest(of: ""), key: try key())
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
    try await servers.settle()
    guard var record = try state.shared(), state.hasAuthorities else { return }
    let digest = try state.digest()
    guard digest != record.digest else { return }
    var asked: [String] = []
    for host in hosts where await !silent.contains(host) { asked.append(host) }
    var found = (try? await servers.versions(on: asked)) ?? [:]
    await silent.add(asked.filter { found[$0] == nil })
    if found.isEmpty {
      found = (try? await servers.versions(on: hosts.filter { !asked.contains($0) })) ?? [:]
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
      try AtomicFile.write(
        Array("\(version)".utf8),
        to: "\(directory)/\(Self.versionFile)",
        isSynced: false
      )
      for warning in try SavedFiles.saveAgreed(of: state, in: directory) {
        await session.events(.note("warning: \(warning)"))
      }
      let archive = try await ClusterBackup.pack(state, and: Self.versionFile, in: directory)
      try EncryptedFile(file).write(archive, key: key)
      let uploaded = Digest(of: try Data(contentsOf: URL(filePath: file)))
      record.sent = (record.sent ?? [:]).merging([uploaded.hex: digest]) { $1 }
      try state.record(shared: record)
      return try await session.fleet.each(of: Array(found.keys)) { member -> Int32? in
        // A host that was reset gets nothing.
        guard try await servers.run(SharedStateScripts.prepare, on: member).exitCode == 0 else {
          return nil
        }
        try await member.transport.upload(
          file: file,
          to: SharedStateScripts.upload(of: uploaded),
          digest: uploaded,
          mode: 0o600,
          onProgress: { _ in }
        )
        let result = try await servers.run(
          SharedStateScripts.commit(
            SharedStateScripts.upload(of: uploaded),
            as: version,
            after: version - 1
          ),
          on: member
        )
        return result.exitCode
      }
    }
    let exitCodes: [Int32] = outcomes.values.compactMap { try? $0.get() }
    if exitCodes.contains(SharedStateScripts.conflictExitCode) { throw Self.conflict }
    guard exitCodes.contains(0) else {
      if outcomes.values.allSatisfy({ $0.failure == nil }), exitCodes.isEmpty { return }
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

  static let unshared = EngineEvent.note(
    "warning: no control-plane host has the newest shared state, so keep this state directory: its "
      + "next run stores it"
  )

  /// The file in a copy of the shared state that holds its version number.
  private static let versionFile = "shared-version"

  static func version(in directory: String) -> Int? {
    FileManager.default.contents(atPath: "\(directory)/\(versionFile)")
      .flatMap { Int(String(decoding: $0, as: UTF8.self)) }
  }

  private static let conflict = Failure(
    .state,
    "somebody else has changed the cluster at the same time",
    remedy: "run `kubewright state pull`, then `kubewright plan`"
  )

  /// Replaces this machine's state with the newest shared state on the hosts; returns its version.
  ///
  /// Local changes that were never uploaded are kept, or moved aside if the hosts have a newer
  /// version. `passphrase` is evaluated only if the directory's key does not open that version.
  /// - Throws: `Failure`: `state` if the hosts have none, or if this machine has the keys of another
  ///   cluster; `invalidInput` for a wrong passphrase.
  package func pull(passphrase: @autoclosure () throws -> Sensitive?) async throws -> Int {
    try await session.withDirectory(for: "state pull") {
      try await StateFetch($0, checksOwner: false).pull(passphrase: passphrase)
    }
  }
}

extension Result {
  fileprivate var failure: Failure? {
    if case .failure(let failure) = self { failure } else { nil }
  }
}
