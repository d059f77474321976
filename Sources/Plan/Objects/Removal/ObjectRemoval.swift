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
  /// The merge patch that is applied instead of a deletion, for an object that is kept.
  package var patch: JSONValue?
  /// The live object, if it is a member of the ApplySet.
  var live: APIObject?
  /// The tool that takes over the object.
  var successor: ChartSpec.Manager?
  /// An empty object which, when applied, removes the fields that only Kubewright has set.
  ///
  /// `patch` is used instead if the object would be invalid without those fields.
  package var withdrawal: APIObject?

  /// The kind of a member of the ApplySet; nil for a record.
  package var kind: GroupKind? { live?.groupKind }
}

extension ObjectRemoval {
  /// Returns the ApplySet members that the spec no longer needs, from a list of one kind.
  package static func all(
    in list: [JSONValue],
    of kind: GroupKind,
    _ resource: APIResources.Entry,
    _ scope: ComparisonScope
  ) -> [Self] {
    guard case .now(let others, let charts) = scope.pruning else { return [] }
    // Match by kind and name, not by apiVersion: an object is served in every version of its kind,
    // and in several groups if the kind has moved.
    let wanted = Dictionary(
      grouping: (scope.all + others).filter { $0.kind == kind.kind },
      by: \.name
    )
    return list.compactMap { item -> Self? in
      let live = APIObject(item: item, apiVersion: resource.apiVersion, kind: kind.kind)
      let isWanted = wanted[live.name]?.contains {
        live.namespace == nil || $0.namespace ?? "default" == live.namespace
      }
      guard isWanted != true, !live.name.isEmpty, item["metadata"]?["ownerReferences"] == nil,
        !live.view.isTerminating, isApplied(item, kind)
      else { return nil }
      let chart = charts.first { $0.spec.release == live.release }
      guard chart?.stillNeeds(live) != true else { return nil }
      var removal = Self(live, at: resource.path(name: live.name, namespace: live.namespace))
      removal.change.chart = chart?.spec.release
      return removal
    }
  }

  private static func isApplied(_ object: JSONValue, _ kind: GroupKind) -> Bool {
    FieldOwners(of: object).managers.isEmpty
      ? kind.kind != "Endpoints" : Ownership.isApplied(object)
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
    guard !live.groupKind.holdsOthersData, !live.isKept else {
      keep()
      return
    }
    switch Ownership(recordedIn: live.content) {
    case .object: break
    case .fields: withdraw(from: live)
    case nil:
      // Without recorded ownership, an object that others have written to is kept. Webhooks are
      // deleted anyway, because they could block the API once their server is gone.
      let coauthors: [String] = FieldOwners(of: live.content).coauthors
      guard let other = coauthors.first, live.release.isEmpty, !ApplyOrder.callsServer(live),
        !SharedKeys.revokes(change)
      else { break }
      keep()
      self.change.note =
        "\(TerminalText.escape(other)) has written to it too, and may have created it"
    }
  }

  /// The data that the object's finalizers may delete; a plan cannot be more precise.
  var finalizerLosses: [Loss] {
    let names: [String] = live?.view.finalizers ?? []
    guard patch == nil, !names.isEmpty else { return [] }
    let detail: String =
      "its finalizer \(names.joined(separator: ", ")) may delete what it stands for"
    return [Loss(.finalizer, change.name, detail: TerminalText.escape(detail))]
  }

  private mutating func withdraw(from live: APIObject) {
    keep()
    change.reason = "It existed before the spec named it."
    // An object that was applied as a merge patch keeps all fields, because it is unknown which
    // fields existed before.
    guard !LastApplied.isAnnotated(in: live.content),
      !FieldOwners(of: live.content).managers.isEmpty
    else { return }
    change.summary =
      "kept, because Kubewright did not create it; it loses the fields that only the spec has set"
    var metadata: [String: JSONValue] = ["name": .string(live.name)]
    metadata["namespace"] = live.namespace.map(JSONValue.string)
    let empty: JSONValue = [
      "apiVersion": .string(live.apiVersion), "kind": .string(live.kind),
      "metadata": .object(metadata),
    ]
    withdrawal = APIObject(empty, reason: change.reason)
    if live.isSecret {
      change.losses = [
        Loss(.deletedSecret, change.name, detail: "the keys that only the spec has set")
      ]
    }
  }

  /// Only takes the object out of the ApplySet.
  mutating func keep() {
    let loss = live?.groupKind.holdsOthersData == true ? " with all it contains" : ""
    change.action = .update
    change.losses = []
    withdrawal = nil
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

  /// Records that `tool` takes over a release, so that no later run deletes its remaining objects.
  init(handing chart: ChartSpec, to tool: ChartSpec.Manager) {
    self.init(forgetting: chart.title, by: ChartRecord.patch(handing: chart, to: tool))
    change.summary = "record that \(chart.title) passes to \(tool.title)"
    change.reason = "The objects that this run cannot hand over must stay too."
    change.identity = "handover of \(chart.title)"
    change.parts = []
  }
}

extension Release {
  /// Whether an object of this release stays, although this rendering does not have it.
  ///
  /// A template may omit an object because `lookup` finds that it exists, and a hook may create a
  /// key only once.
  fileprivate func stillNeeds(_ live: APIObject) -> Bool {
    !isDue || !live.hookEvents.isEmpty || !live.words(of: APIObject.generatedKey).isEmpty
  }
}

extension APIObject {
  /// Wraps a list item, which has no `kind` field of its own.
  package init(item: JSONValue, apiVersion: String, kind: String) {
    self.init(item.merging(["apiVersion": .string(apiVersion), "kind": .string(kind)]), reason: "")
  }
}
