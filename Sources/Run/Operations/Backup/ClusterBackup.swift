// SPDX-License-Identifier: Apache-2.0

import BackupFiles
package import Engine
import Essentials
import Planner
import Platform
package import Spec
package import Values

/// A file with everything needed to recreate a lost cluster: etcd, the state, the spec and volumes.
///
/// `BackupWriter` describes its format.
package struct ClusterBackup: Sendable {
  private let path: String

  package init(_ path: String) {
    self.path = path
  }

  /// Only the simulation replaces it, because its clock does not wait for another process.
  @TaskLocal package static var archiver: any Archiver = TarArchiver()

  static let spec = "cluster.yaml"
  static let database = "etcd.db"

  /// Packs `directory`, which has the spec and the database, with a copy of `state` and `volumes`.
  ///
  /// The list of volumes comes first, so the file is begun again if a volume cannot be read.
  func pack(
    _ directory: String,
    _ state: StateDirectory,
    _ volumes: inout VolumeCopies,
    passphrase: Sensitive
  ) async throws {
    let key = try EncryptedFile.Key(passphrase: passphrase)
    let archive: String = "\(directory)/archive.tar"
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
    try state.export(into: directory)
    while true {
      let list: [UInt8] = Array(try encoder.encode(volumes.saved))
      try AtomicFile.write(list, to: "\(directory)/\(BackupVolumes.listName)", isSynced: false)
      let names: [String] = Self.names(
        with: [Self.database, BackupVolumes.listName],
        in: directory
      )
      try await TarArchiver().packPlain(names, in: directory, to: archive)
      let writer = try BackupWriter(path, key: key, archive: archive)
      if try await volumes.write(to: writer) { return try await writer.finish() }
      await writer.abandon()
    }
  }

  /// Unpacks the backup into the new directory `directory`, except for its volumes.
  /// - Throws: `Failure` (`invalidInput`) if the passphrase is wrong, or the file is damaged.
  @discardableResult
  package func unpack(into directory: String, passphrase: Sensitive) async throws -> BackupVolumes {
    let archive: String = "\(directory)/backup.tar"
    let reader = try BackupReader(path, passphrase: passphrase)
    try await reader.readCluster(to: archive)
    try await Self.unpack(archive, into: directory)
    guard access("\(directory)/\(Self.spec)", F_OK) == 0 else {
      throw Failure(.invalidInput, "\(path) has no \(Self.spec), so it is not a backup")
    }
    return try BackupVolumes(file: path, key: reader.key, unpackedIn: directory)
  }

  private static func names(with others: [String], in directory: String) -> [String] {
    ([StateDirectory.archiveName, spec] + others + [SavedFiles.name]).filter {
      access("\(directory)/\($0)", F_OK) == 0
    }
  }

  /// Creates an archive in `directory`, and returns its path.
  ///
  /// It contains a copy of `state`, the file `name`, and the spec and its files if `directory` has
  /// them.
  static func pack(_ state: StateDirectory, and name: String, in directory: String) async throws
    -> String
  {
    let archive = "\(directory)/archive.tar.gz"
    try state.export(into: directory)
    try await archiver.pack(names(with: [name], in: directory), in: directory, to: archive)
    return archive
  }

  /// Unpacks the archive of a backup or of a shared state, removes it, and migrates its spec.
  /// - Throws: `Failure` if it has no state, or one that this Kubewright version cannot read.
  static func unpack(_ archive: String, into directory: String) async throws {
    try await archiver.unpack(archive, into: directory)
    try? FileManager.default.removeItem(atPath: archive)
    let copy = StateDirectory(unpackedIn: directory)
    _ = try copy.read()
    guard copy.hasAuthorities else {
      throw Failure(.invalidInput, "the archive has no keys of a cluster")
    }
    let file: String = "\(directory)/\(spec)"
    guard let bytes = FileManager.default.contents(atPath: file) else { return }
    let text = String(decoding: bytes, as: UTF8.self)
    let current: String = Migrations.spec(text)
    if current != text { try AtomicFile.write(Array(current.utf8), to: file, isSynced: false) }
  }

  /// Imports a running cluster's credentials from an unpacked archive onto a new machine.
  /// - Throws: `Failure` (`state`) if the state directory has credentials already.
  package static func bringKeys(
    from directory: String,
    to state: StateDirectory,
    for hosts: [HostSpec],
    keepsMachines: Bool = false
  )
    throws
  {
    guard !state.hasAuthorities else {
      throw Failure(
        .state,
        "\(state.path) has the keys of a cluster already",
        remedy: "use them, or move that directory aside first"
      )
    }
    let copy: StateDirectory = StateDirectory(unpackedIn: directory)
    if keepsMachines { try state.installHostKeys(of: copy, for: hosts) }
    try state.install(backup: copy, for: hosts)
  }
}
