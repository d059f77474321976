// SPDX-License-Identifier: Apache-2.0

import Manifests
import Values

/// Watches a set of nodes: it lists all nodes once, and then gets only their changes.
///
/// Source: kubernetes.io, "Kubernetes API Concepts", efficient detection of changes.
package struct NodeWatch: Sendable {
  private let names: Set<String>
  /// The resourceVersion of `nodes`; nil if they must be listed again.
  private var version: String?
  /// The nodes that have registered, by name.
  package private(set) var nodes: [String: NodeStatus] = [:]

  /// How long one request waits for changes.
  private static let seconds = 2

  package init(_ names: [String]) { self.names = Set(names) }

  /// Updates `nodes`, and returns when one of them changes or after two seconds.
  ///
  /// Each call may use another API server.
  /// - Throws: `Failure` if the server does not answer or refuses the list.
  package mutating func update(from api: KubernetesAPI) async throws {
    if let version, try await follow(version, api) { return }
    version = nil
    let list = try await ListReader(
      api: api,
      path: "/api/v1/nodes",
      skipped: KubernetesAPI.managedFields
    )
    .all { NodeStatus(NodeView($0)) }
    nodes = [:]
    for node in list.items where names.contains(node.name) { nodes[node.name] = node }
    version = list.version
  }

  /// Reads the changes since `start`; returns false if the server no longer has them.
  private mutating func follow(_ start: String, _ api: KubernetesAPI) async throws -> Bool {
    var watch = self
    var isValid = true
    var hasChanged = false
    let status = try await api.client.lines(
      "GET",
      "/api/v1/nodes?watch=1&timeoutSeconds=\(Self.seconds)&resourceVersion=\(start.percentEncoded)",
      body: nil,
      deadline: .seconds(15),
      until: { hasChanged || !isValid },
      { line in
        guard let event = JSONValue.parse(Array(line)), let object = event["object"],
          let type = event["type"]?.string, ["ADDED", "MODIFIED", "DELETED"].contains(type)
        else {
          isValid = false
          return
        }
        watch.version = NodeView(object).resourceVersion
        let node = NodeStatus(NodeView(object))
        guard watch.names.contains(node.name) else { return }
        watch.nodes[node.name] = type == "DELETED" ? nil : node
        hasChanged = true
      }
    )
    self = watch
    return status == 200 && isValid
  }
}
