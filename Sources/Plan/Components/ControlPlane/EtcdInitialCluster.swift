// SPDX-License-Identifier: Apache-2.0

package import Spec

/// The values of etcd's flags `initial-cluster` and `initial-cluster-state` on one host.
///
/// etcd reads them only while it has no data. They stay the same when other members join or leave,
/// so that no member restarts for that.
/// Source: op-guide/configuration.md of etcd, "Clustering flags".
package struct EtcdInitialCluster: Sendable, Equatable, Codable {
  /// Whether the members start a cluster together, or join an existing one.
  package enum State: String, Sendable, Codable {
    case new
    case existing
  }

  /// `NAME=PEER_URL` of all members at that time, including this one.
  package var members: [String]
  package var state: State
  /// The cluster token, which makes the IDs differ from a previous cluster's; nil to use the
  /// cluster's name.
  package private(set) var token: String?
  /// Whether a restore created the first member's data before etcd started there.
  package private(set) var isRestored: Bool?
  /// Whether this initial member was set up from the start to refuse to run without its data.
  package var isGuarded: Bool?

  package init(members: [String], state: State, token: String? = nil) {
    self.token = token
    self.members = members
    self.state = state
  }

  /// The initial cluster if `members` start together.
  package static func bootstrapping(_ members: [HostSpec], token: String? = nil) -> Self {
    Self(members: members.map { "\($0.name)=\(Etcd.peerURL(of: $0))" }, state: .new, token: token)
  }

  /// The initial cluster of the member on `host` after a restore.
  package static func restored(on host: HostSpec) -> Self {
    var cluster = bootstrapping([host])
    cluster.isRestored = true
    return cluster
  }
}
