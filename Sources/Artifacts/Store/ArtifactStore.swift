// SPDX-License-Identifier: Apache-2.0

package import FoundationEssentials
import Values

/// Fetches or builds the binaries and images that clusters need, and caches them on this computer.
package struct ArtifactStore: Sendable {
  /// The folder of binaries, source trees and Go's build cache; created on first use.
  package let cache: String

  /// The kubewright binary for hosts that need one, if no source has it.
  let own: String?

  var download: Download
  /// The site of the source `published`.
  var publishedSite = DownloadSite.official

  /// Creates a store in the folder `cache`.
  ///
  /// `own` is the path of the running binary, if hosts may get a copy of it.
  package init(cache: String, own: String? = nil) {
    self.cache = cache.absolutePath
    self.own = own
    download = Download(folder: "\(self.cache)/partial")
  }

  var artifactCache: ArtifactCache { ArtifactCache(folder: "\(cache)/programs") }

  /// Returns everything in the cache, sorted by path.
  package func list() -> [StoredArtifact] {
    artifactCache.list()
  }

  /// Returns the cached files that no command has used since `date`.
  package func unused(since date: Date) -> [StoredArtifact] { artifactCache.unused(since: date) }

  /// Removes cached files, but not those that a command has used since `date`.
  ///
  /// A command that needs them gets them again.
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
    var programs = request
    programs.needed.removeAll { $0.family == .image }
    let canBuild =
      request.version.minor == ArtifactSource.debianMinor
      || artifactCache.find(.kubelet, request, from: .build) != nil
    let asked = all.filter { canBuild || $0 != .build }
    let stored = try await ensure(programs, cached: all, asked: asked, progress: progress)
    // Nodes pull the real images, unless even Kubernetes had to be built.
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
    func gather(_ request: ArtifactRequest, from asked: [ArtifactSource]) async throws
      -> SourceResult
    {
      var result = SourceResult(stored: ready(request, cached))
      for source in asked {
        let wanted = missing(request, result.stored, [source])
        if wanted.isEmpty { continue }
        result.merge(try await obtain(wanted, request, from: source, progress: progress))
      }
      return result
    }
    let found = ready(request, cached)
    let absent = missing(request, found, cached)
    // If a mirror had no images the first time, later runs do not ask it again.
    let isPatient = !found.isEmpty && !asked.contains(.build)
    if absent.allSatisfy({ isPatient && $0.family == .image }) { return found }
    return try await CacheLock.hold(cache, progress: progress) {
      var result = try await gather(request, from: asked)
      // A cache or a mirror without internet access has only the releases that it was filled with.
      let former = request.former(request.needed.filter { result.stored[$0] == nil })
      let mirrors = asked.filter { if case .mirror = $0 { true } else { false } }
      let older = try await gather(former, from: mirrors).stored
      for name in former.needed where older[name] != nil && !name.isOptional {
        await progress(
          .note(
            "hosts get the older \(name.rawValue) \(former.version(of: name)): no source has "
              + request.version(of: name)
          )
        )
      }
      result.merge(SourceResult(stored: older))
      return try await checked(result, request, progress: progress)
    }
  }

  /// Builds the artifacts of `request` on this computer.
  ///
  /// Kubernetes is built from the source tree `tree` or from Debian's source package. etcd, CNI
  /// plugins and busybox come from Debian's binary packages. A given tree is built every time,
  /// which is quick with Go's cache.
  /// - Throws: `Failure(.artifact)` naming the binaries that cannot be built, and why.
  package func build(
    _ request: ArtifactRequest,
    tree: String?,
    installPrerequisites: Bool,
    progress: @escaping ArtifactEventSink
  ) async throws -> [ArtifactName: StoredArtifact] {
    try await CacheLock.hold(cache, progress: progress) {
      var result = SourceResult(stored: ready(request, [.build]))
      if tree != nil { result.stored = result.stored.filter { $0.key.family != .kubernetes } }
      result.merge(
        try await builder(tree: tree, installing: installPrerequisites, progress: progress)
          .build(missing(request, result.stored, [.build]), request)
      )
      return try await checked(result, request, progress: progress)
    }
  }

  /// Returns the artifacts that need no download and no build, each from the first source that has
  /// it.
  func ready(
    _ request: ArtifactRequest,
    _ sources: [ArtifactSource]
  ) -> [ArtifactName: StoredArtifact] {
    var found: [ArtifactName: StoredArtifact] = [:]
    for name in request.needed {
      let folders = sources.filter { if case .folder = $0 { name.prefersFolders } else { false } }
      found[name] =
        (folders + sources).lazy.compactMap { artifactCache.find(name, request, from: $0) }.first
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

  private func obtain(
    _ names: [ArtifactName],
    _ request: ArtifactRequest,
    from source: ArtifactSource,
    progress: @escaping ArtifactEventSink
  ) async throws -> SourceResult {
    switch source {
    case .published, .mirror:
      return try await downloader(for: source, progress: progress)?.fetch(names, request)
        ?? SourceResult()
    case .folder, .own, .bundle:
      // `ready` has found every usable file already.
      let faults = names.map { artifactCache.faults(of: $0, request, in: source) }
      let absent = zip(names, faults).filter(\.1.isEmpty).map(\.0.rawValue)
      return SourceResult(
        reasons: faults.joined().map { $0.what + ($0.remedy.map { ": \($0)" } ?? "") }
          + (absent.isEmpty ? [] : ["\(source.label) has no \(absent.joined(separator: ", "))"])
      )
    case .build:
      return try await builder(progress: progress).build(names, request)
    }
  }

  func builder(
    tree: String? = nil,
    installing: Bool = false,
    progress: @escaping ArtifactEventSink
  ) -> ArtifactBuilder {
    ArtifactBuilder(
      cache: cache,
      artifactCache: artifactCache,
      tree: tree?.absolutePath,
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
    case .folder, .own, .bundle, .build: return nil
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
    let missing = request.needed.filter { result.stored[$0] == nil }
    guard missing.allSatisfy(\.isOptional) else {
      let names = missing.filter { !$0.isOptional }.map(\.rawValue)
      let supplied = missing.filter { $0.family == .supplied }.map {
        "\(request.architecture.rawValue)/\($0.rawValue)"
      }
      let remedy =
        if result.lacksRelease, missing.contains(where: { $0.family == .kubernetes }) {
          "choose a release that https://kubernetes.io/releases lists"
        } else if supplied.isEmpty {
          "if this machine needs a proxy, set HTTPS_PROXY, and have the proxy allow these sites; "
            + "otherwise add a mirror or a folder that has them to spec.artifacts.sources"
        } else {
          "put \(supplied.joined(separator: " and ")) into a folder, and add {folder: PATH} to "
            + "spec.artifacts.sources; Kubewright cannot download them"
            + (missing.contains(.kubewright)
              ? "; or run the kubewright that scripts/static builds: hosts get a copy of it" : "")
        }
      throw Failure(
        .artifact,
        "no source has \(names.joined(separator: ", ")) for Kubernetes \(request.version) on "
          + request.architecture.rawValue,
        why: result.reasons.joined(separator: "\n"),
        remedy: remedy
      )
    }
    let images = missing.filter { $0.family == .image }.map(\.rawValue)
    if !images.isEmpty, !result.reasons.isEmpty {
      await progress(
        .note("nodes will pull images: no source has \(images.joined(separator: ", "))")
      )
    }
    if let tool = missing.first(where: { $0.family == .etcd }) {
      await progress(.note("etcd will make no snapshots: no source has \(tool.rawValue)"))
    }
    return result.stored
  }
}

extension ArtifactSource {
  /// The same source with an absolute path.
  var resolved: Self {
    if case .folder(let path) = self { .folder(path.absolutePath) } else { self }
  }
}

extension String {
  var absolutePath: String {
    hasPrefix("/") ? self : "\(FileManager.default.currentDirectoryPath)/\(self)"
  }
}
