// SPDX-License-Identifier: Apache-2.0

import Essentials
import SystemPackage

extension String {
  /// The path without its last component; `.` for a bare name.
  package var parentDirectory: String {
    let parent = FilePath(self).removingLastComponent()
    return parent.isEmpty ? "." : parent.string
  }

  /// The path, after the working directory if it is relative.
  package var absolutePath: String {
    hasPrefix("/") ? self : "\(FileManager.default.currentDirectoryPath)/\(self)"
  }

  /// The path without `.`, `..` and extra slashes; symbolic links are not resolved.
  package var normalizedPath: String { FilePath(self).lexicallyNormalized().string }
}
