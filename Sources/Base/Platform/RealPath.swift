// SPDX-License-Identifier: Apache-2.0

package enum RealPath {
  /// Returns the absolute path with symlinks resolved; nil if `path` is missing or inaccessible.
  package static func of(_ path: String) -> String? {
    guard !path.utf8.contains(0), let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    return String(cString: resolved)
  }
}
