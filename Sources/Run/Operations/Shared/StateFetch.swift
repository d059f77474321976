// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Engine
import Essentials
import PKI
import Platform
import Spec
import Values

/// Brings newer shared state into the state directory, which is its cache.
struct StateFetch: Sendable {
  /// A version that is unpacked, and known to be genuine.
  private struct Download {
    let version: Int
    let directory: String
    let key: EncryptedFile.Key
    var copy: StateDirectory { StateDirectory(unpackedIn: directory) }
  }

  private let session: ClusterSession
  private let servers: StateServers

  init(_ session: ClusterSession, checksOwner: Bool = true) {
    self.session = session
    servers = StateServers(session, checksOwner: checksOwner)
  }

  private var state: StateDirectory { session.state }

  /// Returns the newest state for a command that does not hold the servers' lock.
  ///
  /// If the directory is read-only or full, or a run is using it, the result is a view of a temporary
  /// copy.
  func refresh(isLocked: Bool = false) async throws -> (state: StateDirectory, freshness: Freshness)
  {
    guard try state.shared() != nil else { return (state, .current) }
    let (versions, isMajority) = try await servers.promptVersions()
    let freshness: Freshness = isMajority ? .current : .unconfirmed
    guard try isBehind(versions) else { return (state, freshness) }
    do {
      let isWritable: Bool = !state.isView && !state.isReadOnly
      let lock: FileLock? = isWritable && !isLocked ? try? state.lock(for: "a pull") : nil
      defer { withExtendedLifetime(lock) {} }
      if isWritable, isLocked || lock != nil {
        try await catchUp(with: versions)
        return (state, freshness)
      }
      let found: Download = try await download(versions, into: session.source.makeDirectory())
      try record(found, in: found.copy)
      return (state.viewing(found.copy), freshness)
    } catch let failure as Failure {
      return (state, .behind(failure))
    } catch let error as CocoaError {
      let why: String = Failure.reason(of: error)
      return (state, .behind(Failure(.state, "cannot store the shared state here", why: why)))
    }
  }

  /// Whether a server has a version that this directory lacks.
  func isBehind() async throws -> Bool { try isBehind(await servers.promptVersions().versions) }

  private func isBehind(_ versions: [String: Int]) throws -> Bool {
    guard let known = try state.shared(), let newest = versions.values.max() else { return false }
    return newest > known.version || newest == known.version && known.isReceiving == true
  }

  /// Installs the newest of the servers' `versions`, with the key that the locked directory has.
  /// - Throws: `Failure` if that needs a person, or if the version is not genuine.
  func catchUp(with versions: [String: Int]) async throws {
    try await servers.settle()
    guard try isBehind(versions) else { return }
    try await SecretDirectory.with(beside: state) { directory in
      let found: Download = try await download(versions, into: directory)
      guard try !wouldLoseChanges(by: found) else {
        throw Failure(
          .state,
          "\(state.path) has changes that were never shared, and another run has changed the "
            + "cluster since",
          why: "a run from this directory was interrupted, or could not store its result",
          remedy: "run `kubewright state pull`, which sets these changes aside"
        )
      }
      if try found.copy.read().agreedSpec != state.read().agreedSpec {
        try state.mark(hasUnseenSpec: true)
      }
      try install(found)
      await session.events(.note("pulled version \(found.version) of the shared state"))
    }
  }

  /// Installs the newest version in the locked directory, even if that sets local changes aside.
  func pull(passphrase: () throws -> Sensitive?) async throws -> Int {
    try await servers.settle()
    let versions: [String: Int] = try await servers.versions()
    guard versions.values.max() ?? 0 > (try? state.read().abandonedVersion) ?? 0 else {
      throw Failure(
        .state,
        "the control-plane hosts have no shared state",
        remedy:
          "run `kubewright state share` where the cluster was created; if that directory is lost, "
          + "run `kubewright restore BACKUP --keys-only` or `kubewright state recover`"
      )
    }
    return try await SecretDirectory.with(beside: state) { directory in
      let found: Download = try await download(versions, into: directory, passphrase: passphrase)
      if try wouldLoseChanges(by: found) {
        guard try found.version != state.shared()?.version else {
          await session.events(
            .note(
              "kept the local changes in \(state.path), because the state on the hosts is not "
                + "newer; the next run uploads them. To discard them, move the directory aside and "
                + "pull again"
            )
          )
          return found.version
        }
        await session.events(
          .note(
            "warning: the hosts have a newer state, and may lack this directory's keys and "
              + "record; they are now in \(try state.setAside()). Run `kubewright plan`, and finish "
              + "an interrupted command; for `reboot`, name the hosts that are left. Then delete "
              + "that copy"
          )
        )
      }
      try install(found)
      try state.mark(hasUnseenSpec: false)
      return found.version
    }
  }

