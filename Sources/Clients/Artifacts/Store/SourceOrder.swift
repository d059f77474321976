// SPDX-License-Identifier: Apache-2.0

/// Determines which artifacts are already available, to avoid network requests and builds.
///
/// A file that is in use remains selected: otherwise an outage of a mirror would swap the hosts'
/// binaries, and each run without a network would wait for the sites.
struct SourceOrder: Sendable {
  let sources: [ArtifactSource]
  let cache: ArtifactCache

  /// Returns the artifacts that need no further lookup, each from the first source that has it.
  ///
  /// A new file in a directory counts only after the sites and builds that precede it have been
  /// tried.
  func settled(_ request: ArtifactRequest) -> [ArtifactName: StoredArtifact] {
    var found: [ArtifactName: StoredArtifact] = [:]
    for name in request.needed {
      var isFirst = true
      for source in ordered(for: name) where found[name] == nil {
        if !isFirst, cache.hasNew(name, request, in: source) { break }
        found[name] = cache.find(name, request, from: source)
        if source.offers(name), cache.candidates(name, request, source) == nil { isFirst = false }
      }
    }
    return found
  }

  /// Returns a note for each directory whose binaries are skipped because of their release.
  func notes(on stored: [ArtifactName: StoredArtifact], _ request: ArtifactRequest) -> [String] {
    sources.indices.compactMap { index in
      let later = Set(sources[index...].dropFirst().map(\.label))
      let others = request.needed.filter { stored[$0].map { later.contains($0.source) } == true }
        .compactMap { cache.otherRelease(of: $0, request, in: sources[index]) }
      return others.first.map { "\($0), so a later source is used" }
    }
  }

  func ordered(for name: ArtifactName) -> [ArtifactSource] {
    sources.filter { if case .directory = $0 { name.prefersDirectories } else { false } } + sources
  }
}
