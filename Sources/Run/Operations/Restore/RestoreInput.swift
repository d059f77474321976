// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Engine
import Essentials
import PKI
import Planner
import Spec
import Values

/// The data to restore, and the keys that come with it.
package struct RestoreInput: Sendable {
  let source: RestoreSource
  /// The directory of an unpacked backup.
  private let directory: String?
  /// Whether the data and the keys come from one file, and so from one cluster.
  private(set) var cameWithKeys: Bool = false
  /// Whether the keys are of a later time than the data, and so may name a later release.
  var hasLaterKeys: Bool = false
  /// nil if all volumes stay as they are.
  package var volumes: BackupVolumes?

  /// The data of the member on `host`, or a snapshot in a file there.
  package init(host: String, snapshot: String?) {
    source = snapshot.map { .snapshot(host: host, path: $0) } ?? .member(host: host)
    directory = nil
  }

  /// - Throws: `Failure` (`invalidInput`) if its snapshot is incomplete.
  package init(backup file: String, unpackedIn directory: String, kind: RestoreFiles.Kind = .backup)
    throws
  {
    guard let digest = try EtcdSnapshotFile("\(directory)/\(ClusterBackup.database)").digest()
    else {
      throw Failure(.invalidInput, "the snapshot in the backup is damaged", remedy: "use another")
    }
    source = .backup(file: file, data: digest)
    self.directory = directory
    cameWithKeys = kind == .backup
  }

  private var copy: StateDirectory? { directory.map { StateDirectory(unpackedIn: $0) } }

  func upload() throws -> (file: String, size: Int)? {
    guard let file = directory.map({ "\($0)/\(ClusterBackup.database)" }) else { return nil }
    let size: UInt? = try FileManager.default.attributesOfItem(atPath: file)[.size] as? UInt
    return (file, Int(size ?? 0))
  }

  /// Returns the release that has last used the data, if recorded.
  func release(_ record: RestoreRecord) throws -> KubernetesVersion? {
    if case .member = source { return record.former.release }
    return hasLaterKeys ? nil : try copy?.etcd().release
  }

  /// Returns the reader for use before the user confirms; a new machine reads the backup's
  /// credentials in place.
  func stateReader(in session: ClusterSession) throws -> StateReader {
    guard let copy, !session.state.hasAuthorities else { return session.stateReader }
    // Keep the records of the spec's hosts, whose old addresses reveal an endpoint that no longer
    // works. Drop the other hosts, which may still run the original cluster.
    let names = Set<String>(session.cluster.hosts.map(\.name))
    try copy.update {
      $0.hosts = $0.hosts.filter { names.contains($0.name) }
      $0.restore = nil
    }
    var stateReader: StateReader = session.stateReader
    stateReader.state = copy
    return stateReader
  }

  /// - Throws: `Failure` (`state`) if the backup is from another cluster.
  func heldKeys(_ stateReader: StateReader) throws -> AvailableKeys {
    if let keys = try stateReader.store.heldKeys(withBackup: copy?.path) { return keys }
    throw Failure(
      .state,
      "the backup is from another cluster: its CA differs from the CA in \(stateReader.state.path)",
      remedy: "if you want the backup's cluster, move that directory aside and run restore again"
    )
  }

  /// Installs the keys that the data needs in the state directory.
  func installKeys(for data: RestoreDataReport, in session: ClusterSession) throws {
    try session.createState()
    if let copy, !session.state.hasAuthorities {
      try session.state.install(backup: copy, for: session.cluster.hosts)
    }
    try session.stateReader.store.recallEncryptionKeys(named: data.keys, withBackup: copy?.path)
    guard let copy else { return }
    try PKIStore(directory: session.state.pki).recallOffsiteKey(from: PKIStore(directory: copy.pki))
  }
}
