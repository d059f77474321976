// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Essentials
import Platform
import Values

/// Fetches or builds the binaries and images that clusters need, and caches them on this machine.
package struct ArtifactStore: Sendable {
  /// The directory of binaries, source trees and Go's build cache; created on first use.
  package let cache: String

  /// The kubewright binary for hosts that need one, used if no source provides it.
  let own: String?

  var download: Download
  /// The site of the source `published`.
  var publishedSite = DownloadSite.official

  /// Creates a store in the directory `cache`.
  ///
  /// `own` is the path of the running binary, if hosts may get a copy of it.
  package init(cache: String, own: String? = nil) {
    self.cache = cache.absolutePath
    self.own = own
    download = Download(directory: "\(self.cache)/partial")
  }

  var artifactCache: ArtifactCache { ArtifactCache(directory: "\(cache)/programs") }

  /// Returns everything in the cache, sorted by path.
  package func list() -> [StoredArtifact] {
    artifactCache.list()
  }

  /// Returns the cached files that no command has used since `date`.
  package func unused(since date: Date) -> [StoredArtifact] { artifactCache.unused(since: date) }

  /// Removes cached files, but not those that a command has used since `date`.
  ///
  /// A later command that needs them fetches or builds them again.
  package func remove(
    _ artifacts: [StoredArtifact],
    unusedSince date: Date,
    progress: @escaping ArtifactEventSink
  ) async throws {
    try await CacheLock.hold(cache, progress: progress) {
      let unused = Set(unused(since: date).map(\.path))
      for artifact in artifacts where unused.contains(artifact.path) {
        try artifactCache.remove(artifact)
      }
    }
  }

  /// Makes everything in `request` available, each artifact from the first source that has it.
  ///
  /// Cached files need no network access, and are not read again.
  ///
  /// Clusters work without image archives, and without the tools for etcd's snapshots. If no source has
  /// them, they are left out.
  /// - Throws: `Failure(.artifact)` naming the missing binaries, with the reason of each source.
  package func ensure(
    _ request: ArtifactRequest,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> [ArtifactName: StoredArtifact] {
    let all = try await opened(sources, for: request.version) + (own.map { [.own($0)] } ?? [])
    guard sources.areDefault else {
      return try await ensure(request, cached: all, asked: all, progress: progress)
    }
    var binaries = request
    binaries.needed.removeAll { $0.isImage }
    let canBuild =
      request.version.minor == ArtifactSource.debianRelease.minor
      || artifactCache.find(.kubelet, request, from: .build) != nil
    let asked = all.filter { canBuild || $0 != .build }
    let stored = try await ensure(binaries, cached: all, asked: asked, progress: progress)
    // Nodes normally pull the upstream images. Build images too only if Kubernetes itself had to be
    // built.
    guard stored[.kubelet]?.source == ArtifactSource.build.label else { return stored }
    return try await ensure(request, cached: all, asked: all, progress: progress)
  }

  /// Uses the cached files of the sources `cached`, and gets the others from the sources `asked`.
  private func ensure(
    _ request: ArtifactRequest,
    cached: [ArtifactSource],
    asked: [ArtifactSource],
    progress: @escaping ArtifactEventSink
  ) async throws -> [ArtifactName: StoredArtifact] {
    let order = SourceOrder(sources: cached, cache: artifactCache)
    func gather(_ request: ArtifactRequest, from asked: [ArtifactSource]) async throws
      -> SourceResult
    {
      var result = SourceResult(stored: order.settled(request))
      for source in asked {
        var wanted: [ArtifactName] = missing(request, result.stored, [source])
        for name in wanted { result.stored[name] = artifactCache.find(name, request, from: source) }
        wanted = missing(request, result.stored, [source])
        if wanted.isEmpty { continue }
        result.merge(try await obtainOnce(wanted, request, from: source, progress: progress))
      }
      return result
    }
    let found = order.settled(request)
    let absent = missing(request, found, cached)
    // If a mirror had no images the first time, later runs do not ask it again.
    let isPatient = !found.isEmpty && !asked.contains(.build)
    let isComplete = absent.allSatisfy { name in
      isPatient && name.isImage
        && !cached.contains { artifactCache.hasNew(name, request, in: $0) }
    }
    func complete() async throws -> [ArtifactName: StoredArtifact] {
      var result = try await gather(request, from: asked)
      // Fall back to earlier default versions, because an offline cache or mirror may have been
      // filled before the defaults changed.
      let mirrors = asked.filter { if case .mirror = $0 { true } else { false } }
      for var previous in request.previous {
        previous.needed.removeAll { result.stored[$0] != nil }
        let older = try await gather(previous, from: mirrors).stored
        for name in previous.needed where older[name] != nil && !name.isOptional {
          await progress(
            .note(
              "hosts get the older \(name.rawValue) \(previous.version(of: name)): no source has "
                + request.version(of: name)
            )
          )
        }
        result.merge(SourceResult(stored: older))
      }
      if var fallback = request.fallback {
        fallback.needed.removeAll { result.stored[$0] != nil }
        result.merge(try await gather(fallback, from: asked))
      }
      return try await checked(result, request, progress: progress)
    }
    let stored = isComplete ? found : try await complete()
    try request.requirePins(of: stored)
    for note in order.notes(on: stored, request) + request.unprovenReleases(in: stored) {
      await progress(.note(note))
    }
    return stored
  }

  /// Builds the artifacts of `request` on this machine.
  ///
  /// Kubernetes is built from `tree`, a source tree or its archive. Without one, the source comes
  /// from Debian's package or from the download site. The source and Go are checked first. etcd,
  /// CNI plugins and busybox come from Debian's binary packages. A given tree is built every time,
  /// which is quick with Go's cache.
  /// - Throws: `Failure(.artifact)` naming the binaries that cannot be built, and why.
  package func build(
    _ wanted: ArtifactRequest,
    tree: String?,
    installPrerequisites: Bool,
    progress: @escaping ArtifactEventSink
  ) async throws -> [ArtifactName: StoredArtifact] {
    var native: ArtifactRequest = wanted
    native.mixedHosts = nil
    let request: ArtifactRequest = native
    let maker: ArtifactBuilder = builder(
      tree: tree,
      site: try downloader(for: .published, progress: progress),
      installing: installPrerequisites,
      progress: progress
    )
    return try await CacheLock.hold(cache, for: .builds, progress: progress) {
      () async throws -> [ArtifactName: StoredArtifact] in
      defer { try? Files.remove(maker.unpackedSource) }
      // A hyperkube binary from an earlier build is no substitute for the separate binaries.
      var result = SourceResult(stored: ready(request, [.build]).filter { $0.key == $0.value.name })
      if tree != nil { result.stored = result.stored.filter { $0.key.software != .kubernetes } }
      let names: [ArtifactName] = missing(request, result.stored, [.build])
      let compiled: [ArtifactName] = names.filter { $0.software == .kubernetes }
      var prepared: KubernetesBuild?
      if !compiled.isEmpty { prepared = try await maker.prepare(compiled, request) }
      result.merge(try await maker.build(names, request, prepared: prepared))
      return try await checked(result, request, progress: progress)
    }
  }

  /// Returns the artifacts that need no download and no build, each from the first source that has
  /// it.
  func ready(
    _ request: ArtifactRequest,
    _ sources: [ArtifactSource]
  ) -> [ArtifactName: StoredArtifact] {
    let order = SourceOrder(sources: sources, cache: artifactCache)
    var found: [ArtifactName: StoredArtifact] = [:]
    for name in request.needed {
      for source in order.ordered(for: name) where found[name] == nil {
        found[name] = artifactCache.find(name, request, from: source, records: false)
      }
    }
    return found
  }

  private func missing(
    _ request: ArtifactRequest,
    _ found: [ArtifactName: StoredArtifact],
    _ sources: [ArtifactSource]
  ) -> [ArtifactName] {
    request.needed.filter { name in
      found[name] == nil && sources.contains { $0.offers(name) }
    }
  }

  /// Gets `names` with the source's lock, except those that another run has cached meanwhile.
  private func obtainOnce(
    _ names: [ArtifactName],
    _ request: ArtifactRequest,
    from source: ArtifactSource,
    progress: @escaping ArtifactEventSink
  ) async throws -> SourceResult {
    let work: CacheLock.Work = source == .build ? .builds : .downloads
    return try await CacheLock.hold(cache, for: work, progress: progress) {
      () async throws -> SourceResult in
      var result = SourceResult()
      for name in names { result.stored[name] = artifactCache.find(name, request, from: source) }
      let wanted: [ArtifactName] = names.filter { result.stored[$0] == nil }
      if wanted.isEmpty { return result }
      result.merge(try await obtain(wanted, request, from: source, progress: progress))
      return result
    }
  }

  private func obtain(
    _ names: [ArtifactName],
    _ request: ArtifactRequest,
    from source: ArtifactSource,
    progress: @escaping ArtifactEventSink
  ) async throws -> SourceResult {
    switch source {
    case .published, .mirror:
      let site = try downloader(for: source, progress: progress)
      var result = try await site?.fetchRunnable(names, request) ?? SourceResult()
      result.hasAskedSite = true
      return result
    case .directory, .own, .bundle:
      // Local sources have nothing to fetch, so only explain why the remaining files are missing or
      // unusable.
      let faults = names.map { artifactCache.faults(of: $0, request, in: source) }
      let absent = zip(names, faults).filter(\.1.isEmpty).map(\.0)
      return SourceResult(
        reasons: faults.joined().map { $0.what + ($0.remedy.map { ": \($0)" } ?? "") }
          + artifactCache.absences(of: absent, request, in: source),
        hasOtherRelease: names.contains {
          artifactCache.otherRelease(of: $0, request, in: source) != nil
        }
      )
    case .build:
      // Debian's binaries are dynamically linked.
      let wanted: [ArtifactName] = names.filter { !request.needsStatic($0) }
      return try await builder(progress: progress).build(wanted, request)
    }
  }

  func builder(
    tree: String? = nil,
    site: ArtifactDownloader? = nil,
    installing: Bool = false,
    progress: @escaping ArtifactEventSink
  ) -> ArtifactBuilder {
    ArtifactBuilder(
      cache: cache,
      artifactCache: artifactCache,
      tree: tree?.absolutePath,
      site: site,
      installing: installing,
      progress: progress
    )
  }

  /// Returns a downloader for `source`; nil if it is not a download site.
  func downloader(
    for source: ArtifactSource,
    progress: @escaping ArtifactEventSink
  ) throws -> ArtifactDownloader? {
    let site: DownloadSite
    switch source {
    case .published: site = publishedSite
    case .mirror(let base): site = try DownloadSite(mirror: base)
    case .directory, .own, .bundle, .build: return nil
    }
    return ArtifactDownloader(
      site: site,
      source: source,
      artifactCache: artifactCache,
      download: download,
      work: "\(cache)/work",
      progress: progress
    )
  }

  private func checked(
    _ result: SourceResult,
    _ request: ArtifactRequest,
    progress: ArtifactEventSink
  ) async throws -> [ArtifactName: StoredArtifact] {
    if let failure = result.failure(request) { throw failure }
    for note in result.notes(request) { await progress(.note(note)) }
    return result.stored
  }
}

extension ArtifactSource {
  /// The same source with an absolute path.
  var resolved: Self {
    if case .directory(let path) = self { .directory(path.absolutePath) } else { self }
  }
}
