// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Findings
import Manifests
import Planner
import Values

/// Reads the persistent volumes that depend on nodes.
struct VolumeReader: Sendable {
  let clients: ClusterClients

  /// Returns them without their pods; it costs two requests if there are none.
  ///
  /// A volume whose move has not finished appears as it was before the move.
  func volumes() async throws -> [NodeVolume] {
    try await volumes { NodeVolume($0, among: []) != nil }
  }

  /// Like `volumes()`, for any volumes that pass the test.
  func volumes(where passes: @escaping @Sendable (VolumeView) -> Bool) async throws -> [NodeVolume]
  {
    try await clients.withAnyAPI { api in
      let objects: [VolumeView] = try await api.skim("/api/v1/persistentvolumes") {
        passes(VolumeView($0)) ? VolumeView($0) : nil
      }.compactMap(\.self)
      // Nothing moves volumes on EKS, where the operator may not see kube-system.
      let released: [VolumeView] =
        clients.eks == nil ? try await VolumeBinder.released(among: objects, api) : []
      guard !objects.isEmpty || !released.isEmpty else { return [] }
      let nodes: [NodeView] = try await api.skim("/api/v1/nodes") {
        NodeView(["metadata": NodeView($0).metadata])
      }
      let names: Set<String> = Set(released.map(\.name))
      let others: [VolumeView] = objects.filter { !names.contains($0.name) }
      return others.map { NodeVolume(any: $0, among: nodes) }
        + released.compactMap { NodeVolume($0, among: nodes, isReleased: true) }
    }
  }

  /// Returns `volumes` in their order, each with its pods.
  func addingPods(to volumes: [NodeVolume]) async throws -> [NodeVolume] {
    let pods: [NodePod] = try await Set(volumes.map(\.namespace)).sorted()
      .concurrentMap(limit: 8) { namespace in
        try await clients.withAnyAPI { api in
          try await api.skim("/api/v1/namespaces/\(namespace.percentEncoded)/pods") {
            NodePod(PodView($0))
          }
          .filter { !$0.isFinished && !$0.claims.isEmpty }
        }
      }.flatMap(\.self)
    return volumes.map { found in
      var volume: NodeVolume = found
      volume.pods = pods.filter { $0.claims.contains(found.claim) }.map {
        NodeVolume.Pod(name: $0.name, node: $0.isRunning ? $0.node : nil)
      }
      return volume
    }
  }

  func volumes(onlyOn nodes: Set<String>) async throws -> [NodeVolume] {
    nodes.isEmpty ? [] : try await volumes().filter { $0.isOnly(on: nodes) }
  }

  /// Returns a loss for each volume that only the `leaving` nodes can serve.
  ///
  /// `ready` are the nodes that work. `canMove` says whether `kubewright volume` has a host to use.
  func losses(without leaving: Set<String>, ready: Set<String>, canMove: Bool) async throws
    -> [Loss]
  {
    try await volumes(onlyOn: leaving).map { volume in
      let rescue: String =
        ready.isDisjoint(with: volume.nodes)
        ? "; to restore it from a backup, run \(volume.command("--from FILE --to HOST"))"
        : "; to keep it, first run \(volume.command("--to HOST"))"
      let place: String? = volume.path.map {
        ", from \($0)" + (canMove && volume.isBound ? rescue : "")
      }
      return Loss(
        .strandedVolume,
        "persistentvolume/\(volume.name)",
        detail: "only \(NameList.of(volume.nodes)) can serve the claim \(volume.claim)"
          + (place ?? "")
      )
    }
  }

  /// Returns the PVCs whose volumes are only on these nodes.
  ///
  /// The result is empty if access is denied, as it may be on EKS.
  func claims(boundTo nodes: Set<String>) async throws -> Set<String> {
    nodes.isEmpty ? [] : try await visibleVolumes().claims(onlyOn: nodes)
  }

  /// Like `volumes`, but returns none if access is denied.
  func visibleVolumes() async throws -> [NodeVolume] {
    do {
      return try await volumes()
    } catch let failure as Failure where failure.kind.isAccessDenied {
      return []
    }
  }
}

extension [NodeVolume] {
  /// Returns the claims of the volumes that only these nodes can serve.
  func claims(onlyOn nodes: Set<String>) -> Set<String> {
    Set(filter { $0.isOnly(on: nodes) }.map(\.claim))
  }
}

extension ClusterClients {
  /// Returns the ready pods that can run only on their cordoned node, and so cannot be rescheduled.
  func podsNeedingCordonedNodes() async throws -> [NodePod] {
    let nodes: [String] = try await withAnyAPI { try await $0.nodes() }.filter(\.isCordonedByOthers)
      .map(\.name)
    let bound: Set<String> = try await VolumeReader(clients: self).claims(boundTo: Set(nodes))
    return try await pods(on: nodes).filter {
      $0.moves && $0.needsNode(bound) && $0.works(at: .now())
    }
  }
}
