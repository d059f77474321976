// SPDX-License-Identifier: Apache-2.0

import Components
import Spec

extension RolloutChecksSpec {
  /// Returns the wait steps that run before `hosts` are disrupted.
  ///
  /// They come before a batch and not after it, so that no interruption skips them.
  @StepList func steps(before hosts: [String]) -> [Step] {
    if !workloads.isEmpty { on(hosts, .awaitWorkloads(workloads)) }
    if let command { on(hosts, .awaitCommand(command)) }
  }
}

extension ObservedState {
  /// The hosts whose nodes an unfinished run has left cordoned.
  var leftDrained: [String] {
    let cordoned = Set((nodes ?? running?.nodes ?? []).filter(\.isCordonedByRun).map(\.name))
    return cluster.hosts.map(\.name).filter { cordoned.contains(nodeName(of: $0)) }
  }

  /// Returns the steps of `upgrade.between` before a batch of `up`.
  ///
  /// They must not delay the repair of the API or a node, or work that an unfinished run has begun.
  func between(before batch: [HostPlan], in stage: Stage) -> [Step] {
    guard cluster.upgrade.between != RolloutChecksSpec(),
      [.etcd, .controlPlane, .workers].contains(stage),
      eks != nil || running?.nodes != nil, !isPartial, !hasExpiredCA
    else { return [] }
    let hosts = batch.hosts { $0.restartsServices || !$0.disruptions.isEmpty }
    let broken = (running?.nodes ?? []).filter { !$0.isReady }.map(\.name)
    let begun = stage == .workers ? changedWorkers : []
    // Leaving nodes are all cordoned before the first drain, so their cordon does not indicate a
    // repair.
    let drained = Set(leftDrained).subtracting(batch.hosts(where: \.removesKubelet))
    let isRepair = !drained.union(broken + begun + rebuiltHosts).isDisjoint(with: hosts)
    return isRepair ? [] : cluster.upgrade.between.steps(before: hosts)
  }

  /// Returns the wait steps that run before removed nodes are drained, and again before they are
  /// stopped.
  ///
  /// After a drain, storage may still rebuild its replicas from these nodes.
  func between(beforeRemovalOf hosts: [String]) -> [Step] {
    let working: [String] = (nodes ?? []).filter(\.isReady).map(\.name)
    guard awaitsWorkloads else { return [] }
    return cluster.upgrade.between.steps(before: hosts.filter(working.contains))
  }
}
