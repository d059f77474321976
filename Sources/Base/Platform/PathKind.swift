// SPDX-License-Identifier: Apache-2.0

/// The type of the file at a path, after following symbolic links.
package enum PathKind: Sendable {
  case directory
  /// Anything else, also a pipe or a device.
  case file

  /// Returns nil if `path` does not exist or is inaccessible.
  package init?(at path: String) {
    var status = stat()
    // The C library would stop at a NUL byte, and look at another path.
    guard !path.utf8.contains(0), stat(path, &status) == 0 else { return nil }
    self = status.st_mode & S_IFMT == S_IFDIR ? .directory : .file
  }
}
