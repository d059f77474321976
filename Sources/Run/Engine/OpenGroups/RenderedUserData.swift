// SPDX-License-Identifier: Apache-2.0

import Components
package import PKI
package import Spec
import Values

/// The parts of a group's user data without which a machine cannot join; none of them is secret.
package struct RenderedUserData: Sendable, Equatable, Codable {
  private let token: Digest
  private let servers: [String]
  private let user: String
  private let serviceKey: String?

  /// Returns nil if `pki` lacks the administrator's key.
  package init?(_ group: OpenGroup, of cluster: ClusterSpec, pki: PKIBundle) {
    guard let access = JoinAccess(group, of: cluster, pki: pki) else { return nil }
    token = Digest(of: access.token.revealText())
    servers = JoinScript.servers(of: cluster)
    user = group.user
    serviceKey = cluster.maintenance.generatesKey ? pki.serviceKey?.publicKey : nil
  }

  /// Returns why this user data no longer works in a cluster that would render `current`.
  package func fault(beside current: Self) -> String? {
    if token != current.token { return "the cluster has another token" }
    if !servers.contains(where: current.servers.contains) { return "the API has other addresses" }
    if user != current.user { return "the group has another ssh.user" }
    guard let key = current.serviceKey, key != serviceKey else { return nil }
    return "it lacks the SSH key of maintenance.service"
  }
}
