// SPDX-License-Identifier: Apache-2.0

package import Values

/// An advisory lock (flock(2)) on a file, held as long as this object exists.
///
/// The kernel releases it if the process dies.
package final class FileLock: Sendable {
  private let descriptor: Int32

  /// Returns nil if another process holds the lock.
  ///
  /// With `isReadOnly` the file must exist, and may be on a read-only file system.
  /// - Throws: `Failure` (`state`) if the file cannot be opened or locked.
  package init?(_ path: String, isReadOnly: Bool = false) throws(Failure) {
    func failure() -> Failure {
      Failure(
        .state,
        "cannot lock \(path)",
        why: String(cString: strerror(errno)),
        remedy: "correct the permissions of its directory"
      )
    }
    descriptor = open(path, (isReadOnly ? O_RDONLY : O_RDWR | O_CREAT) | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw failure() }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      guard errno == EWOULDBLOCK || errno == EINTR else { throw failure() }
      return nil
    }
  }

  deinit {
    // A child process inherits all open files from its fork until its exec, and would keep the
    // lock.
    flock(descriptor, LOCK_UN)
    close(descriptor)
  }

  /// Runs `body` with the lock on the file `path`.
  ///
  /// While another process has the lock, `whileWaiting` is called a few times a second. It can throw
  /// to give up.
  /// - Throws: `Failure` (`state`) if the file cannot be locked, and errors of `body`.
  package static func hold<Result>(
    _ path: String,
    whileWaiting: () async throws -> Void,
    body: () async throws -> Result
  ) async throws -> Result {
    while true {
      if let lock = try FileLock(path) {
        defer { withExtendedLifetime(lock) {} }
        return try await body()
      }
      try await whileWaiting()
      try await Task.sleep(for: .milliseconds(300))
    }
  }
}
