// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Resources
import Spec
import Values

/// Compares labels, taints and pod subnets of nodes with the spec, and patches what differs.
///
/// Nodes of hosts that have lost the role `worker` are deleted.
struct NodePlanner: Sendable {
  private let cluster: ClusterSpec
  private let podSubnets: [String: PerFamily<CIDR>]
  /// The labels and taints that earlier runs set, by node name.
  private let managed: [String: ManagedNodeLabels]
  /// The names of hosts that differ from their node's name, by node name.
  private let hostNames: [String: String]
  /// The nodes that stay cordoned.
  var held: Set<String> = []

  init(
    cluster: ClusterSpec,
    podSubnets: [String: PerFamily<CIDR>],
    managed: [String: ManagedNodeLabels],
    nodeNames: [String: String]
  ) {
    var cluster = cluster
    for index in cluster.hosts.indices {
      let name = cluster.hosts[index].name
      cluster.hosts[index].name = nodeNames[name] ?? name
    }
    self.cluster = cluster
    self.podSubnets = podSubnets
    hostNames = Dictionary(nodeNames.map { ($0.value, $0.key) }) { first, _ in first }
    self.managed = Dictionary(
      managed.map { (nodeNames[$0.key] ?? $0.key, $0.value) },
      uniquingKeysWith: { first, _ in first }
    )
  }

  var isEmpty: Bool { cluster.hosts.isEmpty }

  /// The hosts of the spec that are no workers.
  private var former: [String] {
    cluster.hosts.filter { !$0.roles.contains(.worker) }.map(\.name)
  }

  /// Returns the changes if the API cannot tell; the hosts `retiring` lose their kubelet.
  func all(retiring: [String]) throws -> [ObjectChange] {
    try changes(of: nil, retiring: retiring)
  }

  func changes(_ api: KubernetesAPI) async throws -> [ObjectChange] {
    isEmpty ? [] : try changes(of: await nodes(api))
  }

  /// Patches the nodes, and deletes those of former workers that are `listed`.
  func apply(_ listed: [ObjectChange], _ api: KubernetesAPI, events: EventSink) async throws {
    let nodes = try await patch(api, events: events)
    for name in former
    where nodes[name] != nil && listed.contains(where: { $0.name == "node/\(name)" }) {
      try await api.revokeRights(of: name)
      try await api.delete("/api/v1/nodes/\(name)")
      await events(.stepDone(host: name, step: "its node is deleted"))
    }
  }

  /// Patches the nodes of workers; returns all nodes as they were.
  func patch(_ api: KubernetesAPI, events: EventSink) async throws -> [String: JSONValue] {
    let nodes = try await nodes(api)
    for host in hosts where try await patch(host, nodes[host.name], api) {
      await events(.stepDone(host: "api", step: host.patch.name))
    }
    return nodes
  }

  private typealias Host = (name: String, taints: [Taint], patch: ClusterObject)

  private var hosts: [Host] {
    zip(
      cluster.hosts(with: .worker),
      ClusterObjects.nodePatches(cluster, podSubnets: podSubnets)
    ).map { ($0.name, $0.taints, $1) }
  }

  /// The registered nodes, by name.
  private func nodes(_ api: KubernetesAPI) async throws -> [String: JSONValue] {
    if !cluster.manages(.allNodes) {
      // The credentials of an EKS node may read only that node.
      var found: [String: JSONValue] = [:]
      for host in hosts { found[host.name] = try await api.get(host.patch.path) }
      return found
    }
    let nodes = try await api.skim("/api/v1/nodes") { $0 }
    return Dictionary(
      nodes.compactMap { node in node["metadata"]?["name"]?.string.map { ($0, node) } },
      uniquingKeysWith: { first, _ in first }
    )
  }

  /// `nodes` is nil if the cluster was not asked.
  private func changes(of nodes: [String: JSONValue]?, retiring: [String] = []) throws
    -> [ObjectChange]
  {
    try hosts.compactMap { host -> ObjectChange? in
      guard let difference = try difference(host, nodes?[host.name]) else { return nil }
      var change = ObjectChange(
        action: .update,
        name: host.patch.name,
        summary: difference.summary,
        reason: host.patch.reason
      )
      change.parts = difference.parts
      change.host = hostNames[host.name] ?? host.name
      if let nodes, nodes[host.name] == nil { change.unregisteredHost = change.host }
      return change
    }
      + former.filter { nodes?[$0] != nil || retiring.contains($0) }.map { name in
        ObjectChange(
          action: .remove,
          name: "node/\(name)",
          summary: "no longer a worker",
          reason: "Without a kubelet, the scheduler would still place pods there for 40 s."
        )
      }
  }

  private func difference(_ host: Host, _ node: JSONValue?) throws -> NodeDifference? {
    NodeDifference(
      node: node,
      wanted: host.patch.content,
      what: host.patch.summary,
      taints: host.taints,
      managed: managed[host.name] ?? ManagedNodeLabels(),
      staysCordoned: held.contains(host.name)
    )
  }

  /// Returns whether the node had to change.
  private func patch(_ host: Host, _ node: JSONValue?, _ api: KubernetesAPI) async throws -> Bool {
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
      guard let difference = try difference(host, node) else { return false }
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