  private func wouldLoseChanges(by found: Download) throws -> Bool {
    let known: SharedRecord? = try state.shared()
    return try known?.isReceiving != true && state.hasMore(than: found.copy)
      && state.digest() != known?.digest
  }

  private func install(_ found: Download) throws {
    if var known = try state.shared() {
      known.isReceiving = true
      try state.record(shared: known)
    }
    try state.install(found.copy)
    try SavedFiles.keep(from: found.directory, in: state)
    try record(found, in: state)
  }

  private func record(_ found: Download, in directory: StateDirectory) throws {
    let key: Data = try JSONEncoder().encode(found.key)
    try directory.record(
      shared: SharedRecord(version: found.version, digest: directory.digest(), key: key)
    )
  }

  /// Unpacks the newest version into `directory`, and checks it.
  private func download(
    _ versions: [String: Int],
    into directory: String,
    passphrase: () throws -> Sensitive? = { nil }
  ) async throws -> Download {
    let (host, version, bytes) = try await newest(of: versions)
    let file: EncryptedFile = EncryptedFile("\(directory)/state.age")
    let archive: String = "\(directory)/state.tar.gz"
    func refusal(_ what: String, why: String) -> Failure {
      Failure(
        .state,
        host: host,
        what,
        why: why,
        remedy:
          "find out who changed /var/lib/kubewright/shared there, remove that directory, and run the "
          + "same command again"
      )
    }
    try AtomicFile.write(Array(bytes), to: file.path, isSynced: false)
    let known: SharedRecord? = try state.shared()
    let key: EncryptedFile.Key
    if let own = known.flatMap({ try? JSONDecoder().decode(EncryptedFile.Key.self, from: $0.key) }),
      own.fits(bytes)
    {
      key = own
      do { try file.read(to: archive, key: key) } catch let failure as Failure
        where failure.kind == .invalidInput
      {
        throw refusal("offers a damaged or forged shared state", why: "its key does not open it")
      }
    } else if let passphrase = try passphrase() {
      key = try file.read(to: archive, passphrase: passphrase)
    } else {
      throw Failure(
        .state,
        "the shared state has a new passphrase",
        why: "somebody has run `kubewright revoke --operator` or `kubewright state share`",
        remedy: "run `kubewright state pull`, and enter that passphrase"
      )
    }
    try await ClusterBackup.unpack(archive, into: directory)
    let found: Download = Download(version: version, directory: directory, key: key)
    let owner: Digest? = try PKIStore(directory: state.pki).owner()
    guard try owner == nil || PKIStore(directory: found.copy.pki).owner() == owner else {
      throw Failure(
        .state,
        "\(state.path) has the keys of another cluster",
        remedy: "move that directory aside, and run the same command again"
      )
    }
    // Detect a rollback: a host cannot alter the encrypted file, but it can serve an old one.
    // Early files of format 0 contain no version number.
    let inner: Int = SharedState.version(in: directory) ?? version
    guard inner == version, version >= known?.version ?? 0 else {
      throw refusal(
        "offers an old copy of the shared state",
        why: "it has version \(inner)"
          + (inner == version ? ", and this machine has a newer one" : ", not \(version)")
      )
    }
    return found
  }

  /// Returns the file of the newest version, from any server that has it.
  private func newest(of known: [String: Int]) async throws -> (
    host: String, version: Int, bytes: Data
  ) {
    var versions: [String: Int] = known
    var attempts: Int = 5
    while true {
      let version: Int = versions.values.max() ?? 0
      var fault: Failure = Failure(.state, "no server has the shared state")
      for host in versions.keys.sorted() where versions[host] == version {
        guard let member = session.fleet[host] else { continue }
        do {
          return (host, version, try await servers.content(of: version, on: member))
        } catch let failure as Failure { fault = failure }
      }
      // A server deletes each version when another run stores the next one.
      versions = try await servers.versions(on: Array(versions.keys))
      attempts -= 1
      guard attempts > 0, versions.values.max() ?? 0 > version else { throw fault }
    }
  }
}
