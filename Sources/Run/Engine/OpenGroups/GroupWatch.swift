// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
package import Spec
import Values

/// Waits until the open groups of a cluster have work for the service.
package struct GroupWatch: Sendable {
  private let cluster: ClusterSpec
  private let clients: ClusterClients

  package init(of cluster: ClusterSpec, _ clients: ClusterClients) {
    self.cluster = cluster
    self.clients = clients
  }

  /// Returns true as soon as there is work, and false after `limit`.
  /// - Throws: only cancellation.
  package func wait(for limit: Duration) async throws -> Bool {
    try await withThrowingTaskGroup(of: Bool.self) { tasks in
      defer { tasks.cancelAll() }
      for group in cluster.openGroups {
        let path: String =
          "/api/v1/namespaces/\(JoinAccess.namespace(of: group.name))/configmaps"
          + "?fieldSelector=metadata.name%21%3Dkube-root-ca.crt"
        tasks.addTask {
          try await until { api in try await api.watch(path) { isArrival($0, in: group) } }
        }
      }
      if !cluster.members.isEmpty { tasks.addTask { try await until(seesDeparture) } }
      tasks.addTask {
        try await Time.sleep(for: limit)
        return false
      }
      return try await tasks.next() ?? false
    }
  }

  /// Whether a ConfigMap needs an answer now.
  ///
  /// Each member repeats its announcement every ten minutes, so in a large group those would keep
  /// the service busy, and so would a move that has to wait. They wait for its next regular run.
  private func isArrival(_ object: JSONValue, in group: OpenGroup) -> Bool {
    guard !AnnouncementLimits.isOversized(object) else { return false }
    guard let machine = try? JoinAnnouncement(object["data"], in: group) else { return true }
    return !cluster.members.contains(where: machine.isMachine)
  }

  /// Watches only the changes of nodes, because a member that has left may keep its Node for days.
  private func seesDeparture(_ api: KubernetesAPI) async throws -> Bool {
    guard let version = try await api.version(ofList: "/api/v1/nodes") else { return false }
    return try await api.watch("/api/v1/nodes?resourceVersion=\(version.percentEncoded)") {
      MemberNode.hasGivenNotice(NodeView($0))
    }
  }

  private func until(_ watch: (KubernetesAPI) async throws -> Bool) async throws -> Bool {
    while (try? await clients.withAnyAPI(watch)) != true {
      try await Time.sleep(for: .seconds(2))
    }
    return true
  }
}
