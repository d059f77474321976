// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Catalog
import Spec
import Values

extension ChartSpec {
  /// Returns the chart's path, and its entry with the version that was found.
  ///
  /// If a preset's default cannot be pulled, a previous default from a bundle or the cache is used.
  func fetched(
    for cluster: ClusterSpec,
    artifacts: ArtifactStore,
    sources: [ArtifactSource],
    progress: @escaping ArtifactEventSink,
    pull: (ChartArchive, _ directory: String) async throws -> Void
  ) async throws -> (spec: ChartSpec, path: String) {
    var blocker: Failure?
    let versions: [String?] = [version] + previousVersions(in: cluster).map { Optional($0) }
    for candidate in versions {
      var spec: ChartSpec = self
      spec.version = candidate
      guard let archive = spec.archive else { break }
      let known: PublishedArtifact? =
        cluster.preset(ofChart: name)?.publication(ofChart: chart, version: archive.version)
      do {
        let path: String = try await artifacts.chart(
          archive,
          known: known?.digest,
          release: cluster.kubernetes.version,
          sources: sources,
          progress: progress
        ) { directory in
          if let blocker { throw blocker }
          do { try await pull(archive, directory) } catch let failure as Failure {
            blocker = failure
            throw failure
          }
        }
        if let blocker {
          await progress(.note("\(blocker.what), so the older \(archive.version) is used"))
        }
        return (spec, path)
      } catch is Failure where blocker != nil {
        continue
      }
    }
    if let blocker { throw blocker }
    return (self, chart)
  }

  private func previousVersions(in cluster: ClusterSpec) -> [String] {
    guard let preset = cluster.preset(ofChart: name),
      let release = preset.releases.first(where: { $0.name == name }),
      !cluster.choosesVersion(of: release, in: preset)
    else { return [] }
    return Catalog.standard.previousValues(release.version, at: cluster.kubernetes.version.minor)
  }
}
