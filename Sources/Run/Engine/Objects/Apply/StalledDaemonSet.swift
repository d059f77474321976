// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Values

/// Finishes the restart of a DaemonSet while a node is down.
///
/// The DaemonSet controller counts that node's pod as unavailable, and so replaces no other pod.
struct StalledDaemonSet {
  private var most: Int = 0
  private var last: [NodePod] = []

  /// Evicts one old pod if the others are ready and stable; returns whether all are new and ready.
  ///
  /// `pods` are the pods on working nodes.
  mutating func advance(_ pods: [(pod: NodePod, isNew: Bool)], _ api: KubernetesAPI) async throws
    -> Bool
  {
    let all: [NodePod] = pods.map(\.pod)
    defer { last = all }
    most = max(most, Set(all.map(\.node)).count)
    guard all == last, all.count >= most, all.allSatisfy({ $0.isReady && !$0.isLeaving }) else {
      return false
    }
    guard let old = pods.first(where: { !$0.isNew })?.pod else { return true }
    _ = try await api.evict(old)
    return false
  }
}
