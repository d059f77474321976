// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Values

/// A binary for which the cache stores only the digest, the size and the URL, in `NAME.remote`.
///
/// That is enough for hosts that download it themselves. Any later download must match the recorded
/// digest.
///
/// For a file inside an archive, the record has the archive's digest. It is stored as `NAME.member`
/// instead, because that is not the binary's digest.
struct RemoteFile: Sendable {
  var artifact: StoredArtifact

  private var note: String { artifact.path + (artifact.member == nil ? ".remote" : ".member") }

  /// The URL of the binary, or of its archive.
  var url: String { String((artifact.url ?? "").prefix { $0 != "#" }) }

  /// This file and the other files from the same download.
  var withSiblings: [RemoteFile] {
    guard artifact.member != nil else { return [self] }
    let directory = artifact.path.parentDirectory
    let names: [String] = Files.names(in: directory).filter { $0.hasSuffix(".member") }
    let all = names.compactMap { RemoteFile(at: "\(directory)/\($0.dropLast(".member".count))") }
    return all.filter { $0.url == url }
  }

  init(_ artifact: StoredArtifact) { self.artifact = artifact }

  /// Reads the record of the file that would be cached at `path`; nil if there is none.
  init?(at path: String) {
    guard
      let bytes = (try? Files.read(path + ".remote"))
        ?? (try? Files.read(path + ".member")),
      let found = try? JSONDecoder().decode(StoredArtifact.self, from: Data(bytes))
    else { return nil }
    artifact = found
    artifact.path = path
  }

  func write() throws {
    try Files.makeDirectory(artifact.path.parentDirectory)
    try Files.write(Array(JSONEncoder().encode(artifact)), to: note)
  }

  /// - Throws: `Failure(.artifact)` if the site now has a file with another digest.
  func require(_ digest: Digest) throws {
    guard digest != artifact.digest else { return }
    throw Failure(
      .artifact,
      "\(url) does not match the digest that was published for it",
      why: "expected: \(artifact.digest)\nfetched:  \(digest)",
      remedy: "run the command again; if the digest is still wrong, find out who changed the file: "
        + "a published version should never change. To use the new content: rm "
        + Shell.command(withSiblings.map(\.note))
    )
  }

  func remove() throws { try Files.remove(note) }
}

extension ArtifactStore {
  /// Downloads the files at `paths` for which the cache has only the digest.
  /// - Throws: `Failure(.artifact)` if one cannot be fetched, or has another digest.
  package func fetchRemote(_ paths: [String], progress: @escaping ArtifactEventSink) async throws {
    func remote() -> [RemoteFile] {
      let noted: [RemoteFile] = Set(paths).sorted().compactMap(RemoteFile.init(at:))
      var urls: Set<String> = []
      return noted.filter {
        cachedFile(at: $0.artifact.path) == nil && urls.insert($0.url).inserted
      }
    }
    guard !remote().isEmpty else { return }
    try await CacheLock.hold(cache, progress: progress) {
      let files = remote()
      let start = ContinuousClock.now
      let stage = "fetch the binaries that this machine needs"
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

  /// Returns the description of the file at `path`; nil if the cache does not have the file.
  package func cachedFile(at path: String) -> StoredArtifact? {
    FileStatus(of: path) == nil ? nil : artifactCache.record(at: path)?.artifact
  }

  private func fetch(_ file: RemoteFile) async throws {
    let url = file.url
    let (outcome, path) = try await download.file(url)
    if let why = outcome.reason {
      throw Failure(
        .artifact,
        "cannot fetch \(url) to this machine",
        why: why,
        remedy: "if this machine needs a proxy, set HTTPS_PROXY; then run the command again"
      )
    }
    guard file.artifact.member != nil else {
      _ = try artifactCache.put(path, as: file.artifact)
      return
    }
    defer { try? Files.remove(path) }
    let files = file.withSiblings
    let digest = try Files.digest(of: path)
    for file in files { try file.require(digest) }
    let members: [String] = files.compactMap(\.artifact.member)
    let directory = try await ArtifactDownloader.unpack(
      members,
      of: path,
      from: url,
      below: "\(cache)/work"
    )
    for (file, member) in zip(files, members) {
      _ = try artifactCache.put("\(directory)/\(member)", as: file.artifact)
    }
    try Files.remove(directory)
  }
}
