// SPDX-License-Identifier: Apache-2.0

package import Engine
import Essentials
import Platform
import Spec
import Values

/// A backup's copies of the files that its spec installs on hosts, which a restore needs to set up
/// hosts.
package struct SavedFiles {
  /// Their directory in the archive.
  static let name = "files"

  /// The directory with the backup's contents.
  private let directory: String
  /// The path of the user's cluster.yaml.
  private let spec: String

  package init(in directory: String, besideSpec spec: String) {
    self.directory = directory
    self.spec = spec
  }

  /// The paths as written in the backup's spec.
  private var paths: [String] {
    let bytes = FileManager.default.contents(atPath: "\(directory)/\(ClusterBackup.spec)") ?? Data()
    let text = UserText.string(Array(bytes))
    return SpecReader.read(text: text, file: spec).unchecked.map(ReferencedFiles.hostFiles) ?? []
  }

  private func original(_ path: String) -> String {
    ClusterSpec.resolved(path, besideSpec: URL(filePath: spec).path, home: Files.home)
  }

  private func copy(_ path: String) -> String {
    "\(directory)/\(Self.name)/\(Digest(of: path).short)-\(URL(filePath: path).lastPathComponent)"
  }

  /// Copies the files into the backup; returns a warning for each that cannot be read.
  ///
  /// That is not an error, because a scheduled backup may run on a machine without the secrets.
  func save(preferring earlier: SavedFiles? = nil) throws -> [String] {
    try save(paths, preferring: earlier)
  }

  private func save(_ paths: [String], preferring earlier: SavedFiles?) throws -> [String] {
    try Files.makeDirectory("\(directory)/\(Self.name)")
    return try paths.compactMap { path in
      let kept: String? = earlier?.copy(path)
      let source: String = kept.flatMap { access($0, F_OK) == 0 ? $0 : nil } ?? original(path)
      guard
        let bytes = try? UserFile.bytes(source, limit: .smallFile, what: "file", remedy: "")
      else { return "the backup lacks \(original(path)), which cannot be read" }
      try AtomicFile.write(bytes, to: copy(path), isSynced: false)
      return nil
    }
  }

  /// Restores the files that are missing from the spec's directory; returns a message for each
  /// missing file.
  package func bringBack() throws -> [String] {
    try paths.compactMap { path in
      let target = URL(filePath: original(path))
      guard access(target.path, F_OK) != 0,
        let bytes = FileManager.default.contents(atPath: copy(path))
      else { return nil }
      // A backup must not be able to write to arbitrary paths on this machine.
      guard !path.hasPrefix("/"), !path.hasPrefix("~/"), !path.split(separator: "/").contains("..")
      else { return "\(path) is missing; the backup has it in its directory \(Self.name)" }
      try Files.makeDirectory(target.path.parentDirectory)
      try Checkout(ofSpec: spec).ignoreSecrets(and: [path])
      try AtomicFile.write(Array(bytes), to: target.path)
      return "\(path) was restored from the backup"
    }
  }
}

extension SavedFiles {
  /// Copies the last applied spec and its files into `directory`; returns the warnings of `save`.
  ///
  /// Backups of other operators, copies off the hosts and the maintenance service all need them.
  /// The record contains that spec and a digest of the files, so each applied change creates a new
  /// version of the shared state.
  static func saveAgreed(of state: StateDirectory, in directory: String) throws -> [String] {
    guard let text = try state.read().agreedSpec else { return [] }
    try AtomicFile.write(
      Array(text.utf8),
      to: "\(directory)/\(ClusterBackup.spec)",
      isSynced: false
    )
    let spec: String = "\(state.specDirectory)/\(ClusterBackup.spec)"
    let warnings: [String] = try Self(in: directory, besideSpec: spec)
      .save(preferring: Self(in: state.path, besideSpec: spec))
    try keep(from: directory, in: state)
    return warnings
  }

  /// Copies the files of the applied spec into the state directory, before anybody edits them.
  static func keepApplied(in state: StateDirectory) throws {
    guard state.exists, let cluster = try state.read().appliedSpec(), cluster.manages(.servers)
    else { return }
    let paths: [String] = ReferencedFiles.hostFiles(of: cluster)
    guard !paths.isEmpty else { return }
    let spec: String = "\(state.specDirectory)/\(ClusterBackup.spec)"
    _ = try Self(in: state.path, besideSpec: spec).save(paths, preferring: nil)
    try Disk.settle("\(state.path)/\(name)")
    StateOwner.keep("\(state.path)/\(name)")
  }

  /// Keeps an archive's files in the state directory, for later versions of the shared state.
  ///
  /// The checkout is not a reliable source. A scheduled job's checkout may lack the files, and an
  /// operator's checkout may have unapplied edits.
  static func keep(from directory: String, in state: StateDirectory) throws {
    forget(in: state)
    guard access("\(directory)/\(name)", F_OK) == 0 else { return }
    try FileManager.default.copyItem(
      atPath: "\(directory)/\(name)",
      toPath: "\(state.path)/\(name)"
    )
    try Disk.settle("\(state.path)/\(name)")
    StateOwner.keep("\(state.path)/\(name)")
  }

  /// Returns the shared state's copy of a file that the spec references; nil if there is none.
  package static func kept(_ path: String, in state: StateDirectory) -> String? {
    let copy: String = Self(in: state.path, besideSpec: "").copy(path)
    return access(copy, F_OK) == 0 ? URL(filePath: copy).path : nil
  }

  /// Deletes the kept files, so that the next shared state takes the files beside the spec.
  static func forget(in state: StateDirectory) {
    try? FileManager.default.removeItem(atPath: "\(state.path)/\(name)")
  }
}
