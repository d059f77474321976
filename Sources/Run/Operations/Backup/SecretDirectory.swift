// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import Platform
import Values

/// A directory that only this user can read, for temporary secrets.
package struct SecretDirectory: Sendable {
  let path: String
  /// The parent directory, if it did not exist before.
  private let newParent: String?

  /// Runs `body` with the absolute path of a new directory, and removes it even if this process is
  /// killed.
  ///
  /// The directory is beside the state of the spec's cluster, or in `$TMPDIR` if that is read-only
  /// or full.
  package static func with<Result>(
    besideSpec spec: String,
    _ body: (String) async throws -> Result
  ) async throws -> Result {
    let directory: Self = try Self(beside: StateDirectory(besideSpec: spec, cluster: "any"))
    defer { directory.remove() }
    let path: String = directory.path
    // On a new machine, no state directory has made git ignore the parent yet.
    try AtomicFile.write(Array("*\n".utf8), to: "\(path)/.gitignore", isSynced: false)
    let watcher: Task<Void, Never> = Task { await SecretDirectory.remove(path, after: getpid()) }
    defer { watcher.cancel() }
    return try await body(path)
  }

  /// Removes `path` when `process` has ended, from another process that survives this one.
  ///
  /// If that fails too, as in a power cut, the next `SecretDirectory` removes the directory.
  package static func remove(_ path: String, after process: Int32) async {
    let script: String = """
      exec >/dev/null 2>&1
      while [ -d "$1" ] && kill -0 "$2"; do sleep 1; done
      rm -rf -- "$1"
      """
    var command = LocalCommand(["sh", "-c", script, "sh", path, String(process)])
    command.hasOwnSession = true
    _ = try? await command.outcome()
  }

  static func with<Result>(
    beside state: StateDirectory,
    _ body: (String) async throws -> Result
  ) async throws -> Result {
    let directory: Self = try Self(beside: state)
    defer { directory.remove() }
    return try await body(directory.path)
  }

  init(beside state: StateDirectory) throws {
    var parent: String = state.path.parentDirectory
    let isNew: Bool = mkdir(parent, 0o700) == 0
    guard isNew || errno == EEXIST else {
      throw Self.failure(parent, remedy: "make the spec's directory writable")
    }
    newParent = isNew ? parent : nil
    var prefix = ".work-"
    if !Disk.acceptsFiles(in: parent) {
      prefix = "kubewright-work-"
      parent = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
    }
    parent = parent.absolutePath
    Self.removeAbandoned(prefix, in: parent)
    // Other users must not be able to guess the name.
    let directory = "\(parent)/\(prefix)\(getpid())-\(UUID().uuidString)"
    guard mkdir(directory, 0o700) == 0 else {
      throw Self.failure(
        directory,
        remedy: "make the spec's directory writable, or set TMPDIR to one that is"
      )
    }
    path = directory
  }

  func remove() {
    try? FileManager.default.removeItem(atPath: path)
    // The parent directory stays if it has a state directory by now.
    if let newParent { rmdir(newParent) }
  }

  /// Removes this user's directories whose process has ended, because they may hold keys.
  private static func removeAbandoned(_ prefix: String, in parent: String) {
    for name in Files.names(in: parent) where name.hasPrefix(prefix) {
      var status = stat()
      guard let process = pid_t(name.dropFirst(prefix.count).prefix { $0 != "-" }),
        lstat("\(parent)/\(name)", &status) == 0, status.st_uid == geteuid(),
        kill(process, 0) != 0, errno == ESRCH
      else { continue }
      try? FileManager.default.removeItem(atPath: "\(parent)/\(name)")
    }
  }

  private static func failure(_ path: String, remedy: String) -> Failure {
    let why = String(cString: strerror(errno))
    return Failure(.state, "cannot create \(path)", why: why, remedy: remedy)
  }
}
