// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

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
