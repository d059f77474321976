// SPDX-License-Identifier: Apache-2.0

import Essentials
import SystemPackage
package import Values

/// Reads, writes, moves and finds files on this machine; readers never see a partial file.
package enum Files {
  /// The user's home directory.
  package static var home: String { ProcessInfo.processInfo.environment["HOME"] ?? "/root" }

  /// Creates the directory `path` and its parents; with `isPrivate`, new ones get the mode 0700.
  package static func makeDirectory(_ path: String, isPrivate: Bool = false) throws {
    do {
      try FileManager.default.createDirectory(
        atPath: path,
        withIntermediateDirectories: true,
        attributes: isPrivate ? [.posixPermissions: 0o700] : nil
      )
    } catch {
      throw Failure(
        .state,
        "cannot create the directory \(path)",
        why: Failure.reason(of: error),
        remedy: "move a file of that name away, or correct the permissions of its parent directory"
      )
    }
  }

  /// Creates the directory `path` and its parents, and sets its own mode even if it existed.
  package static func makeDirectory(_ path: String, mode: Values.FileMode) throws {
    try makeDirectory(path)
    guard chmod(path, mode_t(mode.bits)) == 0 else {
      let why: String = Errno(rawValue: errno).description
      throw Failure(.state, "cannot set the mode of \(path)", why: why)
    }
  }

  /// Removes the file or directory at `path`, if there is one.
  package static func remove(_ path: String) throws {
    do {
      try FileManager.default.removeItem(atPath: path)
    } catch {
      var status = stat()
      guard lstat(path, &status) == 0 else { return }
      throw Failure(.state, "cannot remove \(path)", why: Failure.reason(of: error))
    }
  }

  package static func read(_ path: String) throws -> [UInt8] {
    do {
      let descriptor = try FileDescriptor.open(path, .readOnly)
      return try descriptor.closeAfter {
        let size = Int(try descriptor.seek(offset: 0, from: .end))
        return try [UInt8](unsafeUninitializedCapacity: size) { buffer, count in
          while count < size {
            let rest = UnsafeMutableRawBufferPointer(
              rebasing: UnsafeMutableRawBufferPointer(buffer)[count...]
            )
            let read = try descriptor.read(fromAbsoluteOffset: Int64(count), into: rest)
            if read == 0 { break }
            count += read
          }
        }
      }
    } catch {
      throw Failure(.state, "cannot read \(path)", why: Failure.reason(of: error))
    }
  }

  /// Returns the text of a small file, also in `/proc`; nil if it cannot be read.
  package static func text(_ path: String) -> String? {
    FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) }
  }

  /// Returns the digest of the file at `path`, which may be larger than memory.
  package static func digest(of path: String) throws -> Digest {
    do {
      let descriptor = try FileDescriptor.open(path, .readOnly)
      return try descriptor.closeAfter {
        try Digest {
          try [UInt8](unsafeUninitializedCapacity: 1 << 20) { buffer, count in
            count = try descriptor.read(into: UnsafeMutableRawBufferPointer(buffer))
          }
        }
      }
    } catch {
      throw Failure(.state, "cannot read \(path)", why: Failure.reason(of: error))
    }
  }

  /// Writes `bytes` to `path` atomically.
  package static func write(_ bytes: [UInt8], to path: String) throws {
    try AtomicFile.write(bytes, to: path, mode: 0o644)
  }

  /// Writes, atomically, a file that does not have to survive a power cut.
  package static func writeUnsynced(_ text: String, to path: String, mode: Values.FileMode = 0o644)
    throws
  {
    try AtomicFile.write(Array(text.utf8), to: path, mode: mode, isSynced: false)
  }

  /// Moves the file or tree at `source` to `target` after syncing it to disk.
  package static func settle(_ source: String, at target: String) throws {
    do { try Disk.settle(source, at: target) } catch {
      throw Failure(.state, "cannot move \(source) to \(target)", why: Failure.reason(of: error))
    }
  }

  /// Moves the directory at `source` to `target`, which must not exist.
  package static func move(_ source: String, to target: String) throws {
    guard rename(source, target) == 0 else {
      throw Failure(
        .state,
        "cannot move \(source) to \(target)",
        why: Errno(rawValue: errno).description
      )
    }
  }

  /// Makes `path` a symbolic link to `target`.
  package static func link(_ path: String, to target: String) throws {
    try remove(path)
    guard symlink(target, path) == 0 else {
      throw Failure(
        .state,
        "cannot create the symbolic link \(path)",
        why: Errno(rawValue: errno).description
      )
    }
  }

  package static func isLink(_ path: String) -> Bool {
    var status = stat()
    return lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK
  }

  /// Returns the sorted names in the directory at `path`; empty if there is no directory.
  package static func names(in path: String) -> [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).sorted()
  }

  package static func exists(_ path: String) -> Bool { PathKind(at: path) != nil }

  /// Returns the path of the command `name` in `searchPath`, which has the syntax of PATH.
  package static func executable(_ name: String, in searchPath: String) -> String? {
    searchPath.split(separator: ":").map { "\($0)/\(name)" }
      .first { PathKind(at: $0) == .file && access($0, X_OK) == 0 }
  }

  /// Returns the free bytes on the disk that holds `path`.
  package static func freeBytes(at path: String) -> Int? {
    var status = statvfs()
    guard statvfs(path, &status) == 0 else { return nil }
    return Int(status.f_bavail) * Int(status.f_frsize)
  }
}
