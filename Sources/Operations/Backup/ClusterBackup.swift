// SPDX-License-Identifier: Apache-2.0

package import Backup
package import Engine
import FoundationEssentials
import Platform
package import Values

/// A file with everything from which a lost cluster can be made again: etcd's data, the state, and
/// the spec.
///
/// It is a compressed tar archive, encrypted with a passphrase:
/// `age --decrypt FILE | tar --extract --gzip`.
package struct ClusterBackup: Sendable {
  package let file: EncryptedFile

  package init(_ path: String) {
    file = EncryptedFile(path)
  }

  static let spec = "cluster.yaml"
  static let database = "etcd.db"

  /// Packs `folder`, which has the spec and the database, with a copy of `state`.
  func pack(_ folder: String, _ state: StateFolder, passphrase: Sensitive) async throws {
    let own = [Self.spec, Self.database, SavedFiles.name].filter {
      access("\(folder)/\($0)", F_OK) == 0
    }
    let archive = try await Self.pack(state, and: own, in: folder)
    try file.write(archive, passphrase: passphrase)
  }

  /// Checks for what people name by mistake, before they are asked for a passphrase.
  /// - Throws: `Failure` (`invalidInput`) if it cannot be read, is a folder or is a snapshot.
  package func requireFile() throws {
    let path = file.path
    let remedy = "name the file that `kubewright backup` wrote"
    guard access(path, R_OK) == 0 else {
      let why = String(cString: strerror(errno))
      throw Failure(.invalidInput, "cannot read the backup \(path)", why: why, remedy: remedy)
    }
    if PathKind(at: path) == .folder {
      throw Failure(.invalidInput, "'\(path)' is a folder", remedy: remedy)
    }
    guard (try? EtcdSnapshotFile(path).isDatabase()) == true else { return }
    throw Failure(
      .invalidInput,
      "\(path) is a snapshot of etcd, not a backup",
      remedy: "put it on a host of etcd, and run `kubewright restore --from HOST --snapshot PATH`"
    )
  }

  /// Unpacks it into the new folder `folder`.
  /// - Throws: `Failure` (`invalidInput`) if the passphrase is wrong, or the file is damaged.
  package func unpack(into folder: String, passphrase: Sensitive) async throws {
    let archive = "\(folder)/backup.tar.gz"
    try file.read(to: archive, passphrase: passphrase)
    try await Self.unpack(archive, into: folder)
    for name in [Self.spec, Self.database] where access("\(folder)/\(name)", F_OK) != 0 {
      throw Failure(.invalidInput, "\(file.path) has no \(name), so it is no backup of a cluster")
    }
  }

  /// Packs a copy of `state` and these files of `folder`; returns the archive, which is there too.
  static func pack(_ state: StateFolder, and names: [String], in folder: String) async throws
    -> String
  {
    let archive = "\(folder)/archive.tar.gz"
    try state.export(into: folder)
    try await tar(["-czf", archive, "-C", folder, StateFolder.archiveName] + names)
    return archive
  }

  /// Unpacks the archive of a backup or of a shared state, and removes it.
  /// - Throws: `Failure` if it has no state, or one that this program cannot read.
  static func unpack(_ archive: String, into folder: String) async throws {
    try await tar(["-xzf", archive, "--no-same-owner", "-C", folder])
    try? FileManager.default.removeItem(atPath: archive)
    let copy = StateFolder(unpackedIn: folder)
    _ = try copy.read()
    guard copy.hasAuthorities else {
      throw Failure(.invalidInput, "the archive has no keys of a cluster")
    }
  }

  /// Gives a new machine the keys of a running cluster, from an unpacked archive.
  /// - Throws: `Failure` (`state`) if the state folder has keys already.
  package static func bringKeys(from folder: String, to state: StateFolder) throws {
    guard !state.hasAuthorities else {
      throw Failure(
        .state,
        "\(state.path) has the keys of a cluster already",
        remedy: "use them, or move that folder away first"
      )
    }
    try state.install(StateFolder(unpackedIn: folder), withHosts: false)
  }

  private static func tar(_ arguments: [String]) async throws {
    let outcome = try await LocalCommand(["tar"] + arguments).outcome()
    guard outcome.exitCode == 0 else {
      throw Failure(.state, "tar failed", why: outcome.error, remedy: "free some disk space")
    }
  }
}
