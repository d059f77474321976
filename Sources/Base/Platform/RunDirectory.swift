// SPDX-License-Identifier: Apache-2.0

import Essentials
import Synchronization
import SystemPackage
import Values

/// The temporary directory of this process, which only this user can read.
///
/// It exists while there is a `PrivateDirectory`. If the process is killed, the next run removes it.
package final class RunDirectory: Sendable {
  let path: String
  /// Marks the directory as in use; the kernel releases the lock if the process is killed.
  private let lock: FileLock?
  private let names = Mutex(0)

  private struct Current {
    weak var directory: RunDirectory?
  }

  private static let current = Mutex(Current())

  /// Returns the directory of this process, and creates it if there is none.
  /// - Throws: `Failure` (`state`) if it cannot be created.
  static func shared() throws -> RunDirectory {
    try current.withLock { current in
      if let directory = current.directory { return directory }
      let directory = try RunDirectory()
      current.directory = directory
      return directory
    }
  }

  private init() throws {
    let wanted = getenv("TMPDIR").map { String(cString: $0) } ?? ""
    // The path of a control socket and ssh's suffix must fit into sun_path (108 bytes).
    // ssh also expands `%` and `${` in paths, and splits a list of files at spaces.
    let isPlain: Bool = wanted.utf8.allSatisfy { $0 > 0x20 && !"%$\"'\\".utf8.contains($0) }
    let base = wanted.hasPrefix("/") && wanted.utf8.count <= 60 && isPlain ? wanted : "/tmp"
    Self.removeAbandoned(in: base)
    var template = Array("\(base)/\(Self.prefix)XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else {
      throw Failure(
        .state,
        "cannot create a temporary directory in \(base)",
        why: String(describing: Errno(rawValue: errno)),
        remedy: "set TMPDIR to a writable directory"
      )
    }
    path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    // Lock the file before renaming it, so that other runs never see it unlocked while this process
    // runs.
    lock = try FileLock("\(path)/new")
    rename("\(path)/new", "\(path)/lock")
  }

  /// Returns the path of a new subdirectory.
  func next() -> String {
    names.withLock {
      $0 += 1
      return "\(path)/\($0)"
    }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  // MARK: Killed runs

  private static let prefix = "kubewright-"

  /// Removes the directories in `base` whose processes were killed.
  package static func removeAbandoned(in base: String) {
    for name in Files.names(in: base)
    where name.hasPrefix(prefix) && name.utf8.count == prefix.utf8.count + 6 {
      let directory = "\(base)/\(name)"
      var status = stat()
      // In another user's directory, the lock could be a symlink to any file.
      guard lstat(directory, &status) == 0, status.st_mode & S_IFMT == S_IFDIR,
        status.st_uid == geteuid(), access("\(directory)/lock", F_OK) == 0,
        let lock = try? FileLock("\(directory)/lock")
      else { continue }
      withExtendedLifetime(lock) { try? FileManager.default.removeItem(atPath: directory) }
    }
  }
}
