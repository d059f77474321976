// SPDX-License-Identifier: Apache-2.0

import Addons
package import Artifacts
import Catalog
import Charts
import Components
import Engine
import Facts
import Manifests
import Releases
import Spec
package import Values

/// Writes one file with everything that the spec's hosts need, for air-gapped sites.
package struct BundleOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  private var cluster: ClusterSpec { session.cluster }

  /// Returns the images that no source has, which hosts would have to pull.
  ///
  /// Without `architectures`, the bundle covers the host architectures that the last run found.
  /// - Throws: `Failure` (`artifact`) if a binary is missing.
  package func run(
    _ architectures: [Architecture],
    to path: String,
    progress: @escaping ArtifactEventSink
  ) async throws -> [String] {
    let recorded = try session.state.facts()
    var architectures = Set(architectures)
    if architectures.isEmpty { architectures = Set(recorded.values.map(\.architecture)) }
    if architectures.isEmpty { architectures = [.amd64] }
    let store = session.stateReader.artifacts
    let sources = cluster.artifacts.sources.map(ArtifactSource.init)
    let release = cluster.kubernetes.version
    let charts = try await cluster.loadCharts(from: store, progress: progress)
    let needed = try await session.workloadImages()
    var files: [Architecture: (stored: [StoredArtifact], images: [SuppliedImage])] = [:]
    var missing: Set<String> = []
    for architecture in architectures {
      let stored = try await store.ensure(
        cluster.artifactRequest(for: architecture, recorded: recorded),
        sources: sources,
        progress: progress
      )
      let images = try await store.images(
        for: architecture,
        release: release,
        sources: sources,
        progress: progress
      )
      files[architecture] = (Array(stored.values), images)
      let pulled = needed.union(cluster.nodeImages(besides: Set(stored.keys)))
      // An image pinned by digest counts as missing, because hosts find imported images only by
      // tag.
      missing.formUnion(pulled.filter { $0.contains("@sha256:") })
      missing.formUnion(
        Set(pulled.compactMap(ImageReference.init)).subtracting(images.flatMap(\.references))
          .map(\.description)
      )
    }
    var others: [String: String] = [:]
    for chart in charts {
      if let archive = chart.spec.archive { others[archive.member] = chart.path }
    }
    // Include Helm for the hosts' platforms too: at the air-gapped site, Kubewright may run on a
    // host.
    let machines = architectures.map { OperatorMachine(system: .linux, architecture: $0) }
    for machine in Set(machines + [.current]) where !charts.isEmpty {
      do {
        others[OperatorTool.helm.member(for: machine)] =
          try await store.path(
            of: .helm,
            for: machine,
            release: release,
            pins: cluster.pins,
            sources: sources,
            progress: progress
          )
      } catch let failure as Failure where machine != .current {
        await progress(.note("the bundle has no Helm for \(machine): \(failure)"))
      }
    }
    try await store.bundle(files, others: others, release: release, to: path)
    return missing.sorted()
  }
}

extension ClusterSpec {
  /// Returns the images that every node needs, except the images that `archives` provide.
  func nodeImages(besides archives: Set<ArtifactName>) -> [String] {
    [
      (ArtifactName.pause, Catalog.standard.fact(.pauseImage, at: kubernetes.version.minor)),
      (.busybox, ShellImage.published),
    ].filter { !archives.contains($0.0) }.map(\.1)
  }
}

extension ClusterSession {
  /// Returns the images of add-ons, manifests and charts.
  func workloadImages() async throws -> Set<String> {
    var objects = try await ManifestFiles.read(
      cluster.manifests,
      artifacts: stateReader.artifacts
    )
    let charts = try await cluster.loadCharts(from: stateReader.artifacts) { _ in }
    objects += try await ChartRenderer(charts, version: cluster.kubernetes.version, beside: objects)
      .releases(on: nil).flatMap(\.everything)
    return try Addons.images(of: cluster).union(objects.flatMap(\.images))
  }
}
