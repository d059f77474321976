// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
package import Values

/// One effect of a plan that matters for the user's confirmation.
package struct Effect: Sendable, Equatable {
  package enum Kind: Sendable {
    /// Writes or restarts one of Kubewright's own resources, on a host or in the API.
    case upkeep
    /// Removes a file, a unit or a setting from a host.
    case cleanup
    /// Creates or changes an object of an add-on, a manifest or a chart; or reverts edits.
    case workload
    /// Deletes an object, runs a Job, resets a host, or moves or stops pods.
    case disruption
    /// Follows from the spec's text and the other effects: a command runs, or data is destroyed.
    case consequence
  }

  /// The part of an effect that a saved plan stores; it has no secrets.
  package struct Item: Sendable, Equatable, Codable {
    package var action: String
    /// nil for content that each run regenerates, such as a key.
    package var summary: String?
    package var diff: Digest?

    var text: String { action + (summary.map { ": \($0)" } ?? "") }
  }

  /// The name prefix of a host removal.
  static let hostPrefix: String = "host "

  let kind: Kind
  /// The name, which is the same in every plan that has this effect.
  let name: String
  var item: Item
  /// The host that the effect changes.
  var host: String?

  fileprivate init(_ kind: Kind, _ action: String, _ name: String, on host: String? = nil) {
    self.kind = kind
    self.name = name
    item = Item(action: action)
    self.host = host
  }

  static func run(_ command: String) -> Self { Self(.consequence, "run", "command `\(command)`") }
}

extension ClusterPlan {
  /// Everything that this plan and its later upgrades do.
  var effects: [Effect] {
    let now = ReleaseEffects(release: version)
    var effects = stages.flatMap(\.hosts).flatMap(now.of)
    for stage in stages { effects += stage.objects.flatMap { now.of($0, in: stage.stage) } }
    effects += announcedSteps.flatMap { now.of($0.action.impact, on: $0.hosts) }
    for upgrade in later {
      let then = ReleaseEffects(release: upgrade.kubernetes.description)
      effects += upgrade.hosts.flatMap(then.of)
      effects += upgrade.objects.flatMap { then.of($0, in: .addons) }
      effects += then.of(.evictsPods, on: upgrade.drained)
      effects += upgrade.staying.flatMap { then.of(.leavesPods($0.value), on: [$0.key]) }
    }
    // The warning includes a time, so a saved plan that approved one rollback cannot approve a
    // later one.
    if let rollback { effects.append(Effect(.workload, "go back", rollback)) }
    effects += newHostKeys.map { Effect(.upkeep, "trust", "host key \($0.value) of \($0.key)") }
    effects += leaving.map { Effect(.disruption, "remove", Effect.hostPrefix + $0.host) }
    // `fewerMembers` is omitted: each member's removal is already an effect, and the member count
    // rises temporarily while one is replaced.
    effects += losses.filter { $0.kind != .fewerMembers }.map {
      Effect(.consequence, $0.verb, "data of \($0.name)")
    }
    // Only the text before the colon is used, because the rest may have a number of days that
    // changes.
    return effects
      + credentials.map { Effect(.upkeep, "issue", "credential \($0.prefix { $0 != ":" })") }
  }
}

/// Names the effects that belong to one release on the upgrade path.
private struct ReleaseEffects {
  let release: String

  func of(_ plan: HostPlan) -> [Effect] {
    plan.changes.map { change in
      let name = "\(release) \(plan.host) \(change.id)"
      // Whether a service starts or restarts, and why, depends on the run's progress.
      if [.start, .restart, .reload].contains(change.action) {
        return Effect(.upkeep, "start", name, on: plan.host)
      }
      let kind: Effect.Kind = change.action == .remove ? .cleanup : .upkeep
      var effect = Effect(kind, change.action.rawValue, name, on: plan.host)
      effect.item.summary = change.summary
      effect.item.diff = change.contents.map { Digest(of: $0.new) }
      return effect
    }
  }

  func of(_ object: ObjectChange, in stage: Stage) -> [Effect] {
    let name = "\(release) \(object.name)"
    if let parts = object.parts {
      return parts.map { part in
        switch part {
        case .uncordon: Effect(.upkeep, "uncordon", "\(release) \(object.host ?? object.name)")
        case .other(let part): Effect(.upkeep, "change", "\(name): \(part)")
        }
      }
    }
    if object.runsOrReplaces { return [Effect(.disruption, "run or replace", name)] }
    let kind: Effect.Kind =
      object.action == .remove ? .disruption : stage == .addons ? .workload : .upkeep
    var effect = Effect(kind, object.action.rawValue, name)
    effect.item.summary = object.summary
    effect.item.diff = object.diff.map { Digest(of: $0) }
    return [effect]
  }

  func of(_ impact: Impact, on hosts: [String]) -> [Effect] {
    func each(_ action: String, _ prefix: String) -> [Effect] {
      hosts.map { Effect(.disruption, action, prefix + $0) }
    }
    return switch impact {
    case .reads, .listed, .leavesPods(.unwanted), .leavesPods(.restore): []
    case .evictsPods: each("drain", "\(release) ")
    case .leavesPods: each("stay without a drain", "\(release) pods of ")
    case .runs(let command): [.run(command)]
    case .rebootsHosts: each("reboot", "system of ")
    case .rebuildsNodes: each("rebuild", "node of ")
    case .wipesHosts: each("remove", Effect.hostPrefix)
    case .restartsWorkloads: [Effect(.disruption, "restart", "all workloads")]
    case .replacesCredentials: [Effect(.upkeep, "replace", "credentials")]
    case .replacesData: [Effect(.consequence, "replace", "data of etcd")]
    }
  }
}
