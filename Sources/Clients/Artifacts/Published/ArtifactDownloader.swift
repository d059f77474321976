// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import Platform
import Values

/// Fetches artifacts from a download site, and checks each before it is cached.
struct ArtifactDownloader: Sendable {
  let site: DownloadSite
  let source: ArtifactSource
  let artifactCache: ArtifactCache
  let download: Download
  let work: String
  let progress: ArtifactEventSink

  /// The maximum number of concurrent downloads.
  private static let width = 4

  /// Fetches `names`, and returns the reasons for those that cannot be fetched.
  ///
  /// `skipping` names the hosts that are already known to be unreachable.
  /// - Throws: `Failure(.artifact)` if a file does not match its digest.
  func fetch(_ names: [ArtifactName], _ request: ArtifactRequest, skipping: Set<Substring> = [])
    async throws -> SourceResult
  {
    var result = SourceResult()
    var unreachable: Set<Substring> = skipping
    let releases = site.releases(of: names, request).filter { !skipping.contains($0.url.urlHost) }
    let stage = "fetch \(request.version) for \(request.architecture.rawValue) (\(source.label))"
    let clock = ContinuousClock()
    let start = clock.now
    var waiting = ArraySlice(try await offers(of: releases, request))
    try await withThrowingTaskGroup(of: (Substring, (Download.Outcome, SourceResult)).self) {
      group in
      var running = 0
      var done = 0
      while true {
        while running < Self.width, let offer = waiting.popFirst() {
          running += 1
          group.addTask { (offer.release.url.urlHost, try await fetch(offer, request)) }
        }
        guard let (host, (outcome, part)) = try await group.next() else { return }
        running -= 1
        if case .unreachable = outcome {
          // Report an unreachable site once, not once per file.
          guard unreachable.insert(host).inserted else { continue }
          await progress(.note("\(host) cannot be reached"))
        } else {
          done += 1
          await progress(.progress(stage: stage, done: done, total: releases.count))
        }
        result.merge(part)
      }
    }
    // Responses arrive in any order.
    result.reasons.sort()
    result.unreachable = unreachable
    if !result.stored.isEmpty {
      await progress(.finished(stage: stage, seconds: (clock.now - start) / .seconds(1)))
    }
    // Only the official site can show that a release does not exist; a mirror may just be
    // incomplete.
    let kubelet = site.kubeletURL(of: request.version, architecture: request.architecture)
    if source == .published, !unreachable.contains(kubelet.urlHost),
      names.contains(where: { $0.software == .kubernetes && result.stored[$0] == nil }),
      try await download.probe(kubelet) == .absent
    {
      result.lacksRelease = true
      let isUsual: Bool = Catalog.publishedArchitectures.contains(request.architecture)
      let suffix: String = isUsual ? "" : " for \(request.architecture.rawValue)"
      result.reasons = ["\(source.label) has no Kubernetes \(request.version)\(suffix)"]
    }
    return result
  }

  /// Fetches, verifies and caches one file.
  func fetch(
    _ offer: RemoteMetadata,
    _ request: ArtifactRequest
  ) async throws -> (outcome: Download.Outcome, result: SourceResult) {
    let release = offer.release
    let expectation = offer.expectation
    var noted = SourceResult()
    for remote in remoteFiles(of: offer, request) {
      try remote.write()
      noted.stored[remote.artifact.name] = remote.artifact
    }
    guard noted.stored.isEmpty else { return (.done, noted) }
    switch try await verified(release, expectation) {
    case .missing(let outcome, let reason): return (outcome, SourceResult(reasons: [reason]))
    case .file(let path, let digest):
      let stored = try await store(release, path, request, published: digest)
      return (.done, SourceResult(stored: stored))
    }
  }

  /// Extracts the only member of an archive to `target`, or returns why the site does not have it.
  func fetchBinary(of release: DownloadSite.Release, to target: String) async throws -> String? {
    switch try await verified(release) {
    case .missing(_, let reason): return reason
    case .file(let archive, _) where release.isBzip2:
      try Files.makeDirectory(target.parentDirectory)
      try await Files.settle(expand(archive, from: release.url), at: target)
      return nil
    case .file(let archive, _):
      let directory = try await unpack(release, archive)
      try Files.makeDirectory(target.parentDirectory)
      for member in release.members.values {
        try Files.settle("\(directory)/\(member)", at: target)
      }
      try Files.remove(directory)
      try Files.remove(archive)
      return nil
    }
  }

