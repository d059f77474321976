// SPDX-License-Identifier: Apache-2.0

import Facts
package import Findings
import Manifests
import Spec

/// The workers of a cluster, and the nodes by which volumes name them.
package struct VolumeHosts: Sendable {
  /// The name of each worker's node, by the worker's name.
  package let nodes: [String: String]
  private let hosts: [String: String]

  package init(_ stateReader: StateReader) throws {
    let facts: [String: HostFacts] = try stateReader.state.facts()
    let workers: [String] = stateReader.cluster.hosts(with: .worker).map(\.name)
    nodes = Dictionary(workers.map { ($0, facts[$0]?.nodeName ?? $0) }) { $1 }
    hosts = Dictionary(nodes.map { ($1, $0) }) { max($0, $1) }
  }

  package func host(of node: String) -> String? { hosts[node] }

  /// A worker of the spec keeps its volumes without a Node object, because `up` registers it again.
  package func nodes(of volume: NodeVolume) -> [String] {
    volume.nodes.isEmpty ? volume.namedNodes.filter { hosts[$0] != nil } : volume.nodes
  }

  /// Returns the workers that may have the volume's data.
  ///
  /// Without an affinity, that is any on which one of its pods has ever run.
  package func candidates(for volume: NodeVolume) -> [String] {
    let known: [String] = nodes(of: volume)
    return known.isEmpty && !volume.isPinned ? nodes.keys.sorted() : known.compactMap(host(of:))
  }
}

/// The volumes of all bound claims.
package struct VolumeInventory: Sendable {
  /// Those with a path on a node's disk, with their pods; also those in the middle of a move.
  package let local: [NodeVolume]
  /// The claims whose storage is elsewhere, such as that of a CSI driver.
  package let otherClaims: [String]
  /// All volumes with a path, also those without a claim.
  private let directories: [NodeVolume]

  package init(_ clients: ClusterClients) async throws {
    let reader = VolumeReader(clients: clients)
    let all: [NodeVolume] = try await reader.volumes { $0.isBound || $0.path != nil }
    directories = all.filter { $0.path != nil }
    local = try await reader.addingPods(to: directories.filter(\.isBound))
      .sorted { $0.claim < $1.claim }
    otherClaims = all.filter { $0.path == nil }.map(\.claim).sorted()
  }

  /// Returns the paths that volumes may use on a worker, except for the volumes named `others`.
  package func paths(on host: String, _ places: VolumeHosts, except others: [String] = [])
    -> [String]
  {
    directories.filter { !others.contains($0.name) && places.candidates(for: $0).contains(host) }
      .compactMap(\.path)
  }
}
