// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
import Values

/// Chooses the etcd members that an API server uses.
///
/// etcd's client balances requests round-robin across its URLs, so one unresponsive member in the
/// list stalls the API server. For a name with several addresses, however, it uses only the first
/// address that accepts the connection. So /etc/hosts maps one name to all members, with the local
/// member first.
///
/// Source: etcd, client/v3/internal/resolver; Go, net.Dial.
package enum EtcdServers {
  /// Returns the URLs of `--etcd-servers`.
  ///
  /// The local member's address keeps the API server working if another tool rewrites /etc/hosts.
  static func urls(_ context: HostContext) -> [String] {
    guard let name = usedName(on: context.host, in: context.cluster) else { return all(context) }
    return [url(context.host.nodeIP.host), url(name)]
  }

  /// Returns the name by which the host's API server reaches etcd; nil if it uses none.
  ///
  /// A single API server lists all members, because no other API server takes over if its local
  /// member hangs.
  package static func usedName(on host: HostSpec, in cluster: ClusterSpec) -> String? {
    guard host.roles.contains(.controlPlane), host.roles.contains(.etcd),
      cluster.hosts(with: .controlPlane).count > 1
    else { return nil }
    return name(in: cluster)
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
  /// The order is a ring, so each API server falls back to a different member. A control-plane host
  /// without a member gets the lines too: it may be losing the role, and its API server uses them
  /// until it restarts.
  package static func hostLines(_ context: HostContext) -> [String] {
    guard context.isControlPlane, let name = name(in: context.cluster) else { return [] }
    let members = context.cluster.hosts(with: .etcd)
    let own = members.firstIndex { $0.name == context.host.name } ?? 0
    return Array(members[own...] + members[..<own]).map { "\($0.nodeIP) \(name)" }
  }

  /// Returns the name that all members share in /etc/hosts.
  ///
  /// It is nil if load balancers cannot check readiness anonymously, because they would then keep
  /// using an API server whose member hangs.
  private static func name(in cluster: ClusterSpec) -> String? {
    let minor = cluster.kubernetes.version.minor
    return Catalog.standard.has(.anonymousPaths, at: minor) ? cluster.etcdName : nil
  }
}