  enum Verified: Sendable {
    /// The path of the download, which the caller moves or removes.
    case file(String, Digest)
    case missing(Download.Outcome, reason: String)
  }

  /// Fetches and verifies one file.
  /// - Throws: `Failure(.artifact)` if it does not match its digest.
  func verified(_ release: DownloadSite.Release) async throws -> Verified {
    try await verified(release, download.requirement(of: release))
  }

  private func verified(_ release: DownloadSite.Release, _ expectation: Download.Expectation)
    async throws -> Verified
  {
    func failed(_ outcome: Download.Outcome, _ reason: String) -> Verified {
      guard case .unreachable(let why) = outcome else { return .missing(outcome, reason: reason) }
      return .missing(outcome, reason: "\(release.url.urlHost) cannot be reached: \(why)")
    }
    let absence = "\(release.url) does not exist"
    let expected: Checksum
    switch expectation {
    case .published(let checksum), .pinned(let checksum): expected = checksum
    case .none(.absent):
      let exists = try await download.probe(release.url) != .absent
      return failed(.absent, exists ? "no digest is published for \(release.url)" : absence)
    case .none(let outcome): return failed(outcome, outcome.reason ?? "")
    }
    let (outcome, path) = try await download.file(release.url)
    if let why = outcome.reason {
      return failed(outcome, outcome == .absent ? absence : "\(release.url): \(why)")
    }
    let found = try Checksum(expected.algorithm, ofFile: path)
    guard found == expected else {
      try Files.remove(path)
      if let pin = release.pin {
        throw pin.mismatch(
          of: release.url,
          found: found.description,
          repair: "run the command again"
        )
      }
      throw Failure(
        .artifact,
        "\(release.url) does not match its published digest; the download was deleted",
        why: "expected: \(expected)\nfetched:  \(found)",
        remedy: "run the command again; if the digest is still wrong, do not use this source"
      )
    }
    let digest = found.algorithm == .sha256 ? Digest(hex: found.description) : nil
    return .file(path, try digest ?? Files.digest(of: path))
  }

  /// Unpacks the members of the archive at `path`, and returns their directory, which the caller
  /// removes.
  func unpack(_ release: DownloadSite.Release, _ path: String) async throws -> String {
    let members: [String] = release.names.compactMap { release.members[$0] }
    return try await Self.unpack(members, of: path, from: release.url, below: work)
  }

  static func unpack(_ members: [String], of path: String, from url: String, below work: String)
    async throws -> String
  {
    let directory = "\(work)/\(Digest(of: url).short)"
    try Files.remove(directory)
    try Files.makeDirectory(directory)
    _ = try await Tool.output(
      "tar",
      ["--extract", "--gzip", "--file", path, "--directory", directory, "--no-same-owner"]
        + members,
      purpose: "unpacking \(url)"
    )
    return directory
  }

  /// Replaces a file of bzip2 with the binary that it has, and returns the path of that.
  private func expand(_ path: String, from url: String) async throws -> String {
    chmod(path, 0o755)
    // bzip2 keeps the mode, and adds this suffix to a name whose own it does not know.
    _ = try await Tool.output("bzip2", ["-dfq", path], purpose: "unpacking \(url)")
    return path + ".out"
  }

  private func store(
    _ release: DownloadSite.Release,
    _ path: String,
    _ request: ArtifactRequest,
    published: Digest
  ) async throws -> [ArtifactName: StoredArtifact] {
    var stored: [ArtifactName: StoredArtifact] = [:]
    guard !release.members.isEmpty else {
      for name in release.names {
        stored[name] = try await artifactCache.put(
          release.isBzip2 ? expand(path, from: release.url) : path,
          as: name,
          request,
          from: source,
          version: request.version(of: name),
          url: release.url,
          published: published,
          verified: release.isBzip2 ? nil : published
        )
      }
      return stored
    }
    let directory = try await unpack(release, path)
    for name in release.names {
      guard let member = release.members[name] else { continue }
      stored[name] = try artifactCache.put(
        "\(directory)/\(member)",
        as: name,
        request,
        from: source,
        version: request.version(of: name),
        url: "\(release.url)#\(member)",
        published: published
      )
    }
    try Files.remove(directory)
    try Files.remove(path)
    return stored
  }
}

extension String {
  /// The host and port of a URL: `dl.k8s.io` for `https://dl.k8s.io/…`.
  var urlHost: Substring {
    guard let url = URLComponents(string: self), let host = url.host else { return self[...] }
    return url.port.map { "\(host):\($0)" } ?? host[...]
  }
}
