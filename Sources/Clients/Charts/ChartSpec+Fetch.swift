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
    pull: (ChartArchive, _ folder: String) async throws -> Void
  ) async throws -> (spec: ChartSpec, path: String) {
    var obstacle: Failure?
    let versions: [String?] = [version] + formerVersions(in: cluster).map { Optional($0) }
    for candidate in versions {
      var spec: ChartSpec = self
      spec.version = candidate
      guard let archive = spec.archive else { break }
      let known: Publication? =
        cluster.preset(ofChart: name)?.publication(ofChart: chart, version: archive.version)
      do {
        let path: String = try await artifacts.chart(
          archive,
          known: known?.digest,
          release: cluster.kubernetes.version,
          sources: sources,
          progress: progress
        ) { folder in
          if let obstacle { throw obstacle }
          do { try await pull(archive, folder) } catch let failure as Failure {
            obstacle = failure
            throw failure
          }
        }
        if let obstacle {
          await progress(.note("\(obstacle.what), so the older \(archive.version) is used"))
        }
        return (spec, path)
      } catch is Failure where obstacle != nil {
        continue
      }
    }
    if let obstacle { throw obstacle }
    return (self, chart)
  }

  private func formerVersions(in cluster: ClusterSpec) -> [String] {
    guard let preset = cluster.preset(ofChart: name),
      let release = preset.releases.first(where: { $0.name == name }),
      !cluster.choosesVersion(of: release, in: preset)
    else { return [] }
    return Catalog.standard.formerValues(release.version, at: cluster.kubernetes.version.minor)
  }
}
