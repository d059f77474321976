// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Lists directories, and never mistakes an unreadable directory for an empty one.
package enum DirectoryListing {
  /// Returns the sorted names in a directory; none if it does not exist.
  /// - Throws: `Failure` (`state`) if it cannot be listed.
  package static func names(in path: String) throws -> [String] {
    if access(path, F_OK) != 0, errno == ENOENT { return [] }
    do {
      // The trailing dot makes the call follow a symbolic link, and fail for a regular file.
      return try FileManager.default.contentsOfDirectory(atPath: path + "/.").sorted()
    } catch {
      let why: String = Failure.reason(of: error)
      throw Failure(.state, "cannot list \(path)", why: why, remedy: "correct its permissions")
    }
  }
}
