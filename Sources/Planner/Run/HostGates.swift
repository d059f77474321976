// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import Values

/// Puts the steps around batches by which the next host follows only if this one is no worse.
///
/// A host gets its baseline before its first restart. Between two stages its services may not fit
/// together, so a server is compared only when it has all its changes.
struct HostGates {
  private struct Turn: Hashable {
    let stage: Stage
    let hosts: [String]
  }

  private var earlier: [Turn: [Step]] = [:]
  private var notes: [Turn: [Step]] = [:]
  private var waits: [Turn: [Step]] = [:]
  /// For the hosts that no batch has compared; charts and nodes' objects may repair them first.
  private(set) var last: [Step] = []

  /// No gates: nothing may hold up a restore, a recovery or a renewal.
  init() {}

  init(_ survey: Survey, _ stages: [PlannedStage]) {
    let turns: [(turn: Turn, batch: [HostPlan])] = stages.filter {
      $0.stage.role != nil || $0.stage == .addons
    }
    .flatMap { planned in
      // These come out of turn, to heal etcd.
      planned.batches.filter { planned.stage != .etcd || survey.etcd?.precedesHealing($0) != true }
        .map { (Turn(stage: planned.stage, hosts: $0.map(\.host)), $0) }
    }
    var lastTurn: [String: Turn] = [:]
    for (turn, _) in turns {
      for host in turn.hosts { lastTurn[host] = turn }
    }
    let leaving: Set<String> = Set(turns.flatMap(\.batch).hosts(where: \.removesKubelet))
    // A node that registers is not Ready until a later stage gives it a pod subnet.
    let unregistered: Set<String> = Set(
      (survey.objects[.nodes] ?? []).compactMap(\.unregisteredHost)
    )
    let isUpgrade: Bool =
      survey.release.map { $0.minor != survey.cluster.kubernetes.version.minor } == true
      || turns.flatMap(\.batch).contains { $0.disruptions.contains(.kubeletRelease) }
    var open: [String] = survey.uncomparedHosts
    var unchanged: [String] = open.filter { lastTurn[$0] == nil }
    for (turn, batch) in turns {
      let restarting: [String] = batch.hosts { $0.restartsServices && !leaving.contains($0.host) }
      let new: [String] = restarting.filter { !open.contains($0) }
      let disrupts: Bool = batch.contains { $0.restartsServices && !open.contains($0.host) }
      if disrupts, !survey.repairs(turn.hosts) {
        earlier[turn] = Self.compare(unchanged, in: survey)
        open.removeAll(where: unchanged.contains)
        unchanged = []
      }
      notes[turn] = on(new, .noteBaseline(isUpgrade ? .upgrade : .spec))
      open += new
      let due: [String] = turn.hosts.filter {
        open.contains($0) && !unregistered.contains($0)
          && (turn.stage >= .workers || lastTurn[$0] == turn)
      }
      waits[turn] = on(due, .wait(.noWorse))
      open.removeAll(where: due.contains)
    }
    last = Self.compare(open, in: survey)
  }

  /// Compares hosts with their baselines, and ends the drains that earlier runs have left there.
  static func compare(_ hosts: [String], in survey: Survey) -> [Step] {
    on(hosts, .wait(.noWorse)) + on(survey.leftDrained.filter(hosts.contains), .uncordon)
  }

  /// Returns the steps before a batch is drained, before it changes, and before it is uncordoned.
  func steps(for batch: [HostPlan], in stage: Stage) -> (
    earlier: [Step], note: [Step], wait: [Step]
  ) {
    let turn: Turn = Turn(stage: stage, hosts: batch.map(\.host))
    return (earlier[turn] ?? [], notes[turn] ?? [], waits[turn] ?? [])
  }
}

extension Survey {
  /// The hosts that an earlier run has changed, and has not found to be as well as before.
  var uncomparedHosts: [String] {
    cluster.hosts.map(\.name).filter { baselines[$0] != nil && skipped[$0] == nil }
  }

  /// Whether an earlier run has stopped at this host, whose further changes may be the repair.
  func isHeld(_ host: String) -> Bool {
    baselines[host].map { $0.harms != nil || leftDrained.contains(host) } == true
  }

  /// Whether a change of these hosts may be what brings a service or the API back.
  fileprivate func repairs(_ hosts: [String]) -> Bool {
    guard let nodes = running?.nodes else { return eks == nil }
    let broken: [String] = nodes.filter { !$0.isReady }.map(\.name) + (etcd?.unhealthy ?? [])
    return hosts.contains(where: broken.contains)
  }

  var gateWarnings: [String] {
    cluster.hosts.map(\.name).compactMap { host -> String? in
      guard let baseline = baselines[host] else { return nil }
      guard skipped[host] == nil else {
        return
          "\(host) has failed since a run began to change it; that change may harm the next host too"
      }
      return baseline.harms.map {
        "the last run has stopped at \(host), and no other host follows until this is over: "
          + TerminalText.escape($0.joined(separator: "; "))
      }
    }
  }
}
