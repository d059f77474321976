// SPDX-License-Identifier: Apache-2.0

import Platform
package import Values

/// One version of a chart in a repository or registry.
package struct ChartArchive: Sendable, Equatable {
  package let repository: String
  package let name: String
  package let version: String
  /// nil if the spec does not pin it.
  let digest: Digest?

  package init(repository: String, name: String, version: String, digest: Digest?) {
    self.repository = repository.hasSuffix("/") ? String(repository.dropLast()) : repository
    self.name = name
    self.version = version
    self.digest = digest
  }

  /// The archive's path in the cache and in a bundle.
  ///
  /// It includes a hash of the repository, because charts of two repositories may have the same
  /// name.
  package var member: String {
    "charts/\(Digest(of: repository).short)/" + "\(name)-\(version).tgz".fileNameSafe
  }

  package var title: String { "the chart \(name) \(version) of \(repository)" }
}

extension ArtifactStore {
  /// Returns the path of a chart's archive in a bundle or the cache, downloading it if necessary.
  ///
  /// `pull` must download the archive into the empty directory passed to it. If the spec pins no
  /// digest, a download must have the `known` digest.
  /// - Throws: `Failure(.artifact)` if the archive has the wrong digest, and the errors of `pull`.
  package func chart(
    _ archive: ChartArchive,
    known: Digest? = nil,
    release: KubernetesVersion,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink,
    pull: (_ directory: String) async throws -> Void
  ) async throws -> String {
    let kept = "\(cache)/\(archive.member)"
    let bundled = supplied([archive.member], in: try await opened(sources, for: release))
    for case let path? in [bundled, kept] where Files.exists(path) {
      let wanted: Digest? = archive.digest ?? (path == kept ? known : nil)
      if try wanted == nil || wanted == Files.digest(of: path) { return path }
    }
    return try await CacheLock.hold(cache, progress: progress) {
      let stage = "fetch \(archive.title)"
      let start = ContinuousClock.now
      await progress(.started(stage: stage))
      let directory = "\(cache)/work/chart"
      try Files.remove(directory)
      try Files.makeDirectory(directory)
      try await pull(directory)
      guard let name = Files.names(in: directory).first(where: { $0.hasSuffix(".tgz") }) else {
        throw Failure(.artifact, "cannot fetch \(archive.title)", why: "helm wrote no archive")
      }
      let found = try Files.digest(of: "\(directory)/\(name)")
      if let digest = archive.digest, digest != found {
        try Files.remove(directory)
        throw Failure(
          .artifact,
          "\(archive.title) does not match its digest in the spec",
          why: "its digest is sha256:\(found), not sha256:\(digest)",
          remedy: "if you changed the version, set the new digest; otherwise do not use this chart"
        )
      }
      if archive.digest == nil, let known, known != found {
        try Files.remove(directory)
        throw Failure(
          .artifact,
          "\(archive.title) does not match the digest that Kubewright pins",
          why: "its digest is sha256:\(found), not sha256:\(known)",
          remedy: "if you trust this chart, set `version` and `digest` in its entry in spec.charts"
        )
      }
      try Files.makeDirectory(kept.parentDirectory)
      try Files.settle("\(directory)/\(name)", at: kept)
      await progress(.finished(stage: stage, seconds: (.now - start) / .seconds(1)))
      return kept
    }
  }
}
