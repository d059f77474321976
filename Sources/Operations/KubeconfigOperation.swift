// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
package import Values

/// Creates the operator's kubeconfig from the state folder, without contacting a host.
package struct KubeconfigOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// - Throws: `Failure` (`state`) if `up` has never run with this state folder.
  package func run() async throws -> Sensitive {
    guard try session.cluster.isEKS || session.state.wasApplied || session.state.etcd().isFormed
    else {
      throw Failure(
        .state,
        "no credentials for the cluster \(session.cluster.name)",
        why: "\(session.state.path) has no record of it",
        remedy: "run `kubewright up` first, or copy this folder from the machine that created the "
          + "cluster"
      )
    }
    return try await session.surveyor.recordedControlPlane().kubeconfig()
  }
}
