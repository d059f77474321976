// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// Finishes the restart of a DaemonSet while a node is down.
///
/// The DaemonSet controller counts that node's pod as unavailable, and so replaces no other pod.
struct StalledDaemonSet {
  /// The nodes that have had a pod, and so get a replacement for it.
  private var nodes: Set<String> = []
  private var last: [NodePod] = []

  /// Evicts one old pod if the others are ready and stable; returns whether all are new and ready.
  ///
  /// `pods` are the pods on working nodes.
  mutating func advance(_ pods: [(pod: NodePod, isNew: Bool)], _ api: KubernetesAPI) async throws
    -> Bool
  {
    let all: [NodePod] = pods.map(\.pod)
    defer { last = all }
    // The controller creates a replacement as soon as the previous pod has ended, so the list may
    // have both. The replacement has no node until it is scheduled.
    nodes.formUnion(all.map(\.node).filter { !$0.isEmpty })
    guard all == last, all.allSatisfy({ $0.isReady && !$0.isLeaving }) else { return false }
    for name in nodes.subtracting(all.map(\.node)) {
      guard try await api.node(name) == nil else { return false }
    }
    guard let old = pods.first(where: { !$0.isNew })?.pod else { return true }
    _ = try await DrainAPI(api).evict(old)
    return false
  }
}
