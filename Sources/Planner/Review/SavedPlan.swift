// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
package import Values

/// A plan as people have reviewed it, to compare with the plan of a later run.
///
/// It has no secrets.
package struct SavedPlan: Sendable, Equatable, Codable {
  package static let format = 1

  package private(set) var format = Self.format
  package let cluster: String
  /// The digest of the spec's text.
  package let spec: Digest
  /// What happens to each thing, by its name.
  package private(set) var items: [String: Item]

  package struct Item: Sendable, Equatable, Codable {
    package var action: String
    /// nil for what each run makes anew, such as a key.
    package var summary: String?
    package var diff: Digest?
  }

  package init(_ plan: ClusterPlan, spec: Digest) {
    (cluster, self.spec, items) = (plan.cluster, spec, [:])
    add(plan.stages.flatMap(\.hosts), plan.stages.flatMap(\.objects), at: plan.version)
    for upgrade in plan.later {
      add(upgrade.hosts, upgrade.objects, at: upgrade.kubernetes.description)
      for host in upgrade.drained { items["\(upgrade.kubernetes) \(host)"] = Item(action: "drain") }
    }
    for step in plan.steps {
      guard case .drain = step.action else { continue }
      for host in step.hosts { items["\(plan.version) \(host)"] = Item(action: "drain") }
    }
    for host in plan.leaving { items["host \(host.host)"] = Item(action: "remove") }
    // The rest of the line may count days.
    for line in plan.credentials {
      items["credential \(line.prefix { $0 != ":" })"] = Item(action: "issue")
    }
  }

  private mutating func add(_ hosts: [HostPlan], _ objects: [ObjectChange], at release: String) {
    for host in hosts {
      for change in host.changes {
        // Whether a service starts or restarts, and why, depends on how far a run has come.
        let isStart = [.start, .restart, .reload].contains(change.action)
        items["\(release) \(host.host) \(change.id)"] =
          isStart
          ? Item(action: "start")
          : Item(
            action: change.action.rawValue,
            summary: change.summary,
            diff: change.contents.map { Digest(of: $0.new) }
          )
      }
    }
    for object in objects {
      for part in object.parts ?? [] {
        switch part {
        case .uncordon: items["\(release) \(object.host ?? object.name)"] = Item(action: "drain")
        case .other(let part): items["\(release) \(object.name): \(part)"] = Item(action: "change")
        }
      }
      guard object.parts == nil else { continue }
      items["\(release) \(object.name)"] = Item(
        action: object.action.rawValue,
        summary: object.summary,
        diff: object.diff.map { Digest(of: $0) }
      )
    }
  }

  /// Returns this plan without the contents that differ in `other`, a plan made at the same time.
  package func withoutChance(_ other: Self) -> Self {
    var plan = self
    for (name, item) in items where other.items[name] != item {
      plan.items[name] = Item(action: item.action)
    }
    return plan
  }

  /// Returns a line for each difference of `current` from this plan.
  ///
  /// With the same spec, what is missing from `current` is done, for example by an interrupted run.
  package func differences(to current: Self) -> [String] {
    guard cluster == current.cluster else {
      return ["the plan is for the cluster \(cluster), not for \(current.cluster)"]
    }
    func line(_ item: Item) -> String { item.action + (item.summary.map { ": \($0)" } ?? "") }
    let names = Set(items.keys).union(current.items.keys).sorted()
    return names.compactMap { name -> String? in
      switch (items[name], current.items[name]) {
      case (nil, let now?): "new: \(name)  \(line(now))"
      case (let saved?, nil): spec == current.spec ? nil : "gone: \(name)  \(line(saved))"
      case (let saved?, let now?) where saved.summary == nil && saved.action == now.action: nil
      case (let saved?, let now?) where line(saved) != line(now):
        "changed: \(name)  \(line(saved))  =>  \(line(now))"
      case (let saved?, let now?) where saved.diff != now.diff: "changed: \(name)  other contents"
      default: nil
      }
    }.map { TerminalText.escape($0) }
  }
}
