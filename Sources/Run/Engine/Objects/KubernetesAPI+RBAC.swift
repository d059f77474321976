// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Findings
import Values

/// A worker keeps its permissions as long as it has a node, so that its services work during a
/// drain.
extension KubernetesAPI {
  /// Returns the nodes that exist, and that an earlier run has granted the permissions of workers.
  func nodesWithRights() async throws -> [String] {
    let binding: JSONValue? = try await get(WorkerRBAC.bindingPath(WorkerRBAC.bindingNames[0]))
    let users: Set<String> = Set(
      (binding?["subjects"]?.array ?? []).compactMap { $0["name"]?.string }
    )
    guard !users.isEmpty else { return [] }
    return try await nodes().map(\.name).filter { users.contains(WorkerRBAC.user(of: $0)) }
  }

  /// Revokes a node's permissions before its deletion, because its key could register it again.
  func revokeRights(of node: String) async throws {
    for path in WorkerRBAC.bindingNames.map(WorkerRBAC.bindingPath) {
      guard let others = try await subjects(at: path, without: WorkerRBAC.user(of: node)) else {
        continue
      }
      let rest: JSONValue = others.isEmpty ? .null : .array(others)
      _ = try await merge(["subjects": rest], into: path)
    }
  }

  /// Returns a binding's subjects other than `user`; nil if `user` is not a subject.
  func subjects(at path: String, without user: String) async throws -> [JSONValue]? {
    let all: [JSONValue] = try await get(path)?["subjects"]?.array ?? []
    let others: [JSONValue] = all.filter { $0["name"]?.string != user }
    return others.count == all.count ? nil : others
  }
}

extension KubernetesAPI {
  /// - Throws: `Failure` if the API refuses the dry run of a new ClusterRole or of its binding.
  func tryCreatingRoles() async throws {
    let metadata: JSONValue = ["generateName": "kubewright-trial-"]
    let objects: [String: JSONValue] = [
      "clusterroles": ["metadata": metadata],
      "clusterrolebindings": [
        "metadata": metadata, "roleRef": ["kind": "ClusterRole", "name": "view"],
      ],
    ]
    for (kind, object) in objects {
      try await create(object, in: "/apis/rbac.authorization.k8s.io/v1/\(kind)?dryRun=All")
    }
  }

  /// Returns the permissions that SubjectAccessReviews deny; the API server stores no review.
  func missing(of permissions: [Permission]) async throws -> [Permission] {
    try await permissions.concurrentMap(limit: 16) { permission -> Permission? in
      let answer: JSONValue = try await create(
        permission.review,
        in: "/apis/authorization.k8s.io/v1/subjectaccessreviews"
      )
      return answer["status"]?["allowed"] == true ? nil : permission
    }.compactMap(\.self)
  }
}
