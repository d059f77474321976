// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Essentials
import Platform
package import Values

/// The files on this machine that `restore` was given: a backup, or the pair `NAME.db` and
/// `NAME.state` that a host has sent.
///
/// The user may name either file of a pair.
package struct RestoreFiles: Sendable {
  package enum Kind: Sendable {
    case backup
    /// A `.db` snapshot and a `.state` file, which are matched only by their names.
    case pair
  }

  private let encrypted: String
  /// The path of the etcd snapshot, used only if the `encrypted` archive contains none.
  private let snapshot: String

  /// Checks for commonly mistaken paths before the user is asked for a passphrase.
  /// - Throws: `Failure` (`invalidInput`) if the encrypted file is missing.
  package init(_ path: String) throws {
    try Self.require(path, remedy: "name a backup, or a snapshot that etcd.snapshots.copy has sent")
    let suffix: String = [".db", ".state"].first { path.hasSuffix($0) } ?? ""
    let stem = String(path.dropLast(suffix.count))
    let state: String = "\(stem).state"
    guard Self.isDatabase(path) || suffix == ".db" && access(state, F_OK) == 0 else {
      encrypted = path
      snapshot = "\(stem).db"
      return
    }
    try Self.require(
      state,
      remedy: "a snapshot needs its keys: download that file too. If you have the state directory, "
        + "you can also put the snapshot on an etcd host, and run "
        + "`kubewright restore --from HOST --snapshot PATH`"
    )
    guard !Self.isDatabase(state) else {
      throw Failure(
        .invalidInput,
        "\(state) is an etcd snapshot, not the encrypted state",
        remedy: "name the snapshot \(stem).db, and the state \(state)"
      )
    }
    encrypted = state
    snapshot = path
  }

  /// Fills the new directory `directory` with the contents of a backup.
  /// - Throws: `Failure` (`invalidInput`) if the passphrase is wrong, or a file is incomplete.
  package func unpack(into directory: String, passphrase: Sensitive, needsData: Bool) async throws
    -> (kind: Kind, volumes: BackupVolumes)
  {
    let volumes: BackupVolumes =
      try await ClusterBackup(encrypted).unpack(into: directory, passphrase: passphrase)
    return (try completeData(in: directory, isNeeded: needsData), volumes)
  }

  private func completeData(in directory: String, isNeeded: Bool) throws -> Kind {
    let database: String = "\(directory)/\(ClusterBackup.database)"
    guard access(database, F_OK) != 0 else { return .backup }
    guard isNeeded else { return .pair }
    try Self.require(snapshot, remedy: "\(encrypted) has no data: download its snapshot too")
    guard try EtcdSnapshotFile(snapshot).digest() != nil else {
      throw Failure(
        .invalidInput,
        "\(snapshot) is not a complete etcd snapshot",
        why: Self.isDatabase(snapshot)
          ? "it is cut off or damaged" : "it does not have a snapshot header",
        remedy: "download it again, and undo any compression or encryption; or use an older one"
      )
    }
    let source: String = URL(filePath: snapshot).resolvingSymlinksInPath().path
    do { try FileManager.default.copyItem(atPath: source, toPath: database) } catch {
      throw Failure(
        .state,
        "cannot copy \(snapshot) to \(directory)",
        why: Failure.reason(of: error),
        remedy: "free some disk space"
      )
    }
    return .pair
  }

  private static func isDatabase(_ path: String) -> Bool {
    (try? EtcdSnapshotFile(path).isDatabase()) == true
  }

  private static func require(_ path: String, remedy: String) throws {
    guard access(path, R_OK) == 0 else {
      let why = String(cString: strerror(errno))
      throw Failure(.invalidInput, "cannot read \(path)", why: why, remedy: remedy)
    }
    if PathKind(at: path) == .directory {
      throw Failure(.invalidInput, "'\(path)' is a directory", remedy: remedy)
    }
  }
}
