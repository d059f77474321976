// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Findings
import Manifests
package import Planner
package import Spec
package import Values

/// Reads and writes the objects of open groups.
package struct OpenGroupClient: Sendable {
  /// A ConfigMap in an open group's namespace, by which a machine announces that it wants to join.
  package struct AnnouncementObject: Sendable {
    package let title: String
    package let content: Result<JoinAnnouncement, Failure>
    fileprivate let path: String
    fileprivate let created: String
    fileprivate let hasFinalizers: Bool
    fileprivate let keepsPlace: Bool
  }

  private let clients: ClusterClients

  package init(_ clients: ClusterClients) {
    self.clients = clients
  }

  /// Returns the announcements, the oldest first.
  package func postings(of groups: [OpenGroup]) async throws -> [AnnouncementObject] {
    var found: [AnnouncementObject] = []
    for group in groups {
      found += try await clients.withAnyAPI { try await Self.postings(of: group, $0) }
    }
    return found.sorted { ($0.created, $0.path) < ($1.created, $1.path) }
  }

  private static func postings(of group: OpenGroup, _ api: KubernetesAPI) async throws
    -> [AnnouncementObject]
  {
    let collection: String = "/api/v1/namespaces/\(JoinAccess.namespace(of: group.name))/configmaps"
    return try await api.list("\(collection)?fieldSelector=metadata.name%21%3Dkube-root-ca.crt") {
      (item: JSONValue) -> AnnouncementObject in
      let object = ObjectView(item)
      let name: String = object.name
      let content: Result<JoinAnnouncement, Failure>
      do throws(Failure) {
        guard !AnnouncementLimits.isOversized(item) else {
          throw Failure(.invalidInput, "the announcement is malformed: it is too large")
        }
        content = .success(try JoinAnnouncement(item["data"], in: group))
      } catch {
        content = .failure(error)
      }
      return AnnouncementObject(
        title: (try? content.get())?.title ?? Excerpt.quoted(name),
        content: content,
        path: "\(collection)/\(name.percentEncoded)",
        created: object.created,
        hasFinalizers: !object.finalizers.isEmpty,
        keepsPlace: AnnouncementLimits.keepsPlace(item, at: .now())
      )
    }
  }

  /// Deletes the announcements, as far as the `AnnouncementLimits` allow now.
  package func delete(_ postings: [AnnouncementObject]) async throws {
    for posting in postings.filter({ !$0.keepsPlace }).prefix(AnnouncementLimits.deletions) {
      try await clients.withAnyAPI { api in
        if posting.hasFinalizers {
          _ = try? await api.merge(["metadata": ["finalizers": .null]], into: posting.path)
        }
        try await api.delete(posting.path)
      }
    }
  }

  package func nodes() async throws -> [String: MemberNode] {
    let pairs: [(String, MemberNode)] = try await clients.withAnyAPI { api in
      try await api.skim("/api/v1/nodes") { json -> (String, MemberNode) in
        let node = NodeView(json)
        let status: NodeStatus = NodeStatus(node)
        let address: IPAddress? = status.internalIP.flatMap { IPAddress($0) }
        var found: MemberNode = MemberNode(node, address: address)
        found.isCordoned = status.isCordonedByOthers
        return (status.name, found)
      }
    }
    return Dictionary(pairs) { $1 }
  }

  /// Returns the `nodes` whose removal would lose a volume.
  package func nodesWithVolumes(among nodes: [String]) async throws -> Set<String> {
    let local: [NodeVolume] = try await VolumeReader(clients: clients).volumes(onlyOn: Set(nodes))
      .filter { !$0.isZonal }
    let found: Set<String> = Set(nodes.filter { node in local.contains { $0.isOnly(on: [node]) } })
    // A volume that only these nodes share blocks the removal of all of them.
    let rest: Set<String> = Set(nodes).subtracting(found)
    return local.contains { $0.isOnly(on: rest) } ? Set(nodes) : found
  }

  /// Returns the `nodes` on which a pod of a StatefulSet may run.
  package func nodesWithStatefulPods(among nodes: [String]) async throws -> Set<String> {
    let pods: [NodePod] = try await clients.pods(on: nodes)
    return Set(pods.filter { $0.controller?.kind == "StatefulSet" && !$0.isFinished }.map(\.node))
  }

  /// Deletes a Node, and removes its user from the workers' RBAC bindings.
  ///
  /// It does not wait for finalizers, because machines may be waiting to join.
  package func deleteNode(_ name: String, _ events: @escaping EventSink) async throws {
    try await clients.withAnyAPI { api in
      try await api.revokeRights(of: name)
      _ = try await Deletion(ofNode: name, api).finishOrWarn(within: .zero, events)
    }
  }
}
