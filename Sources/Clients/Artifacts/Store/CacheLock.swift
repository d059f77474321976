// SPDX-License-Identifier: Apache-2.0

import Platform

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
    try Files.makeDirectory(cache)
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
