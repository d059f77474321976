// SPDX-License-Identifier: Apache-2.0

import Components
import Values

/// The effects that the user has confirmed.
///
/// Every plan of a run is checked against these effects. An approved effect that is missing from a
/// plan has already been applied, for example by an interrupted run.
package struct ApprovedChanges: Sendable, Equatable {
  /// The confirmed effects, by name.
  private(set) var items: [String: Effect.Item] = [:]
  /// The kinds of effect that the user has approved wholesale, without seeing a list.
  private(set) var blanket: Set<Effect.Kind> = []

  /// The hosts that the plan of an interrupted run has left out; nil if no such run is being
  /// resumed.
  var interruptedWithout: Set<String>?

  package static let nothing = Self()

  /// The approval for a rotation or a restore, whose plans can be made only as it proceeds.
  package static let procedure = Self(blanket: [.upkeep, .cleanup, .workload])

  package mutating func add(_ plan: ClusterPlan) {
    for effect in plan.effects { items[effect.name] = effect.item }
  }

  package mutating func add(command: String) {
    let effect: Effect = .run(command)
    items[effect.name] = effect.item
  }

  /// Returns a line for each effect of `plan` that needs the user's consent.
  ///
  /// `earlier` lists the plans that the run has already applied.
  package func news(in plan: ClusterPlan, after earlier: [ClusterPlan] = []) -> [String] {
    let all: [String: Effect] = Dictionary(plan.effects.map { ($0.name, $0) }) { $1 }
    // If an approved host removal is already done, the interrupted run had reached its follow-up
    // plan, so the effects announced for that plan are approved.
    let hasLeft: Bool =
      interruptedWithout != nil
      && items.keys.contains { $0.hasPrefix(Effect.hostPrefix) && all[$0] == nil }
    let announced = (earlier.last?.next ?? (hasLeft ? .afterDepartures : .done)).announced
    // Changes on hosts that were skipped need consent anyway, because no plan has shown them.
    let unseen = earlier.last.map { Set($0.unseenHosts) } ?? interruptedWithout ?? []
    // The block of removed hosts follows from the approved spec, and a plan cannot always read it.
    let effects = all.values.filter { effect in
      !blanket.contains(effect.kind)
        && !effect.name.hasSuffix(RegistrationBlock.title)
        && (!announced.contains(effect.kind) || effect.host.map(unseen.contains) == true)
    }
    return effects.sorted { $0.name < $1.name }
      .compactMap { difference(of: $0, isExact: earlier.isEmpty) }.map { TerminalText.escape($0) }
  }

  /// The remaining half of each action that can be interrupted halfway.
  private static let secondHalves = ["drain": "uncordon", "run or replace": "create"]

  /// Returns a line that describes how `effect` differs from the approved one; nil if it is
  /// approved.
  ///
  /// Contents are compared only if `isExact`, which holds for the first plan of a run. Later plans
  /// were only predicted when the user confirmed them.
  private func difference(of effect: Effect, isExact: Bool) -> String? {
    let name = effect.name
    let now = effect.item
    guard let agreed = items[name] else { return "new: \(name)  \(now.text)" }
    let changed = "changed: \(name)  \(agreed.text)  =>  \(now.text)"
    if Self.secondHalves[agreed.action] == now.action { return nil }
    // `create` and `update` are equivalent in a predicted plan, and for Kubewright's own objects,
    // which a plan lists as new whenever no API server answers.
    let isForeseen: Bool = !isExact || effect.kind == .upkeep && effect.host == nil
    if isForeseen, Set([agreed.action, now.action]) == ["create", "update"] { return nil }
    guard agreed.action == now.action else { return changed }
    guard isExact, agreed.summary != nil else { return nil }
    if agreed.summary != now.summary { return changed }
    return agreed.diff == now.diff ? nil : "changed: \(name)  other contents"
  }
}

extension ClusterPlan {
  var unseenHosts: [String] { skippedHosts + postponedMembers }
}

extension ClusterPlan.Next {
  /// The kinds of effect that are the purpose of the next plan, and that no earlier plan can list.
  fileprivate var announced: Set<Effect.Kind> {
    switch self {
    case .done, .afterRepair, .charts: []
    case .afterCreation: [.workload]
    case .upgrade: [.upkeep]
    case .afterDepartures: [.upkeep, .cleanup]
    }
  }
}
