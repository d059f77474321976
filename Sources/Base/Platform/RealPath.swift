// SPDX-License-Identifier: Apache-2.0

package enum RealPath {
  /// Returns the absolute path with symlinks resolved; nil if `path` is missing or inaccessible.
  package static func of(_ path: String) -> String? {
    guard !path.utf8.contains(0), let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    return String(cString: resolved)
  }

  /// Returns the absolute path of an open file; nil if it has none.
  package static func of(descriptor: Int32) -> String? {
    #if canImport(Darwin)
    var bytes = [UInt8](repeating: 0, count: Int(MAXPATHLEN))
    guard fcntl(descriptor, F_GETPATH, &bytes) == 0 else { return nil }
    return of(String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self))
    #else
    return of("/proc/self/fd/\(descriptor)")
    #endif
  }
}
