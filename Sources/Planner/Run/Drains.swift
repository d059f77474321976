// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
package import Values

/// The nodes that one step drains.
package struct Drain: Sendable, Equatable {
  package enum Reason: Sendable, Equatable {
    /// The kubelet gets this minor.
    case upgrade(Minor)
    /// The kubelet terminates pods when it restarts.
    case restart
    case reboot
    case lostRole
    /// The host is reset, even if the API does not answer.
    case reset

    /// Whether only the kubelet restarts, so that the node need not release its volumes.
    package var stays: Bool { ![.reboot, .lostRole, .reset].contains(self) }
  }

  /// Why a node is not drained.
  ///
  /// The raw value follows "pods stay, because".
  package enum Obstacle: String, Sendable {
    case unwanted = "upgrade.pods is stay"
    case noTaker = "no other node can take them"
    case notReady = "the node is not Ready"
    case noAPI = "the API does not answer"
    case forbidden = "you may not evict them"
  }

  /// By node name.
  package var nodes: [String: Reason]
  /// The nodes that leave in the same run, and so cannot take pods.
  package var leaving: Set<String>

  /// Returns those of the nodes that still need their drain, and can have it.
  ///
  /// A node must work. Its pods stay if no other can take them, because all have taints that theirs
  /// lacks.
  package func due(among all: [RunningCluster.Node]) -> [String] {
    let others = all.filter {
      $0.isReady && $0.isSchedulable && nodes[$0.name] == nil && !leaving.contains($0.name)
    }
    return all.filter { node in
      guard node.isReady, let reason = nodes[node.name] else { return false }
      if case .upgrade(let minor) = reason, node.kubelet?.minor == minor { return false }
      return others.contains { reason == .reset || $0.taints.isSubset(of: node.taints) }
    }.map(\.name)
  }
}

/// Decides which nodes are drained, by what their changes disrupt.
package struct Drains {
  private let survey: Survey
  /// The hosts whose nodes leave the cluster in this run.
  package let leaving: [String]
  /// The nodes as they can be at best when their turn comes, because earlier steps repair and add
  /// some.
  private let expected: [RunningCluster.Node]

  package init(_ survey: Survey) {
    self.survey = survey
    let known = survey.nodes ?? []
    let registered = Set(known.map(\.name))
    let losing = survey.hosts.filter { $0.changes.contains { $0.disruptions.contains(.lostRole) } }
      .map(\.host)
    leaving =
      survey.cluster.hosts.filter { !$0.roles.contains(.worker) }.map(\.name)
      .filter { losing.contains($0) || registered.contains($0) }
      + survey.departures.map(\.host.name) + survey.lostNodes
    let patched = Set((survey.objects[.nodes] ?? []).compactMap(\.host))
    let new = (survey.workers + losing).map(survey.nodeName).filter { !registered.contains($0) }
    expected = (known + new.map { RunningCluster.Node(name: $0) }).map { node in
      var node = node
      node.isReady = true
      node.isSchedulable = node.isSchedulable || node.isCordonedByRun
      // Before a node leaves, the others get the taints of the spec.
      if patched.contains(node.name), !losing.isEmpty { node.taints = [] }
      return node
    }
  }

  /// Returns the drain before `batch` changes to `release`, and its hosts.
  private func drain(_ batch: [HostPlan], at release: KubernetesVersion) -> (Drain, [String]) {
    var drain = Drain(nodes: [:], leaving: Set(leaving))
    for plan in batch where survey.cluster.upgrade.pods == .move {
      let (node, disruptions) = (survey.nodeName(of: plan.host), plan.disruptions)
      if disruptions.contains(.kubeletRelease) { drain.nodes[node] = .upgrade(release.minor) }
      if !disruptions.isDisjoint(with: [.podLimit, .cgroupDriver]) { drain.nodes[node] = .restart }
      if disruptions.contains(.lostRole) { drain.nodes[node] = .lostRole }
    }
    guard !drain.nodes.isEmpty else { return (drain, []) }
    let due = Set(drain.due(among: expected))
    drain.nodes = drain.nodes.filter { due.contains($0.key) }
    return (drain, batch.hosts { due.contains(survey.nodeName(of: $0.host)) })
  }

  /// Returns those of `hosts` that are drained if they change to `release` one after the other.
  package func hosts(among hosts: [HostPlan], at release: KubernetesVersion) -> [String] {
    hosts.flatMap { drain([$0], at: release).1 }
  }

  /// Returns the steps before and after a batch of `stages` changes.
  ///
  /// The steps `between` come before the drain, when no node of an earlier one is cordoned.
  func steps(for batch: [HostPlan], in stages: [PlannedStage], between: [Step]) -> (
    before: [Step], after: [Step]
  ) {
    let release = survey.cluster.kubernetes.version
    let (drain, hosts) = drain(batch, at: release)
    func isFirst(_ test: ([HostPlan]) -> Bool) -> Bool {
      test(batch) && stages.lazy.flatMap(\.batches).first(where: test) == batch
    }
    var before = isFirst { $0.contains(where: \.removesKubelet) } ? successors : []
    guard !hosts.isEmpty else { return (between + before, []) }
    if isFirst({ !self.drain($0, at: release).1.isEmpty }) {
      before += on(leftCordoned.filter { !hosts.contains($0) }, .uncordon)
    }
    before += between
    before += on(survey.names(with: .controlPlane), .wait(.nodesFollow)) + on(hosts, .drain(drain))
    return (before, on(hosts.filter { !leaving.contains($0) }, .uncordon))
  }

  /// Waits until the nodes that stay can take the pods of those that leave, which get no new ones.
  @StepList private var successors: [Step] {
    Step.Action.patchNodes
    // Without a pod network they are not Ready yet.
    if !survey.bringsNetwork { on(survey.workers, .wait(.ready)) }
    if survey.cluster.upgrade.pods == .move { on(leaving, .cordon) }
  }

  /// The workers that an interrupted run may have left cordoned.
  private var leftCordoned: [String] {
    let workers = survey.names(with: .worker)
    guard let nodes = survey.nodes else { return workers }
    let cordoned = Set(nodes.filter(\.isCordonedByRun).map(\.name))
    return workers.filter { cordoned.contains(survey.nodeName(of: $0)) }
  }

  /// What the changes of this and of later upgrades do to pods that do not move.
  var warnings: [String] {
    func hosts(_ disruption: Disruption) -> String {
      survey.disrupted.hosts { $0.disruptions.contains(disruption) }.joined(separator: ", ")
    }
    let isLast = survey.names(with: .worker).isEmpty
    let (regrouped, ending) = (hosts(.cgroupDriver), hosts(.lostRole))
    return [
      hosts(.runtimeMinor).isEmpty
        ? nil : "pods that stay on their node restart when CRI-O gets another minor",
      regrouped.isEmpty
        ? nil
        : "all pods of \(regrouped) restart, because the kubelet gets the cgroup driver that fits "
          + "the host",
      ending.isEmpty || survey.cluster.upgrade.pods == .move && !isLast
        ? nil
        : "the pods of \(ending) end with their nodes, because "
          + (isLast ? "no other node is left" : "upgrade.pods is stay"),
    ].compactMap(\.self)
  }
}

extension Survey {
  /// The changes of this and of later upgrades, for the hosts whose pods they disrupt.
  package var disrupted: [HostPlan] {
    let later = Dictionary(grouping: later.flatMap(\.hosts), by: \.host)
    return hosts.map {
      HostPlan(host: $0.host, changes: $0.changes + (later[$0.host] ?? []).flatMap(\.changes))
    }.filter { !$0.disruptions.isEmpty }
  }
}
