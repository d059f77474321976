// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// Removes pods from nodes that are no longer trusted, without relying on their kubelets.
package struct RevokedNodes: Sendable {
  private let clients: ClusterClients
  private let names: [String]
  private let events: EventSink

  private static let taint: String = "kubewright/revoked"

  package init(_ names: [String], _ clients: ClusterClients, events: @escaping EventSink) {
    self.names = names
    self.clients = clients
    self.events = events
  }

  /// Taints the nodes, revokes their permissions, and deletes their pods.
  ///
  /// The Node objects stay as long as the certificates work. A kubelet could register a deleted
  /// node again, but the plugin NodeRestriction keeps it from changing taints or deleting its node.
  package func isolate() async throws {
    let taints: [JSONValue] = ["NoSchedule", "NoExecute"].map {
      ["key": .string(Self.taint), "effect": .string($0)]
    }
    let spec: JSONValue = ["taints": .array(taints)]
    try await clients.withAnyAPI { api in
      for name in names {
        if try await api.node(name) == nil {
          let node: JSONValue = [
            "apiVersion": "v1", "kind": "Node", "metadata": ["name": .string(name)], "spec": spec,
          ]
          try await api.create(node, in: "/api/v1/nodes")
        } else {
          _ = try await api.merge(["spec": spec], into: "/api/v1/nodes/\(name)")
        }
        try await api.revokeRights(of: name)
      }
      // The taint evicts the pods, and Services get some seconds to stop using the pods.
      let poll: Poll = Poll(until: "the pods are evicted", timeout: .seconds(10), events)
      while let pod = try await pods(api).first(where: \.moves), try await poll.again(pod.title) {}
      try await deletePods(api)
      // Kubernetes then detaches volumes, even if the kubelet reports that they are in use.
      let release: JSONValue = ["key": "node.kubernetes.io/out-of-service", "effect": "NoExecute"]
      for name in names {
        _ = try await api.merge(
          ["spec": ["taints": .array(taints + [release])]],
          into: "/api/v1/nodes/\(name)"
        )
      }
    }
  }

  /// Returns the Deployments and StatefulSets, as `NAMESPACE/NAME`, that tolerate every taint.
  package func workloadsThatMayReturn() async throws -> [String] {
    guard !names.isEmpty else { return [] }
    return try await clients.withAnyAPI { api -> [String] in
      var found: [String?] = []
      for kind in [Workload.Kind.deployment, .statefulSet] {
        found += try await api.skim(kind.path()) { object -> String? in
          let tolerations: [JSONValue] = WorkloadView(object).template.tolerations
          let toleratesAll: Bool = tolerations.contains { $0["key"] == nil && $0["effect"] == nil }
          return toleratesAll ? Workload(WorkloadView(object), kind).name : nil
        }
      }
      return found.compactMap(\.self)
    }
  }

  /// Deletes the nodes and their pods, which makes the tokens of the pods invalid.
  package func delete() async throws {
    try await clients.withAnyAPI { api in
      let deletions: [Deletion] = try await names.concurrentMap {
        try await Deletion(ofNode: $0, api)
      }
      try await deletePods(api)
      for (name, deletion) in zip(names, deletions) where try await deletion.finishOrWarn(events) {
        await events(.stepDone(host: name, step: "its node is deleted"))
      }
    }
  }

  private func pods(_ api: KubernetesAPI) async throws -> [NodePod] {
    try await names.concurrentMap { try await DrainAPI(api).pods(on: $0) }.flatMap(\.self)
  }

  /// Force-deletes the pods of the revoked nodes.
  ///
  /// A finalizer may keep a Pod object, but Kubernetes still rejects its tokens a minute later.
  private func deletePods(_ api: KubernetesAPI) async throws {
    _ = try await pods(api).concurrentMap(limit: KubernetesAPI.requestLimit) { pod -> Bool in
      try await DrainAPI(api).deleteAtOnce(pod)
      return true
    }
  }
}
