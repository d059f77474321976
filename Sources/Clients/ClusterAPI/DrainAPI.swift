// SPDX-License-Identifier: Apache-2.0

import Manifests
package import Values

/// Requests that drain a node.
package struct DrainAPI: Sendable {
  package let api: KubernetesAPI

  package init(_ api: KubernetesAPI) { self.api = api }

  /// Returns the pods of a node.
  package func pods(on node: String) async throws -> [NodePod] {
    try await api.skim("/api/v1/pods?fieldSelector=spec.nodeName%3D\(node)") {
      NodePod(PodView($0))
    }
  }

  /// Returns up to 100 pods that their kubelets should have removed at least 10 s before `now`.
  package func overduePods(at now: Timestamp) async throws -> [NodePod] {
    try await api.pods(limit: 100) { object in
      let pod = NodePod(object)
      return pod.isOverdue(at: now, bySeconds: 10) && !pod.awaitsFinalizer
    }.map(NodePod.init)
  }

  /// Evicts a pod, or returns why the eviction is denied for now, such as a disruption budget.
  ///
  /// A dry run changes nothing.
  /// - Throws: `Failure` if the server cannot be reached, or does not let the user evict pods.
  package func evict(_ pod: NodePod, isDryRun: Bool = false) async throws -> String? {
    let path = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/eviction"
    // Without an API version, the server uses the version that it supports.
    var eviction: [String: JSONValue] = [
      "metadata": ["name": .string(pod.name), "namespace": .string(pod.namespace)]
    ]
    if isDryRun { eviction["deleteOptions"] = ["dryRun": ["All"]] }
    // Here 429 means that the eviction is denied, so do not retry.
    let reply = try await api.client.send("POST", path, body: JSONValue.object(eviction).encoded)
    guard !reply.succeeded, reply.status != 404 else { return nil }
    let answer = JSONValue.parse(reply.body)
    let message = answer?["message"]?.string ?? "HTTP \(reply.status)"
    // Temporary refusals are 429 (a disruption budget), 500 (two budgets match the pod) and 403 (a
    // terminating namespace or a webhook). A missing RBAC permission is also 403, but permanent, so
    // it is recognized by its message.
    guard reply.status != 401, !message.contains("cannot create resource") else {
      throw api.refused("POST", path, reply)
    }
    let refusal = ApplyResult.Rejection(status: reply.status, message: message)
    guard !isDryRun || !refusal.rejectsDryRun else { return nil }
    return TerminalText.escape(answer?["details"]?["causes"]?[0]?["message"]?.string ?? message)
  }

  /// Deletes a pod without waiting for its kubelet; a replacement pod with the same name is not
  /// affected.
  package func deleteAtOnce(_ pod: NodePod) async throws {
    let path: String = "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)"
    let options: JSONValue = ["gracePeriodSeconds": 0, "preconditions": ["uid": .string(pod.uid)]]
    let reply = try await api.send(
      "DELETE",
      path,
      body: options.encoded,
      contentType: "application/json"
    )
    guard reply.succeeded || [404, 409].contains(reply.status) else {
      throw api.refused("DELETE", path, reply)
    }
  }

  /// Returns the volumes that the kubelet of a node has not released yet.
  package func volumesInUse(on node: String) async throws -> [String] {
    try await api.get("/api/v1/nodes/\(node)").map(NodeView.init)?.volumesInUse ?? []
  }

  /// Cordons a node, unless it is already cordoned.
  package func cordon(_ node: NodeStatus) async throws {
    guard node.isSchedulable else { return }
    _ = try await mark(
      node.name,
      ["annotations": .object([DrainAnnotation.key: "true"])],
      unschedulable: true
    )
  }

  /// Uncordons a node.
  package func uncordon(_ node: String) async throws {
    _ = try await mark(
      node,
      ["annotations": .object([DrainAnnotation.key: .null])],
      unschedulable: .null
    )
  }

  private func mark(
    _ node: String,
    _ metadata: JSONValue,
    unschedulable: JSONValue
  ) async throws -> Bool {
    try await api.merge(
      ["metadata": metadata, "spec": ["unschedulable": unschedulable]],
      into: "/api/v1/nodes/\(node)"
    )
  }
}
