// SPDX-License-Identifier: Apache-2.0

/// A part of a cluster that Kubewright may leave to EKS or the user.
package enum ClusterPart: Sendable {
  /// Certificate authorities, and the keys of tokens and secrets.
  case keys
  /// etcd and the API servers.
  case servers
  /// DNS, metrics, storage, kube-proxy, and the user's own objects.
  case addons
  /// The addresses of pods, and the routes between them.
  case podNetwork
  /// The list of nodes: the spec has all of them, and the operator may read and delete them.
  case allNodes
}

extension ClusterSpec {
  /// Whether Kubewright manages a part, rather than Amazon EKS or the user.
  package func manages(_ part: ClusterPart) -> Bool {
    controlPlane.eks == nil && (part != .podNetwork || network.podNetwork != nil)
  }
}
