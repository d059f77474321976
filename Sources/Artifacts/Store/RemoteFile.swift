// SPDX-License-Identifier: Apache-2.0

import FoundationEssentials
import Values

/// A binary of which the cache has only the digest, the size and the URL, in `NAME.remote`.
///
/// That is enough for hosts that download it. The digest is as binding as a cached file.
struct RemoteFile: Sendable {
  var artifact: StoredArtifact

  private static func note(beside path: String) -> String { path + ".remote" }

  init(_ artifact: StoredArtifact) { self.artifact = artifact }

  /// Reads the note on the file that would be cached at `path`; nil if there is none.
  init?(at path: String) {
    guard let bytes = try? LocalFile.read(Self.note(beside: path)),
      let found = try? JSONDecoder().decode(StoredArtifact.self, from: Data(bytes))
    else { return nil }
    artifact = found
    artifact.path = path
  }

  func write() throws {
    try LocalFile.makeFolder(artifact.path.parentFolder)
    try LocalFile.write(Array(JSONEncoder().encode(artifact)), to: Self.note(beside: artifact.path))
  }

  /// - Throws: `Failure(.artifact)` if the site now has a file with another digest.
  func require(_ digest: Digest) throws {
    guard digest != artifact.digest else { return }
    throw Failure(
      .artifact,
      "\(artifact.url ?? artifact.source) does not match the digest that was published for it",
      why: "expected: \(artifact.digest)\nfetched:  \(digest)",
      remedy: "run the command again; if the digest is still wrong, find out who changed the file: "
        + "a published version should never change. To use the new content: rm "
        + Shell.quote(Self.note(beside: artifact.path))
    )
  }

  func remove() throws { try LocalFile.remove(Self.note(beside: artifact.path)) }
}

extension ArtifactStore {
  /// Downloads those of the files at `paths` of which the cache has only the digest.
  /// - Throws: `Failure(.artifact)` if one cannot be fetched, or has another digest.
  package func fetchRemote(_ paths: [String], progress: @escaping ArtifactEventSink) async throws {
    func remote() -> [RemoteFile] {
      Set(paths).sorted().filter { FileStatus(of: $0) == nil }.compactMap(RemoteFile.init(at:))
    }
    guard !remote().isEmpty else { return }
    try await CacheLock.hold(cache, progress: progress) {
      let (files, start) = (remote(), ContinuousClock.now)
      let stage = "fetch the programs that hosts do not download"
      await progress(.progress(stage: stage, done: 0, total: files.count))
      try await withThrowingTaskGroup(of: Void.self) { group in
        for file in files { group.addTask { try await fetch(file) } }
        var done = 0
        for try await _ in group {
          done += 1
          await progress(.progress(stage: stage, done: done, total: files.count))
        }
      }
      await progress(.finished(stage: stage, seconds: (.now - start) / .seconds(1)))
    }
  }

  private func fetch(_ file: RemoteFile) async throws {
    let url = file.artifact.url ?? ""
    let (outcome, path) = try await download.file(url)
    if let why = outcome.reason {
      throw Failure(
        .artifact,
        "cannot fetch \(url), which hosts could not download either",
        why: why,
        remedy: "if this machine needs a proxy, set HTTPS_PROXY; then run the command again"
      )
    }
    _ = try artifactCache.put(path, as: file.artifact)
  }
}
