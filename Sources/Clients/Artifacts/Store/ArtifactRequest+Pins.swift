// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import Values

extension ArtifactRequest {
  /// Checks cached downloads against their pinned digests, which may have been set after the
  /// download.
  /// - Throws: `Failure(.artifact)` if a digest differs.
  func requirePins(of stored: [ArtifactName: StoredArtifact]) throws {
    for request in [self] + previous {
      for name in request.needed {
        guard let artifact = stored[name], let url = artifact.url, let found = artifact.published,
          artifact.version == request.version(of: name),
          let pin = DownloadSite.official.releases(of: [name], request.with(artifact.architecture))
            .first?.pin,
          pin.digest != found
        else { continue }
        throw pin.mismatch(
          of: "the cached \(url)",
          found: found.hex,
          repair: "run `rm -r \(Shell.quote(artifact.path.parentDirectory))` to fetch it again"
        )
      }
    }
  }

  /// Returns a note for each version set in the spec that cannot be confirmed, because its file was
  /// not downloaded.
  func unprovenReleases(in stored: [ArtifactName: StoredArtifact]) -> [String] {
    let local: [StoredArtifact] = needed.compactMap { stored[$0] }.filter { $0.url == nil }
    return software.compactMap { software -> String? in
      guard let release = pins.versions[software.rawValue],
        let file = local.first(where: { $0.name.software == software })
      else { return nil }
      return "hosts get \(file.path), which may not be the \(release) of \(software.key)"
    }
  }
}
