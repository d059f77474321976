// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Spec
import Values

/// Static pods that may serve the control plane endpoint, such as kube-vip.
///
/// A rotation does not update their kubeconfig files. When they lose API access, they release the
/// address.
package enum EndpointStaticPodCheck {
  /// - Throws: `Failure` (`state`) if the spec has an endpoint, and such pods are not `tolerated`.
  package static func requireNone(
    _ clients: ClusterClients,
    tolerated: Set<String>,
    absentNodes: Set<String> = []
  ) async throws {
    guard let endpoint = clients.cluster.controlPlane.endpoint else { return }
    let found: [String?] = try await clients.withAnyAPI { api in
      try await api.skim("/api/v1/pods") { json -> String? in
        let pod = PodView(json)
        return mayHoldEndpoint(pod) && !absentNodes.contains(pod.node ?? "")
          ? NodePod(pod).title : nil
      }
    }
    let pods: [String] = found.compactMap(\.self).filter { !tolerated.contains($0) }
    guard !pods.isEmpty else { return }
    let options: String = WorkloadRestart.list(pods.map { "--tolerate \($0)" }, by: " ")
    throw Failure(
      .state,
      "these static pods may lose API access: \(WorkloadRestart.list(pods, by: ", "))",
      why:
        """
        nothing renews their kubeconfigs; if they hold \(endpoint), all workers lose API access too
        """,
      remedy: "remove spec.controlPlane.endpoint, run `kubewright up`, and run the same command "
        + "again; then give the pods new kubeconfigs, and put the endpoint back\n  "
        + "if the endpoint does not depend on them, add \(options)"
    )
  }

  static func mayHoldEndpoint(_ pod: PodView) -> Bool {
    pod.isStatic && pod.usesHostNetwork
      && pod.hostPaths.contains { $0.hasPrefix("/etc/kubernetes") }
  }
}
