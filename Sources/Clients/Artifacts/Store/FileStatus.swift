// SPDX-License-Identifier: Apache-2.0

import Platform

/// A file's size and modification time, which show whether it has changed.
struct FileStatus: Sendable, Equatable, Codable {
  /// In bytes.
  var size: Int
  /// Nanoseconds since 1970.
  var modified: Int

  /// Reads the status of the regular file at `path`; nil if there is none.
  init?(of path: String) {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    size = Int(status.st_size)
    modified = status.modified
  }
}
