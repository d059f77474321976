// SPDX-License-Identifier: Apache-2.0

import Engine
import PKI
import Planner
import Spec
import Values

/// Reads the keys of a cluster that exists from the state directory.
struct RecordedKeys: Sendable {
  let session: ClusterSession

  private var cluster: ClusterSpec { session.cluster }
  private var state: StateDirectory { session.state }

  func bundle() async throws -> PKIBundle {
    guard cluster.manages(.keys) else {
      throw Failure(
        .invalidInput,
        "Amazon EKS keeps the keys of \(cluster.name)",
        remedy: "give people access with an EKS access entry"
      )
    }
    guard try state.wasApplied || state.etcd().isFormed else {
      throw Failure(
        .state,
        "no credentials for the cluster \(cluster.name)",
        why: "\(state.path) has no record of it",
        remedy: state.waysToGetKeys
      )
    }
    if cluster.hosts(with: .controlPlane).allSatisfy({ $0.nodeIP == .unspecified }) {
      try cluster.requireAddresses()
    }
    return try await session.stateReader.store.loadForLogin(cluster: cluster).bundle
  }

  func signer() async throws -> ClusterSigner {
    let recorded = try await self.bundle()
    // The private key of a user-supplied CA is loaded only by `draft`.
    let isUsers = cluster.pki.userAuthorities != nil && recorded.authorities[.cluster] != nil
    let bundle =
      isUsers ? try await session.stateReader.store.draft(cluster: cluster).bundle : recorded
    return try ClusterSigner(bundle, settings: cluster.pki)
  }
}
