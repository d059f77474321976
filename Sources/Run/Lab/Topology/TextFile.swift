// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// Reads and writes small text files of the lab.
enum TextFile {
  /// Returns the file's text; nil if it cannot be read.
  static func read(_ path: String) -> String? {
    FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Writes a file atomically; a lab does not have to survive a power cut.
  /// - Throws: `Failure` (`state`).
  static func write(_ text: String, to path: String, mode: FileMode = 0o644) throws {
    try AtomicFile.write(Array(text.utf8), to: path, mode: mode, isSynced: false)
  }

  /// Creates a directory and its parents.
  /// - Throws: `Failure` (`state`).
  static func makeDirectory(_ path: String, mode: FileMode = 0o755) throws {
    do {
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
      try FileManager.default.setAttributes([.posixPermissions: Int(mode.bits)], ofItemAtPath: path)
    } catch {
      throw Failure(.state, "cannot create the directory \(path)", why: Failure.reason(of: error))
    }
  }

  static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }
}

/// Access to the files that a topology file names.
package struct TopologyFiles: Sendable {
  /// Returns the text of a file; nil if there is none.
  var read: @Sendable (_ path: String) throws -> String?
  var isDirectory: @Sendable (_ path: String) -> Bool

  /// The files on this machine.
  package static let onDisk = TopologyFiles(
    read: { path in
      guard PathKind(at: path) == .file else { return nil }
      let remedy = "correct its permissions"
      return try UserFile.text(path, limit: .smallFile, what: "configuration", remedy: remedy)
    },
    isDirectory: { PathKind(at: $0) == .directory }
  )
}
