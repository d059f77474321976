// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Planner
import Releases
import Resources
import Spec
package import Values

/// An object that an earlier run applied, and that the spec no longer has.
package struct ObjectRemoval: Sendable {
  package var path: String
  package var change: ObjectChange
  /// The merge patch that takes the place of a deletion, for an object that stays.
  package var patch: JSONValue?
  /// The object as the cluster has it, if it is a member of the ApplySet.
  var live: APIObject?
  /// The tool for which the object stays.
  var successor: ChartSpec.Manager?
}

extension ObjectRemoval {
  /// Returns the members of the ApplySet in a list of one kind that the spec no longer needs.
  package static func all(
    in list: JSONValue?,
    of kind: GroupKind,
    _ resource: APIResources.Entry,
    _ scope: ComparisonScope
  ) -> [Self] {
    guard case .now(let others, let charts) = scope.pruning else { return [] }
    // An object exists in every version of its kind, and in several groups if the kind has moved.
    let wanted = Dictionary(
      grouping: (scope.all + others).filter { $0.kind == kind.kind },
      by: \.name
    )
    return (list?["items"]?.array ?? []).compactMap { item -> Self? in
      let live = APIObject(item: item, apiVersion: resource.apiVersion, kind: kind.kind)
      let isWanted = wanted[live.name]?.contains {
        live.namespace == nil || $0.namespace ?? "default" == live.namespace
      }
      guard isWanted != true, !live.name.isEmpty, item["metadata"]?["ownerReferences"] == nil,
        item["metadata"]?["deletionTimestamp"] == nil, isManaged(item, kind)
      else { return nil }
      let chart = charts.first { $0.spec.release == live.release }
      guard chart?.stillNeeds(live) != true else { return nil }
      var removal = Self(live, at: resource.path(name: live.name, namespace: live.namespace))
      removal.change.chart = chart?.spec.release
      return removal
    }
  }

  /// Whether an object with our label comes from us.
  ///
  /// People copy objects with their labels, and a controller copies those of services to endpoints.
  private static func isManaged(_ object: JSONValue, _ kind: GroupKind) -> Bool {
    let managers = (object["metadata"]?["managedFields"]?.array ?? []).compactMap {
      $0["manager"]?.string
    }
    // API servers before 1.18 do not say who made an object.
    return managers.isEmpty ? kind.kind != "Endpoints" : managers.contains(ApplySet.manager)
  }

  private init(_ live: APIObject, at path: String) {
    var change = ObjectChange(
      action: .remove,
      name: TerminalText.escape(live.title),
      summary: "no longer in the spec",
      reason: "An earlier run applied it, and the spec no longer has it."
    )
    change.identity = live.identity
    self.init(path: path, change: change, live: live)
    if live.groupKind.holdsOthersData || live.isKept { keep() }
  }

  /// Only takes the object out of the ApplySet.
  mutating func keep() {
    let loss = live?.groupKind.holdsOthersData == true ? " with all it contains" : ""
    change.action = .update
    change.summary =
      "kept, but no longer managed; `kubectl delete \(change.name)` deletes it\(loss)"
    patch = ["metadata": ["labels": .object([ApplySet.memberLabel: .null])]]
  }

  /// Removes the record of a Job or a release.
  init(forgetting title: String, by patch: JSONValue) {
    var change = ObjectChange(
      action: .update,
      name: APIObject.title(kind: "ConfigMap", name: ApplySet.name, namespace: ApplySet.namespace),
      summary: "forget that \(TerminalText.escape(title)) has run",
      reason: "The spec no longer has it."
    )
    change.identity = title
    self.init(path: ApplySet.path, change: change, patch: patch)
  }

  /// Records that a release passes to `tool`, so that no later run deletes the rest of its objects.
  init(handing chart: ChartSpec, to tool: ChartSpec.Manager) {
    self.init(forgetting: chart.title, by: ChartRecord.patch(handing: chart, to: tool))
    change.summary = "record that \(chart.title) passes to \(tool.title)"
    change.reason = "The objects that this run cannot hand over must stay too."
    (change.identity, change.parts) = ("handover of \(chart.title)", [])
  }
}

extension Release {
  /// Whether an object of this release stays, although this rendering does not have it.
  ///
  /// Templates may leave out an object because `lookup` finds it, and hooks may create a key once.
  fileprivate func stillNeeds(_ live: APIObject) -> Bool {
    !isDue || !live.hookEvents.isEmpty || !live.words(of: APIObject.generatedKey).isEmpty
  }
}

extension APIObject {
  /// An item of a list, which does not name its kind.
  package init(item: JSONValue, apiVersion: String, kind: String) {
    self.init(item.merging(["apiVersion": .string(apiVersion), "kind": .string(kind)]), reason: "")
  }
}
