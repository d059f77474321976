// SPDX-License-Identifier: Apache-2.0

package import Backup
package import Engine
import FoundationEssentials
import Platform
package import Values

/// A file with everything from which a lost cluster can be made again: etcd's data, the keys, and the
/// spec.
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
  /// What it has of the state folder; the rest belongs to this machine.
  private static let state = [
    "pki", "pod-subnets.json", "other-nodes.json", "etcd-members.json", "node-marks.json",
  ]
  /// What operators share of it.
  private static let sharedState = state + [StateFolder.hostsFile]

  /// Packs `folder`, which has the spec and the database, with the records of `state`.
  func pack(_ folder: String, _ state: StateFolder, passphrase: Sensitive) async throws {
    let archive = "\(folder)/backup.tar.gz"
    try await Self.pack(state, Self.state, to: archive, ["-C", folder, Self.spec, Self.database])
    try file.write(archive, passphrase: passphrase)
  }

  /// Checks for what people name by mistake, before they are asked for a passphrase.
  /// - Throws: `Failure` (`invalidInput`) if it cannot be read, is a folder or is a snapshot.
  package func requireFile() throws {
    let path = file.path
    let remedy = "name the file that `kubewright backup` wrote"
    var isFolder = false
    guard access(path, R_OK) == 0 else {
      let why = String(cString: strerror(errno))
      throw Failure(.invalidInput, "cannot read the backup \(path)", why: why, remedy: remedy)
    }
    if FileManager.default.fileExists(atPath: path, isDirectory: &isFolder), isFolder {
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

  /// Packs what operators share of `state`, as this version; returns the archive, which is in `folder`.
  static func share(
    _ state: StateFolder,
    as version: Int,
    in folder: String
  ) async throws -> String {
    let archive = "\(folder)/shared.tar.gz"
    try Data("\(version)".utf8).write(to: URL(filePath: "\(folder)/\(versionFile)"))
    try await pack(state, sharedState, to: archive, ["-C", folder, versionFile])
    return archive
  }

  /// The version in the unpacked archive of a shared state; nil in those from before December 2026.
  static func sharedVersion(in folder: String) throws -> Int? {
    guard access("\(folder)/\(versionFile)", F_OK) == 0 else { return nil }
    let text = try Data(contentsOf: URL(filePath: "\(folder)/\(versionFile)"))
    return Int(String(decoding: text, as: UTF8.self))
  }

  private static let versionFile = "shared-version"

  /// Packs these records of `state`, and what further arguments of tar name.
  private static func pack(
    _ state: StateFolder,
    _ names: [String],
    to archive: String,
    _ others: [String] = []
  ) async throws {
    let kept = names.filter { access("\(state.path)/\($0)", F_OK) == 0 }
    try await tar(["-czf", archive, "-C", state.path] + kept + others)
  }

  /// Unpacks the archive of a backup or of a shared state, and removes it.
  static func unpack(_ archive: String, into folder: String) async throws {
    try await tar(["-xzf", archive, "-C", folder])
    try? FileManager.default.removeItem(atPath: archive)
    guard access("\(folder)/pki/authorities", F_OK) == 0 else {
      throw Failure(.invalidInput, "the archive has no keys of a cluster")
    }
  }

  /// The digest of what operators share of `state`.
  static func digest(of state: StateFolder) throws -> Digest {
    let files = FileManager.default
    let names = try sharedState.flatMap { name -> [String] in
      let path = "\(state.path)/\(name)"
      guard name == "pki" else { return files.fileExists(atPath: path) ? [name] : [] }
      return try files.subpathsOfDirectory(atPath: path).map { "pki/\($0)" }
    }
    var lines = ""
    for name in names.sorted() {
      // Folders cannot be read.
      guard let bytes = try? Data(contentsOf: URL(filePath: "\(state.path)/\(name)")) else {
        continue
      }
      lines += "\(name) \(Digest(of: bytes))\n"
    }
    return Digest(of: lines)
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
    try install(from: folder, in: state)
  }

  /// Moves the records of an unpacked archive to a state folder.
  static func install(from folder: String, in state: StateFolder) throws {
    try state.create()
    for name in sharedState where access("\(folder)/\(name)", F_OK) == 0 {
      let target = "\(state.path)/\(name)"
      do {
        try? FileManager.default.removeItem(atPath: target)
        try FileManager.default.moveItem(atPath: "\(folder)/\(name)", toPath: target)
      } catch {
        throw Failure(.state, "cannot write \(target)", why: Failure.reason(of: error))
      }
    }
  }

  private static func tar(_ arguments: [String]) async throws {
    let outcome = try await LocalCommand(["tar"] + arguments).outcome()
    guard outcome.exitCode == 0 else {
      throw Failure(.state, "tar failed", why: outcome.error, remedy: "free some disk space")
    }
  }
}
