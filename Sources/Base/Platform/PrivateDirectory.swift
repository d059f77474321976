// SPDX-License-Identifier: Apache-2.0

import Essentials
import SystemPackage
import Values

/// A temporary directory, which only this user can read.
///
/// It is deleted when its last reference is released.
package final class PrivateDirectory: Sendable {
  package let path: String
  private let parent: RunDirectory

  /// - Throws: `Failure` (`state`) if the directory cannot be created.
  package init() throws {
    parent = try RunDirectory.shared()
    path = parent.next()
    guard mkdir(path, 0o700) == 0 else {
      throw Failure(
        .state,
        "cannot create the temporary directory \(path)",
        why: String(describing: Errno(rawValue: errno)),
        remedy: "free some disk space, or set TMPDIR to another directory"
      )
    }
  }

  /// Writes a file with mode 0600.
  package func write(_ text: String, to file: String) throws {
    let descriptor = try FileDescriptor.open(
      file,
      .writeOnly,
      options: [.create, .truncate, .closeOnExec],
      permissions: [.ownerRead, .ownerWrite]
    )
    try descriptor.closeAfter { _ = try descriptor.writeAll(text.utf8) }
  }

  /// Deletes the directory and its contents.
  deinit {
    // ssh may delete its own files at this moment, so a missing file is not an error.
    for name in Files.names(in: path) {
      try? FileManager.default.removeItem(atPath: "\(path)/\(name)")
    }
    rmdir(path)
  }
}
