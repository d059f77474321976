// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
package import Spec
package import Values

/// Backups and shared state contain a state directory, with the keys and the record.
extension StateDirectory {
  /// The directory's name in an archive; format 0 had the files at the archive's root.
  package static let archiveName = "state"

  /// The state directory of an archive that was unpacked into `directory`.
  package init(unpackedIn directory: String) {
    let inner = "\(directory)/\(Self.archiveName)"
    self.init(path: access(inner, F_OK) == 0 ? inner : directory)
  }

  /// Returns this directory with the keys and the record of `copy`, for a command that only reads.
  package func viewing(_ copy: StateDirectory) -> StateDirectory {
    var view: StateDirectory = self
    view.contentPath = copy.path
    view.records = RecordFiles(in: copy.path, factsIn: path)
    return view
  }

  package var isView: Bool { contentPath != path }

  /// The directory that contains the spec.
  package var specDirectory: String {
    path.split(separator: "/", omittingEmptySubsequences: false).dropLast(2).joined(separator: "/")
  }

  /// Copies the keys and the record into `directory`, for an archive.
  package func export(into directory: String) throws {
    let copy = StateDirectory(path: "\(directory)/\(Self.archiveName)")
    let record = try read()
    try Self.make(copy.path)
    try copy.writingKeys {
      try Self.discard(copy.pki)
      try FileManager.default.copyItem(atPath: pki, toPath: copy.pki)
    }
    try copy.update { $0 = record }
  }

  /// Installs the credentials and the record of an unpacked archive.
  package func install(_ copy: StateDirectory) throws { try install(copy.read(), keysOf: copy) }

  /// Installs the credentials and the record of a backup, without the backup's list of hosts.
  ///
  /// A cluster that is restored elsewhere must not contact the original's hosts. The only hosts
  /// taken from the backup are those in `specs` that may still run an API server from their
  /// previous role.
  package func install(backup copy: StateDirectory, for specs: [HostSpec]) throws {
    var record: StateRecord = try copy.read()
    let known: [KnownHost] = try read().hosts
    let others: [HostSpec] = specs.filter { spec in !known.contains { $0.name == spec.name } }
    record.hosts = (known + record.previousControlPlanes(among: others)).sorted {
      $0.name < $1.name
    }
    record.endRestore()
    try install(record, keysOf: copy)
  }

  /// Copies the backup's host records, with their SSH keys, for hosts that use `accept-new`.
  package func installHostKeys(of copy: StateDirectory, for specs: [HostSpec]) throws {
    let hosts: [KnownHost] = try copy.read().hosts.filter { known in
      specs.contains {
        $0.ssh?.trustsFirstKey == true && $0.name == known.name && known.hasLogin(of: $0)
      }
    }
    guard !hosts.isEmpty else { return }
    try create()
    try record(
      knownHosts: read().hosts.filter { old in !hosts.contains { $0.name == old.name } } + hosts
    )
  }

  private func install(_ record: StateRecord, keysOf copy: StateDirectory) throws {
    try create()
    // No copy has the facts, so those of members that another directory has removed would stay.
    let kept: Set<String> = Set(record.hosts.map(\.name))
    for host in (try? read())?.hosts ?? [] where host.membership != nil && !kept.contains(host.name)
    {
      records.removeFacts(of: host.name)
    }
    try update { $0 = record }
    // Install the keys last, because a directory with keys counts as complete.
    try writingKeys {
      // Two renames replace the keys, because commands that only read take no lock.
      let (new, old): (String, String) = (pki + ".new", pki + ".old")
      for rest in [new, old] { try Self.discard(rest) }
      try FileManager.default.moveItem(atPath: copy.pki, toPath: new)
      try Disk.settle(new)
      _ = rename(pki, old)
      try FileManager.default.moveItem(atPath: new, toPath: pki)
      try Disk.settle(pki)
      try Self.discard(old)
    }
  }

  private static func discard(_ path: String) throws {
    if access(path, F_OK) == 0 { try FileManager.default.removeItem(atPath: path) }
  }

  private func writingKeys(_ write: () throws -> Void) throws {
    do {
      try write()
      StateOwner.keep(pki)
    } catch {
      throw Failure(.state, "cannot write \(pki)", why: Failure.reason(of: error))
    }
  }

  /// Whether installing `copy` would lose a key or a part of the record.
  package func hasMore(than copy: StateDirectory) throws -> Bool {
    try hasAuthorities && (read() != copy.read() || !Set(keyLines()).isSubset(of: copy.keyLines()))
  }

  /// Copies the keys and the record into a directory inside this one, and returns its path.
  package func setAside() throws -> String {
    let directory = "\(path)/unshared-\(try digest().short)"
    try Self.make(directory)
    try export(into: directory)
    try writingKeys { try Disk.settle(directory) }
    return directory
  }

  /// The digest of the keys and the record.
  ///
  /// It covers the record as it is stored, so that a migration does not look like a local change.
  package func digest() throws -> Digest {
    let record: StateRecord = try read()
    let stored: Data? = try JSONRecord.bytes(of: contentPath + "/state.json")
    let bytes: Data = try stored ?? Data(JSONRecord.encode(record))
    return try Digest(of: "\(Digest(of: bytes))\n" + keyLines().joined())
  }

  /// The name and the digest of each file in `pki`.
  func keyLines() throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: pki).sorted().compactMap { name in
      let file: String = "\(pki)/\(name)"
      let bytes: Data? = PathKind(at: file) == .directory ? nil : try JSONRecord.bytes(of: file)
      return bytes.map { "\(name) \(Digest(of: $0))\n" }
    }
  }
}
