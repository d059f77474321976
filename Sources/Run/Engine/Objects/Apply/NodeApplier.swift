// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Objects
import Planner
import Values

/// Applies the Node changes that `NodePlanner` computes from the live Node objects.
struct NodeApplier: Sendable {
  let planner: NodePlanner

  /// Patches the nodes, and deletes the `listed` Nodes of previous workers.
  func apply(_ listed: [ObjectChange], _ api: KubernetesAPI, events: @escaping EventSink)
    async throws
  {
    let nodes = try await patch(api, events: events)
    for name in planner.previous
    where nodes[name] != nil && listed.contains(where: { $0.name == "node/\(name)" }) {
      try await api.revokeRights(of: name)
      try await Deletion(ofNode: name, api).finish(events)
      await events(.stepDone(host: name, step: "its node is deleted"))
    }
  }

  /// Patches the workers' Nodes; returns all Nodes as they were before.
  func patch(_ api: KubernetesAPI, events: @escaping EventSink) async throws -> [String: JSONValue]
  {
    let nodes = try await api.nodes(for: planner)
    _ = try await planner.hosts.concurrentMap(limit: KubernetesAPI.requestLimit) { host in
      guard try await patch(host, nodes[host.name], api) else { return }
      await events(.stepDone(host: "api", step: host.patch.name))
    }
    return nodes
  }

  /// Returns whether the node had to change.
  private func patch(_ host: NodePlanner.Host, _ node: JSONValue?, _ api: KubernetesAPI)
    async throws -> Bool
  {
    var seen = node
    for _ in 0..<Self.attempts {
      if seen == nil { seen = try await api.get(host.patch.path) }
      guard let node = seen else {
        throw Failure(
          .step,
          "\(host.patch.name) has not registered",
          remedy: "read the kubelet's log on \(host.name): journalctl -u kubelet"
        )
      }
      guard let difference = planner.difference(host, node) else { return false }
      if try await api.merge(difference.patch, into: host.patch.path) { return true }
      // The kubelet or a controller changed the node in between, so read it again.
      seen = nil
    }
    throw Failure(
      .step,
      "cannot patch \(host.patch.name): something else changed it during all \(Self.attempts) attempts",
      remedy: "run the same command again"
    )
  }

  private static let attempts = 10
}
