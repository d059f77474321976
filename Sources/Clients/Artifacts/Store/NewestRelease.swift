// SPDX-License-Identifier: Apache-2.0

import Platform
package import Values

extension ArtifactStore {
  /// Returns the newest patch release of a minor that one of `sources` has or can build.
  /// - Throws: `Failure(.artifact)` if there is none, or if the sites cannot be asked.
  package func newestPatch(
    of minor: Minor,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> KubernetesVersion {
    var blockers: [String] = []
    for source in sources {
      if let site = try downloader(for: source, progress: progress)?.site {
        let url = site.newestPatch(of: minor)
        let (outcome, text) = try await download.text(url)
        let version = KubernetesVersion(String(text.prefix { !$0.isWhitespace }))
        if outcome == .done, let version, version.minor == minor { return version }
        if outcome != .absent {
          blockers.append("\(url): \(outcome.reason ?? "it names no release of \(minor)")")
        }
      } else if source == .build,
        !sources.areDefault || minor == ArtifactSource.debianRelease.minor
      {
        let version = try await builder(progress: progress).version()
        if version.minor == minor { return version }
      } else if case .bundle(let path) = source {
        let found = try await releases(inBundle: path).filter { $0.minor == minor }.max()
        if let found { return found }
      }
    }
    throw Failure(
      .artifact,
      blockers.isEmpty
        ? "no source has a release of Kubernetes \(minor)"
        : "cannot look up the newest release of Kubernetes \(minor) "
          + "(\(blockers.joined(separator: "; ")))",
      remedy: "set spec.kubernetes.version to a complete version, such as v1.20.2"
    )
  }

  /// Returns the newest patch release at the site that `version` comes from, if it answers in time.
  ///
  /// The site is the first of `sources` that provided the kubelet, or else the first source. No
  /// other site is queried: a cluster that uses a mirror or a bundle must not cause internet
  /// requests.
  package func announcedPatch(
    after version: KubernetesVersion,
    sources: [ArtifactSource],
    within limit: Duration
  ) async -> KubernetesVersion? {
    let requests = Architecture.allCases.map {
      ArtifactRequest(version: version, architecture: $0, needed: [.kubelet])
    }
    let origin = sources.first { source in
      if case .bundle = source { return true }
      return requests.contains {
        artifactCache.find(.kubelet, $0, from: source, records: false) != nil
      }
    }
    guard let source = origin ?? sources.first,
      (try? downloader(for: source, progress: { _ in })) != nil
    else { return nil }
    var store = self
    store.download.pauses = []
    return try? await withDeadline(limit) { [store] in
      try await store.newestPatch(of: version.minor, sources: [source]) { _ in }
    }
  }

  /// Returns the newest Kubernetes release that this machine can download or build.
  ///
  /// That is the newest of `candidates` on a download site of `sources`, or else the release that
  /// can be built.
  /// - Throws: `Failure(.artifact)` if there is none.
  package func newestAvailable(
    candidates: [KubernetesVersion],
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> KubernetesVersion {
    var reasons: [String] = []
    for source in sources {
      guard let site = try downloader(for: source, progress: progress)?.site else { continue }
      search: for candidate in candidates.sorted(by: >) {
        let url = site.kubeletURL(of: candidate, architecture: .amd64)
        switch try await download.probe(url) {
        case .done: return candidate
        case .absent: reasons.append("\(source.label) has no \(candidate)")
        case .unreachable(let why), .broken(let why):
          // Do not fall back to an older candidate, because the site may have this one.
          reasons.append("cannot ask \(url.urlHost) for \(candidate): \(why)")
          break search
        }
      }
    }
    guard sources.contains(.build) else {
      throw Failure(
        .artifact,
        "cannot find a Kubernetes release in these sources",
        why: reasons.joined(separator: "\n")
      )
    }
    for reason in reasons { await progress(.note(reason)) }
    return try await builder(progress: progress).version()
  }
}
