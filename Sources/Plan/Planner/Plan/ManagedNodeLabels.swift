// SPDX-License-Identifier: Apache-2.0

import Components
package import Spec
import Values

/// The labels, taints and annotations that Kubewright set on a node.
///
/// `up` removes any of them that a later spec drops, and leaves all others alone. The record is in
/// the state directory and not on the node, because a kubelet may annotate its own node: it could
/// make `up` remove a taint that keeps pods away.
package struct ManagedNodeLabels: Sendable, Equatable, Codable {
  /// The sorted keys.
  package let labels: [String]
  /// The sorted identities: `key:Effect`.
  package let taints: [String]
  /// The sorted keys; nil if there are none.
  package let annotations: [String]?

  package init(
    labels: some Sequence<String> = [],
    taints: some Sequence<String> = [],
    annotations: [String] = []
  ) {
    self.annotations = annotations.isEmpty ? nil : Set(annotations).sorted()
    self.labels = Set(labels).sorted()
    self.taints = Set(taints).sorted()
  }

  /// The labels and taints of the spec's nodes, by host name.
  package static func wanted(by cluster: ClusterSpec) -> [String: Self] {
    Dictionary(
      cluster.hosts(with: .worker).map { host in
        let labels = ClusterObjects.labels(of: host, in: cluster)
        return (
          host.name,
          Self(
            labels: labels.keys,
            taints: host.taints.map(\.identity),
            annotations: Array(host.annotations.keys)
          )
        )
      },
      uniquingKeysWith: { first, _ in first }
    )
  }

  package func union(_ other: Self) -> Self {
    Self(
      labels: labels + other.labels,
      taints: taints + other.taints,
      annotations: (annotations ?? []) + (other.annotations ?? [])
    )
  }
}

extension Taint {
  /// The key and effect, which identify a taint in the API.
  package var identity: String { "\(key):\(effect.rawValue)" }
}
