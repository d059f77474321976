// SPDX-License-Identifier: Apache-2.0

/// The tag that assigns an instance to a cluster: `kubernetes.io/cluster/NAME`.
package enum ClusterTag {
  private static let prefix = "kubernetes.io/cluster/"
  private static let values = ["owned", "shared"]

  /// Returns the tag's key for a cluster.
  package static func key(of cluster: String) -> String { prefix + cluster }

  /// Returns the clusters that the tags name, sorted.
  package static func clusters(in tags: [String: String]) -> [String] {
    named(in: tags).filter { values.contains(tags[key(of: $0)] ?? "") }
  }

  /// Returns the cluster names regardless of the tags' values: Kubernetes' AWS code reads only the
  /// keys.
  package static func named(in tags: [String: String]) -> [String] {
    tags.keys.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
      .filter { !$0.isEmpty }.sorted()
  }
}
