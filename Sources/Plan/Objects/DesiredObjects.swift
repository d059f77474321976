// SPDX-License-Identifier: Apache-2.0

package import Components
package import Manifests
package import PKI
package import Planner
package import Releases
import Resources
package import Spec
package import Values

/// All objects that the API should have, including the charts as rendered for one plan.
package struct DesiredObjects: Sendable {
  /// The objects of the stage `objects`.
  var own: [APIObject] = []
  package let order: ChartOrder
  let pruning: ComparisonScope.Pruning
  /// The charts that the spec hands over to another tool, such as Helm or Flux.
  var handedOver: [ChartSpec] = []
  package let method: ApplyMethod
  /// The minor of the spec.
  package var minor: Minor?
  /// Whether Kubewright's kube-proxy services replace kubeadm's kube-proxy.
  package var replacesProxy = false
  /// Whether objects that have left the spec are kept.
  ///
  /// Releases that change are still pruned, because no later run would find their obsolete objects.
  var keepsOthers = false
  package var sharedKeys = SharedKeys()
  /// The only CAs that extension API servers may trust; nil if others may stay.
  package var authorities: PKIBundle?
  package var skippedObjects = SkippedObjects()

  package var releases: [Release] { order.charts.map(\.release) }
  private var hooks: [Hook] { releases.flatMap { $0.hooksBefore + $0.hooksAfter } }

  /// Returns a scope for the `chosen` objects; with `prunes`, it includes the objects to remove.
  package func scope(prunes: Bool, only chosen: Set<String>?) -> ComparisonScope {
    var pruning = pruning
    if !prunes, case .now = pruning { pruning = .later }
    return ComparisonScope(
      wanted: [.objects: own, .addons: order.objects.map(\.asMember)],
      only: chosen,
      skippedObjects: skippedObjects.identities,
      settled: Set(releases.filter(\.guessesOperators).flatMap(\.everything).map(\.identity)),
      hooks: hooks.map(\.object) + releases.flatMap(\.deleteHooks),
      pruning: pruning,
      handedOver: handedOver,
      method: method,
      minor: minor
    )
  }

  /// How many charts at the start of the list were rendered against the live cluster, not
  /// predicted.
  package var readyCharts: Int { releases.prefix { !$0.isForecast }.count }

  /// Leaves out the add-ons, manifests and charts that the API server rejects.
  /// - Throws: `Failures` if it rejects an object that hosts need.
  package mutating func holdRejected(in comparison: ObjectComparison) throws {
    let needed: [Failure] = comparison.rejected.filter { $0.stage != .addons }.map(\.failure)
    guard needed.isEmpty else { throw Failures(needed) }
    // Unknown kinds are tolerated while a chart is due, because its pods may create CRDs when they
    // start. An API that is down is always tolerated, because the run may repair it.
    let awaited: [APIObject] =
      (releases.contains(where: \.isDue) ? comparison.withoutKind : []) + comparison.unavailable
    for (object, _, failure) in comparison.rejected where !awaited.contains(object) {
      skippedObjects.add(object, of: order, rejectedWith: failure)
    }
    for (object, failure) in comparison.needingRoom where !prunes {
      skippedObjects.add(object, of: order, rejectedWith: failure)
    }
  }

  /// Whether objects that have left the spec are removed.
  ///
  /// They are kept while any object is skipped, because that object may be their replacement.
  private var prunes: Bool { !keepsOthers && skippedObjects.reasons.isEmpty }

  /// Returns the plan's lines for add-ons, manifests and charts; the first `ready` charts can be
  /// applied.
  ///
  /// `namespaces` has the live objects of the comparison's `hookNamespaces`, by path.
  package func lines(_ comparison: ObjectComparison, ready: Int, namespaces: [String: JSONValue])
    -> [ObjectChange]
  {
    var found: [String: ObjectChange] = [:]
    for pending in comparison.pending[.addons] ?? [] {
      found[pending.object.identity] = pending.change
    }
    for object in comparison.withoutKind {
      found[object.identity] = .creation(object)
      found[object.identity]?.note = "if this run brings its kind"
    }
    for object in comparison.unavailable {
      found[object.identity] = .creation(object)
      found[object.identity]?.note =
        "if it is missing or differs: the API \(TerminalText.escape(object.apiVersion)) is down"
    }
    found = found.filter { !skippedObjects.identities.contains($0.key) }
    let ofCharts = Prerequisites(
      changing: releases.flatMap(\.objects).filter { found[$0.identity] != nil }
    )
    let forbidden = comparison.forbidden.filter { ofCharts.mayAccept($0, isForbidden: true) }
    var removals: [ObjectChange] = comparison.chartRemoval.lines(around: comparison.removals)
    for pending in comparison.hookNamespaces {
      guard let live = namespaces[pending.path],
        pending.object.mayRefusePods(of: APIObject(live, reason: "")),
        let change = found.removeValue(forKey: pending.object.identity)
      else { continue }
      removals.append(change)
    }
    var lines = order.lines(
      ready: ready,
      late: Set((comparison.withoutKind + forbidden).map(\.identity)),
      unavailable: Set(comparison.unavailable.map(\.identity)),
      removals: removals.filter {
        prunes || order.hasChart(of: $0) || SharedKeys.revokes($0)
          || $0.name == PublishedAuthorities.title
      }
    ) { found[$0.identity] }
    lines.removeAll { $0.chart.map(skippedObjects.releases.contains) == true }
    let urgent: Set<String> = comparison.urgentRemovals
    for index in lines.indices where urgent.contains(lines[index].identity) {
      lines[index].followsRollouts = false
    }
    for pending in comparison.pending[.addons] ?? [] {
      for (identity, resource) in comparison.predecessors(of: pending.object) {
        lines.remove(identity, before: pending.object.identity, whichNeeds: resource)
      }
    }
    return lines
  }

  /// Adds the data that is lost when a hook replaces its previous run.
  package func addingHookLosses(to lines: [ObjectChange], from data: StoredData) throws(StoredData
    .Query) -> [ObjectChange]
  {
    var lines = lines
    for hook in hooks where hook.runs {
      let losses = try data.losses(replacing: hook.object)
      let index = lines.firstIndex { $0.identity == hook.object.identity }
      if let index { lines[index].losses = losses }
    }
    return lines
  }

  /// The lines of the plan for a new cluster.
  ///
  /// Charts wait for the next plan, when their templates can query the cluster.
  package var creations: [Stage: [ObjectChange]] {
    var own = own
    switch pruning {
    case .none: break
    case .later, .now: own.insert(ApplySet.parent(of: own + order.objects, present: nil), at: 0)
    }
    return [
      .objects: own.map(ObjectChange.creation),
      .addons: order.lines(ready: 0, ObjectChange.creation),
    ]
  }

  /// The plan's lines while the API is down, when it is unknown which Jobs and hooks have run.
  package func repairs(before charts: [ChartSpec]) -> [Stage: [ObjectChange]] {
    let known = creations.mapValues { $0.filter { $0.phase != .nextPlan } }
    var changes = known.mapValues { changes in
      changes.filter { !$0.runsOrReplaces }.map { change in
        var change = change
        change.note = "if it is missing or differs: the API does not answer yet"
        return change
      }
    }
    var later = (known[.addons] ?? []).filter(\.runsOrReplaces).map {
      ObjectChange.unknown($0.name)
    }
    for chart in charts {
      var change = ObjectChange.unknown(chart.title)
      change.chart = chart.release
      change.isAwaited = chart.waits
      later.append(change)
    }
    changes[.addons, default: []] += later
    return changes
  }
}
