// SPDX-License-Identifier: Apache-2.0

import SystemPackage
package import Values

/// Replaces files atomically: a reader sees the old content or the new one.
package enum AtomicFile {
  #if os(Linux)
  /// Above this number of files, one `sync` is cheaper than syncing each file.
  private static let manyFiles = 8
  #else
  // Only Linux's `sync` waits for the disk.
  private static let manyFiles = Int.max
  #endif

  /// Writes `bytes` to `path`, in an existing directory.
  ///
  /// A link at `path` is replaced, not followed. With `isSynced`, the file survives a power cut after
  /// this call.
  /// - Throws: `Failure` (`state`).
  package static func write(
    _ bytes: [UInt8],
    to path: String,
    mode: Values.FileMode = 0o600,
    isSynced: Bool = true
  ) throws(Failure) {
    try write([(path, bytes, mode)], isSynced: isSynced)
  }

  /// Writes the content of all files, then replaces them in this order.
  /// - Throws: `Failure` (`state`).
  package static func write(
    _ files: [(path: String, bytes: [UInt8], mode: Values.FileMode)],
    isSynced: Bool = true
  ) throws(Failure) {
    let isSyncedOnce = files.count > manyFiles
    var path = ""
    do {
      for file in files {
        path = file.path
        unlink(temporary(path))
        let descriptor = try FileDescriptor.open(
          temporary(path),
          .writeOnly,
          options: [.create, .exclusiveCreate, .closeOnExec],
          permissions: .ownerReadWrite
        )
        StateOwner.keep(temporary(path))
        try descriptor.closeAfter {
          try descriptor.writeAll(file.bytes)
          try check(fchmod(descriptor.rawValue, mode_t(file.mode.bits)))
          if isSynced, !isSyncedOnce { try check(fsync(descriptor.rawValue)) }
        }
      }
      if isSynced, isSyncedOnce { sync() }
      for file in files {
        path = file.path
        try check(rename(temporary(path), path))
      }
      guard isSynced else { return }
      for directory in Set(files.map(\.path.parentDirectory)) { try Disk.flush(directory) }
    } catch {
      for file in files { unlink(temporary(file.path)) }
      throw Failure(
        .state,
        "cannot write \(path)",
        why: "\(error)",
        remedy: "free some space, or correct the permissions of its directory"
      )
    }
  }

  private static func temporary(_ path: String) -> String { "\(path).\(getpid()).tmp" }

  private static func check(_ result: Int32) throws(Errno) {
    if result != 0 { throw Errno(rawValue: errno) }
  }
}
