// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Spec
import Values

/// Removes hosts from a cluster whose control plane runs on hosts of the spec.
///
/// Their members leave etcd before the hosts are reset. Their nodes are deleted afterwards.
struct OwnNodeRemoval: NodeRemoval {
  private let cluster: ClusterSpec
  private let leaving: [String]
  private let isFormed: Bool
  private let clients: Result<ClusterClients, Failure>
  private let drain: NodeDrain?

  init(
    _ cluster: ClusterSpec,
    leaving: [String],
    record: EtcdRecord,
    clients: Result<ClusterClients, Failure>,
    drain: NodeDrain?
  ) {
    self.drain = drain
    self.cluster = cluster
    self.leaving = leaving
    isFormed = record.isFormed
    self.clients = clients
  }

  private func staying(_ role: Role) -> [String] {
    cluster.hosts(with: role).map(\.name).filter { !leaving.contains($0) }
  }

  /// The hosts whose members leave etcd; none if no other host has a member.
  var members: [HostSpec] {
    guard isFormed, !staying(.etcd).isEmpty else { return [] }
    return cluster.hosts(with: .etcd).filter { leaving.contains($0.name) }
  }

  /// The hosts whose nodes are deleted; none if no other host has the API.
  var nodes: [String] {
    guard isFormed, !staying(.controlPlane).isEmpty, !staying(.etcd).isEmpty else { return [] }
    return cluster.hosts(with: .worker).map(\.name).filter(leaving.contains)
  }

  var loss: String? {
    guard staying(.etcd).isEmpty else { return nil }
    return "warning: no other host has etcd: the cluster loses everything in its API"
      + (leaving.count < cluster.hosts.count ? ", and stops on the other hosts too" : "")
  }

  func consequences(of host: String) -> [String] {
    (members.contains { $0.name == host } ? ["its etcd member; the other members continue"] : [])
      + (nodes.contains(host) ? ["its node in the cluster, after its pods have moved"] : [])
  }

  func prepare(_ host: String) async throws -> String? {
    if nodes.contains(host) { try await drain?.empty(host, leaving: Set(leaving)) }
    guard let host = members.first(where: { $0.name == host }) else { return nil }
    do {
      return try await clients.get().withAnyEtcd(of: staying(.etcd)) { etcd in
        let url = Etcd.peerURL(of: host)
        let member = try await etcd.members().first { $0.peerURLs.contains(url) }
        guard let member else { return nil }
        try await etcd.remove(member.id)
        return "its member has left etcd"
      }
    } catch let failure as Failure {
      throw Failure(
        failure.kind,
        host: host.name,
        "its member cannot leave etcd: \(failure.what)",
        why: failure.why,
        remedy:
          "start etcd on the other hosts first; or reset all hosts, which deletes the cluster's data"
      )
    }
  }

  func finish(_ host: String) async -> String? {
    guard nodes.contains(host) else { return nil }
    do {
      return try await clients.get().withAnyAPI { api in
        let path = "/api/v1/nodes/\(host)"
        guard try await api.get(path) != nil else { return "has no node in the cluster" }
        try await api.delete(path)
        return "its node is deleted"
      }
    } catch {
      return stays(host, error)
    }
  }
}
