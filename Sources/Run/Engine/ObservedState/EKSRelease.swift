// SPDX-License-Identifier: Apache-2.0

import AWS
package import Artifacts
import Components
package import Spec
import Values

extension ClusterSpec {
  /// Returns the spec with a Kubernetes release, if it names none.
  ///
  /// This is the newest patch of the EKS cluster's minor. Later runs keep that release, because a new
  /// patch is no reason to change running workers.
  ///
  /// - Throws: `Failure` if the cluster is not found, or no source has its minor.
  package func released(
    state: StateDirectory,
    artifacts: ArtifactStore,
    progress: @escaping @Sendable (ArtifactEvent) async -> Void
  ) async throws -> ClusterSpec {
    guard let spec = controlPlane.eks, kubernetes.version == .unspecified else { return self }
    var cluster = self
    if let recorded = try state.eks(), recorded.fits(spec), let chosen = recorded.version {
      cluster.kubernetes.version = chosen
      return try cluster.withKnownSettings()
    }
    guard spec.cluster != nil else {
      throw Failure(
        .invalidInput,
        "the spec names neither a Kubernetes release nor an EKS cluster",
        remedy: "set spec.kubernetes.version or spec.controlPlane.eks.cluster"
      )
    }
    let found = try await spec.withAWS(region: nil) {
      // With a known endpoint and CA, discovery would skip the request that returns the version.
      try await ClusterDiscovery(.init(cluster: spec.cluster), context: $0)
    }
    guard let minor = found.version else {
      throw Failure(
        .preflight,
        "EKS did not return the Kubernetes version of \(found.cluster)",
        remedy: "set spec.kubernetes.version"
      )
    }
    cluster.kubernetes.version = try await artifacts.newestPatch(
      of: minor,
      sources: self.artifacts.sources.map(ArtifactSource.init),
      progress: progress
    )
    return try cluster.withKnownSettings()
  }

  private func withKnownSettings() throws -> ClusterSpec {
    let faults = unknownSettings.map {
      Failure(.invalidInput, $0, remedy: "correct the setting, or remove it")
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return self
  }
}
