// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import SystemPackage
import Values

/// Reads, writes and moves files of the cache; readers never see a partial file.
enum LocalFile {
  /// Creates the directory `path` and its parents.
  static func makeDirectory(_ path: String) throws {
    do {
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    } catch {
      throw Failure(.state, "cannot create the directory \(path)", why: Failure.reason(of: error))
    }
  }

  /// Removes the file or directory at `path`, if there is one.
  static func remove(_ path: String) throws {
    do {
      try FileManager.default.removeItem(atPath: path)
    } catch {
      var status = stat()
      guard lstat(path, &status) == 0 else { return }
      throw Failure(.state, "cannot remove \(path)", why: Failure.reason(of: error))
    }
  }

  static func read(_ path: String) throws -> [UInt8] {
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

  /// Returns the digest of the file at `path`, which may be larger than memory.
  static func digest(of path: String) throws -> Digest {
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
  static func write(_ bytes: [UInt8], to path: String) throws {
    try AtomicFile.write(bytes, to: path, mode: 0o644)
  }

  /// Moves the file or tree at `source` to `target` after syncing it to disk.
  static func settle(_ source: String, at target: String) throws {
    do { try Disk.settle(source, at: target) } catch {
      throw Failure(.state, "cannot move \(source) to \(target)", why: Failure.reason(of: error))
    }
  }

  /// Moves the directory at `source` to `target`, which must not exist.
  static func move(_ source: String, to target: String) throws {
    guard rename(source, target) == 0 else {
      throw Failure(
        .state,
        "cannot move \(source) to \(target)",
        why: Errno(rawValue: errno).description
      )
    }
  }

  /// Makes `path` a symbolic link to `target`.
  static func link(_ path: String, to target: String) throws {
    try remove(path)
    guard symlink(target, path) == 0 else {
      throw Failure(
        .state,
        "cannot create the symbolic link \(path)",
        why: Errno(rawValue: errno).description
      )
    }
  }

  static func isLink(_ path: String) -> Bool {
    var status = stat()
    return lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK
  }

  /// Returns the sorted names in the directory at `path`; empty if there is no directory.
  static func names(in path: String) -> [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).sorted()
  }

  static func exists(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0
  }

  /// Returns the free bytes on the disk that holds `path`.
  static func freeBytes(at path: String) -> Int? {
    var status = statvfs()
    guard statvfs(path, &status) == 0 else { return nil }
    return Int(status.f_bavail) * Int(status.f_frsize)
  }
}

/// Prevents two runs from fetching or building the same files at once.
enum CacheLock {
  /// Builds have their own lock, because they take so long that downloads must not wait for them.
  enum Work: String {
    case downloads = "lock"
    case builds = "build.lock"
  }

  /// Runs `body` with the lock that `cache` has for `work`.
  /// - Throws: `Failure(.state)` if the lock cannot be opened, `CancellationError`, and errors of
  ///   `body`.
  static func hold<Result>(
    _ cache: String,
    for work: Work = .downloads,
    progress: ArtifactEventSink,
    _ body: () async throws -> Result
  ) async throws -> Result {
    try LocalFile.makeDirectory(cache)
    var hasSaid = false
    return try await FileLock.hold("\(cache)/\(work.rawValue)") {
      if !hasSaid {
        let verb: String = work == .builds ? "builds" : "fetches"
        await progress(.note("waiting for another run that \(verb) binaries"))
      }
      hasSaid = true
    } body: {
      try await body()
    }
  }
}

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
