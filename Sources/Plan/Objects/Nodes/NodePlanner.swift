// SPDX-License-Identifier: Apache-2.0

package import Components
import Facts
import Manifests
package import Planner
import Resources
package import Spec
package import Values

/// Compares labels, taints and pod subnets of nodes with the spec.
///
/// Nodes of hosts that have lost the role `worker` are deleted.
package struct NodePlanner: Sendable {
  package let cluster: ClusterSpec
  private let podSubnets: [String: PerFamily<CIDR>]
  /// The labels and taints that earlier runs set, by node name.
  private let managed: [String: ManagedNodeLabels]
  /// The names of hosts that differ from their node's name, by node name.
  private let hostNames: [String: String]
  /// The facts by host name.
  private let facts: [String: HostFacts]
  /// The nodes that stay cordoned.
  package var held: Set<String> = []

  init(
    cluster: ClusterSpec,
    podSubnets: [String: PerFamily<CIDR>],
    managed: [String: ManagedNodeLabels],
    nodeNames: [String: String],
    facts: [String: HostFacts] = [:]
  ) {
    self.facts = facts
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

  package var isEmpty: Bool { cluster.hosts.isEmpty }

  /// The hosts of the spec that are not workers.
  package var previous: [String] {
    cluster.hosts.filter { !$0.roles.contains(.worker) }.map(\.name)
  }

  package typealias Host = (name: String, taints: [Taint], patch: ClusterObject)

  package var hosts: [Host] {
    zip(
      cluster.hosts(with: .worker),
      ClusterObjects.nodePatches(cluster, podSubnets: podSubnets)
    ).map { ($0.name, $0.taints, $1) }
  }

  /// `nodes` is nil if the cluster was not queried; the `retiring` hosts lose their kubelet.
  package func changes(of nodes: [String: JSONValue]?, retiring: [String] = [])
    -> [ObjectChange]
  {
    hosts.compactMap { host -> ObjectChange? in
      let node: JSONValue? = nodes?[host.name].flatMap { isReplaced($0, by: host) ? nil : $0 }
      guard let difference = difference(host, node) else { return nil }
      var change = ObjectChange(
        action: .update,
        name: host.patch.name,
        summary: difference.summary,
        reason: host.patch.reason
      )
      change.parts = difference.parts
      change.host = hostNames[host.name] ?? host.name
      if nodes != nil, node == nil { change.unregisteredHost = change.host }
      return change
    }
      + previous.filter { nodes?[$0] != nil || retiring.contains($0) }.map { name in
        ObjectChange(
          action: .remove,
          name: "node/\(name)",
          summary: "no longer a worker",
          reason: "Without a kubelet, the scheduler would still place pods there for 40 s."
        )
      }
  }

  /// Whether a Node has the provider ID of a previous machine, which was the last to report to it.
  ///
  /// The ID cannot change, so the host needs a new Node. The machine ID protects a working Node from
  /// an edit of `kubernetes.providerID`.
  private func isReplaced(_ node: JSONValue, by host: Host) -> Bool {
    guard let facts = facts[host.name], let id = facts.providerID,
      let old = NodeView(node).providerID,
      let machine = NodeView(node).machineID
    else { return false }
    return old != id && !machine.isEmpty && !facts.machineID.isEmpty && machine != facts.machineID
  }

  package func difference(_ host: Host, _ node: JSONValue?) -> NodeDifference? {
    NodeDifference(
      node: node,
      wanted: host.patch.content,
      what: host.patch.summary,
      taints: host.taints,
      managed: managed[host.name] ?? ManagedNodeLabels(),
      providerID: facts[host.name]?.providerID,
      staysCordoned: held.contains(host.name)
    )
  }
}
