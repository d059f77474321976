// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Spec

/// Decides which workloads may begin their restart, beside those that are restarting.
///
/// The pod network comes first, with its operators before its agents, and then `kube-system`. No
/// other namespace waits for another.
struct RestartQueue {
  /// The waiting workloads, sorted by their tiers.
  private var waiting: [(tier: Int, workload: RestartedWorkload)]
  /// The tier of the workloads that began last.
  private var tier: Int = 0
  private let widthInNamespace: Int

  /// The most rollouts at a time.
  static let width: Int = 64

  /// With checks `between` workloads, each one has its namespace to itself, because a check could
  /// miss a rollout that has only just begun.
  init(_ all: [RestartedWorkload], between: RolloutChecksSpec) {
    let networks: Set<String> = Set(all.filter(\.installsNetwork).map(\.namespace))
    func tier(_ workload: RestartedWorkload) -> Int {
      if workload.installsNetwork { return 1 }
      if workload.usesHostNetwork, networks.contains(workload.namespace) { return 0 }
      return workload.namespace == "kube-system" ? 2 : 3
    }
    waiting = all.map { (tier($0), $0) }.sorted { ($0.0, $0.1.path) < ($1.0, $1.1.path) }
    widthInNamespace = between.workloads.isEmpty && between.command == nil ? 8 : 1
  }

  var isEmpty: Bool { waiting.isEmpty }

  /// Removes and returns the workloads that may begin now.
  ///
  /// One that stops pods before their replacements are ready has its namespace to itself: its
  /// neighbors may be the other members of a quorum.
  mutating func take(besides running: [RestartedWorkload]) -> [RestartedWorkload] {
    if running.isEmpty { tier = waiting.first?.tier ?? tier }
    var busy: [String: [RestartedWorkload]] = Dictionary(grouping: running, by: \.namespace)
    var taken: [RestartedWorkload] = []
    waiting = waiting.filter { [tier, widthInNamespace] own, workload in
      let neighbors: [RestartedWorkload] = busy[workload.namespace] ?? []
      let isGentle: Bool = !workload.losesPods && !neighbors.contains(where: \.losesPods)
      guard own == tier, running.count + taken.count < Self.width,
        neighbors.count < (isGentle ? widthInNamespace : 1)
      else { return true }
      busy[workload.namespace, default: []].append(workload)
      taken.append(workload)
      return false
    }
    return taken
  }
}
