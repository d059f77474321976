// SPDX-License-Identifier: Apache-2.0

/// Determines which artifacts are already available, to avoid network requests and builds.
///
/// A file that an earlier run used stays selected. Otherwise, a mirror outage would swap the hosts'
/// binaries for those of another source, and every offline run would wait for the download sites.
struct SourceOrder: Sendable {
  let sources: [ArtifactSource]
  let cache: ArtifactCache

  /// Returns the artifacts that need no further lookup, each from the first source that has it.
  ///
  /// A file in a user's directory that no run has used yet is left out if a download site or a
  /// build comes earlier in `sources`, because those must be tried first.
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
