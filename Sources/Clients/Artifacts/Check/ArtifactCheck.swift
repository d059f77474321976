// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
package import Values

/// Checks that files and images exist at their sources and match their pinned digests.
///
/// It downloads a file only if the file is pinned and its source publishes no SHA-256 checksum.
package struct ArtifactCheck: Sendable {
  private let store: ArtifactStore
  private let download: Download
  private let outages = UnreachableSites()

  /// The maximum number of concurrent requests.
  private static let width = 4

  package init(_ store: ArtifactStore) {
    self.store = store
    download = store.download
  }

  /// Checks everything that the catalog names, at the publishers' own sites.
  package func catalog(for architectures: [Architecture]) async throws -> [Availability] {
    let releases = architectures.flatMap { architecture in
      store.publishedSite.releasesOfCatalog(for: architecture).map { ($0, architecture) }
    }
    let files = try await Self.map(releases) { release, architecture in
      try await ask(release).of(Self.name(of: release.names), architecture)
    }
    let repositories = Catalog.standard.crioRepositories.flatMap {
      [$0 + "deb/Release", $0 + "rpm/repodata/repomd.xml"]
    }
    let packages = try await Self.map(repositories) { url in
      try await outages.ask(url) {
        let outcome = try await download.probe(url)
        return (outcome, outcome == .done ? SourceResponse(.found, at: url) : nil)
      }.of("cri-o", nil)
    }
    let pinnedCharts = try await charts(ChartPin.all)
    return try await files + packages + pinnedCharts
      + images(Catalog.standard.images, for: architectures)
  }

  /// Downloads each chart from the URL in its repository's index, and compares it with its pin.
  func charts(_ pins: [ChartPin]) async throws -> [Availability] {
    try await Self.map(pins) { pin in
      var link: String?
      let index = try await outages.ask(pin.indexURL) {
        try await downloading(pin.indexURL) { path in
          link = pin.url(inIndex: try Files.read(path))
          return SourceResponse(.missing, at: pin.indexURL, "the index does not list \(pin.file)")
        }
      }
      guard let url = link else { return index.of(pin.chart, nil) }
      return try await outages.ask(url) { try await compare(url, with: pin.digest) }
        .of(pin.chart, nil)
    }
  }

  /// Checks the binaries of `request`, and the image archives that one of `sources` has.
  ///
  /// The cache counts as a source only for locally built files.
  package func files(
    _ request: ArtifactRequest,
    sources: [ArtifactSource]
  ) async throws -> [Availability] {
    let opened =
      try await store.opened(sources, for: request.version) + (store.own.map { [.own($0)] } ?? [])
    let sites: [DownloadSite] = try opened.compactMap { source in
      try store.downloader(for: source, progress: { _ in })?.site
    }
    var findings: [ArtifactName: [SourceResponse]] = [:]
    func open(_ names: [ArtifactName]) -> [ArtifactName] {
      names.filter { findings[$0]?.contains(where: \.exists) != true }
    }
    for search in [request, request.fallback].compactMap(\.self) {
      let local = store.ready(search, opened.filter { !$0.isSite })
      for name in open(search.needed) where !sources.areDefault || !name.isImage {
        if let file = local[name] { findings[name] = [SourceResponse(.found, at: file.path)] }
      }
      let variants: [(ArtifactRequest, [ArtifactName])] = [
        (search.with(.amd64), search.needed.filter(search.downloadsAMD64)), (search, search.needed),
      ]
      for site in sites {
        for (variant, names) in variants {
          let releases = site.releases(of: open(names), variant)
          let answers = try await Self.map(releases) { try await ask($0) }
          for (release, finding) in zip(releases, answers) {
            for name in release.names { findings[name, default: []].append(finding) }
          }
        }
      }
    }
    let nowhere = sources.map(\.label).joined(separator: ", ")
    var groups: [(names: [ArtifactName], finding: SourceResponse)] = []
    for name in request.needed {
      let finding =
        SourceResponse.decisive(findings[name] ?? [])
        ?? SourceResponse(.missing, at: nowhere, "none of these sources has it")
      // A missing image archive is not a problem: nodes pull the image instead.
      if name.isImage, !finding.exists { continue }
      if let index = groups.firstIndex(where: { $0.finding == finding }) {
        groups[index].names.append(name)
      } else {
        groups.append(([name], finding))
      }
    }
    return groups.map { $0.finding.of(Self.name(of: $0.names), request.architecture) }
  }

  /// Checks images, which are named by tag or by digest.
  ///
  /// `endpoints` returns the places to try for a registry, in order. Invalid image references are
  /// skipped.
  package func images(
    _ names: [String],
    for architectures: [Architecture],
    endpoints: @escaping @Sendable (String) -> [RegistryEndpoint] = { [RegistryEndpoint(host: $0)] }
  ) async throws -> [Availability] {
    try await Self.map(names) { name -> [Availability] in
      guard let image = ImageName(name) else { return [] }
      var findings: [Architecture: [SourceResponse]] = [:]
      for endpoint in endpoints(image.registry) {
        for (architecture, finding) in try await ask(endpoint, image, for: architectures) {
          findings[architecture, default: []].append(finding)
        }
        if findings.values.allSatisfy({ $0.contains(where: \.exists) }) { break }
      }
      return architectures.compactMap { SourceResponse.decisive(findings[$0] ?? [])?.of(name, $0) }
    }.flatMap(\.self)
  }

  private func ask(_ release: DownloadSite.Release) async throws -> SourceResponse {
    let url = release.url
    return try await outages.ask(url) {
      let outcome = try await download.probe(url)
      guard outcome == .done else { return (outcome, nil) }
      switch try await download.expectation(of: release) {
      case .published(let checksum) where checksum.algorithm == .sha256:
        return (
          .done, SourceResponse(digest: checksum.description, pinned: release.pinned, at: url)
        )
      case .published, .pinned:
        guard let pinned = release.pinned else { return (.done, SourceResponse(.found, at: url)) }
        return try await compare(url, with: pinned)
      case .none(.absent):
        return (
          .done, SourceResponse(.missing, at: url, "it exists, but no digest is published for it")
        )
      case .none(let outcome): return (outcome, nil)
      }
    }
  }

  private func compare(
    _ url: String,
    with pinned: Digest
  ) async throws -> (Download.Outcome, SourceResponse?) {
    try await downloading(url) { path in
      SourceResponse(digest: try Files.digest(of: path).hex, pinned: pinned, at: url)
    }
  }

  /// Downloads `url`, returns the result of `body` for the file's path, and removes the file.
  private func downloading(
    _ url: String,
    _ body: (String) throws -> SourceResponse
  ) async throws -> (Download.Outcome, SourceResponse?) {
    guard Download.isAllowed(url) else { return (.broken("the URL does not use HTTPS"), nil) }
    // Another command may be downloading the same URL into the usual directory.
    var separate = download
    separate.directory += "/check-\(UInt64.random(in: .min ... .max))"
    defer { try? Files.remove(separate.directory) }
    let (outcome, path) = try await separate.file(url)
    return (outcome, outcome == .done ? try body(path) : nil)
  }

  private func ask(
    _ endpoint: RegistryEndpoint,
    _ name: ImageName,
    for architectures: [Architecture]
  ) async throws -> [(Architecture, SourceResponse)] {
    let url = "\(endpoint.url(of: name.repository))/manifests/\(name.reference)"
    var available: Set<String> = []
    let finding = try await outages.ask(url) {
      do {
        let registry = Registry(endpoint, download: download)
        let image = try await registry.image(name.repository, name.reference)
        available = image.architectures
        let pinned = Catalog.standard.publication(of: name.text)?.digest
        return (.done, SourceResponse(digest: image.digest.hex, pinned: pinned, at: url))
      } catch let refusal as Registry.Rejection {
        return (refusal.outcome, nil)
      }
    }
    let others = "the image is only for \(available.sorted().joined(separator: ", "))"
    return architectures.map {
      let isLacking = finding.exists && !available.contains($0.rawValue)
      return ($0, isLacking ? SourceResponse(.missing, at: url, others) : finding)
    }
  }

  private static func name(of names: [ArtifactName]) -> String {
    names.map(\.rawValue).joined(separator: ",")
  }

  /// Runs `body` on up to `width` items at a time, and returns the results in the order of `items`.
  private static func map<Item: Sendable, Value: Sendable>(
    _ items: [Item],
    _ body: @escaping @Sendable (Item) async throws -> Value
  ) async throws -> [Value] {
    try await withThrowingTaskGroup(of: (Int, Value).self) { group in
      var results: [(Int, Value)] = []
      for (index, item) in items.enumerated() {
        if index >= width, let result = try await group.next() { results.append(result) }
        group.addTask { (index, try await body(item)) }
      }
      while let result = try await group.next() { results.append(result) }
      return results.sorted { $0.0 < $1.0 }.map(\.1)
    }
  }
}

/// The unreachable sites, so that each site times out once rather than once per file.
private actor UnreachableSites {
  private var outcomes: [Substring: Download.Outcome] = [:]

  /// Runs `request` and returns its response or failure, unless the site is already known to be
  /// unreachable.
  nonisolated func ask(
    _ url: String,
    _ request: () async throws -> (Download.Outcome, SourceResponse?)
  ) async throws -> SourceResponse {
    if let known = await outcomes[url.urlHost] { return SourceResponse(failed: known, at: url) }
    let (outcome, finding) = try await request()
    if case .unreachable = outcome { await record(outcome, of: url.urlHost) }
    return finding ?? SourceResponse(failed: outcome, at: url)
  }

  private func record(_ outcome: Download.Outcome, of host: Substring) { outcomes[host] = outcome }
}
