// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// Chooses the members of etcd that an API server uses.
///
/// etcd's client sends requests to all its URLs in turn, so one silent member in the list stalls
/// the API server. But it connects only to the first address of a name that accepts the connection.
/// So /etc/hosts gives one name to all members, with the host's own first.
///
/// Source: etcd, client/v3/internal/resolver; Go, net.Dial.
package enum EtcdServers {
  /// Returns the URLs of `--etcd-servers`.
  ///
  /// The own member's address keeps the API server working if another tool rewrites /etc/hosts.
  /// The only API server lists all members, because no other one takes over if its own hangs.
  static func urls(_ context: HostContext) -> [String] {
    let isAlone = context.cluster.hosts(with: .controlPlane).count == 1
    guard context.isEtcd, !isAlone, let name = name(context) else { return all(context) }
    return [url(context.host.nodeIP.host), url(name)]
  }

  /// Returns the URLs of all members, the host's own first.
  static func all(_ context: HostContext) -> [String] {
    let own: [HostSpec] = context.isEtcd ? [context.host] : []
    let others = context.cluster.hosts(with: .etcd).filter { $0.name != context.host.name }
    return (own + others).map { url($0.nodeIP.host) }
  }

  private static func url(_ host: String) -> String { "https://\(host):2379" }

  /// Returns the lines for /etc/hosts.
  ///
  /// The order is a ring, so each API server falls back to a different member. A control plane
  /// without a member has the lines too: it may be losing the role, and use them until it restarts.
  package static func hostLines(_ context: HostContext) -> [String] {
    guard context.isControlPlane, let name = name(context) else { return [] }
    let members = context.cluster.hosts(with: .etcd)
    let own = members.firstIndex { $0.name == context.host.name } ?? 0
    return Array(members[own...] + members[..<own]).map { "\($0.nodeIP) \(name)" }
  }

  /// Returns nil if load balancers cannot see readiness: they would keep an API server whose member
  /// hangs.
  private static func name(_ context: HostContext) -> String? {
    Catalog.standard.has(.anonymousPaths, at: context.minor) ? context.cluster.etcdName : nil
  }
}
