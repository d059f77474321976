// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Releases
import Resources
import Spec
import Values

/// All objects that the API should have, with the charts as they were rendered for one plan.
struct DesiredObjects: Sendable {
  /// The objects of the stage `objects`.
  var own: [APIObject] = []
  let order: ChartOrder
  let pruning: ObjectComparison.Pruning
  /// The entries of the spec that name another tool.
  var handedOver: [ChartSpec] = []
  let method: ApplyMethod
  /// The minor of the spec.
  var minor: Minor?
  /// Whether our own kube-proxies replace those of kubeadm.
  var replacesProxy = false
  /// Whether only releases that change lose objects; no later run would find those.
  var keepsOthers = false
  var sharedKeys = SharedKeys()
  var held = HeldObjects()

  var releases: [Release] { order.charts.map(\.release) }
  private var hooks: [Hook] { releases.flatMap { $0.hooksBefore + $0.hooksAfter } }

  /// Compares the objects that are `chosen`; with `prunes`, also finds those to remove.
  func comparison(
    _ api: KubernetesAPI,
    prunes: Bool = true,
    of chosen: Set<String>? = nil
  ) async throws -> ObjectComparison {
    var pruning = pruning
    if !prunes, case .now = pruning { pruning = .later }
    var comparison = try await ObjectComparison(
      wanted: [.objects: own, .addons: order.objects.map(\.asMember)],
      only: chosen,
      held: held.identities,
      settled: Set(releases.filter(\.guessesOperators).flatMap(\.everything).map(\.identity)),
      hooks: hooks.map(\.object) + releases.flatMap(\.deleteHooks),
      pruning: pruning,
      handedOver: handedOver,
      method: method,
      minor: minor,
      api
    )
    if prunes, replacesProxy { try await comparison.removeKubeadmProxy(api) }
    if case .now = pruning { try await comparison.revoke(sharedKeys, api) }
    return comparison
  }

  /// Returns the lines of the plan by stage, and warnings about what they may lack.
  /// - Throws: `Failures` (`invalidInput`) for objects that the API server rejects.
  func changes(_ api: KubernetesAPI) async throws
    -> (lines: [Stage: [ObjectChange]], warnings: [String])
  {
    let comparison = try await comparison(api)
    // The pods of a chart may define kinds when they start.
    let mayGetKinds = comparison.lacksKinds && releases.contains(where: \.isDue)
    guard comparison.faults.isEmpty || mayGetKinds else { throw Failures(comparison.faults) }
    var ready = releases.prefix { !$0.isForecast }.count
    // Templates choose API versions by the release, which earlier stages are about to change.
    if ready > 0, let minor, let running = try await api.release(), running.minor < minor {
      ready = 0
    }
    var changes = comparison.changes
    changes[.addons] = try await lines(comparison, ready: ready, api)
    return (changes, comparison.unreadable.map(\.warning) + comparison.warnings)
  }

  /// Returns the lines for add-ons, manifests and charts, of which `ready` can be applied.
  func lines(_ comparison: ObjectComparison, ready: Int, _ api: KubernetesAPI) async throws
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
    let ofCharts = Prerequisites(
      changing: releases.flatMap(\.objects).filter { found[$0.identity] != nil }
    )
    let forbidden = comparison.forbidden.filter { ofCharts.mayAccept($0, isForbidden: true) }
    // An object that is left out may be the successor of one that the spec no longer has.
    let prunes = !keepsOthers && held.reasons.isEmpty
    var removals: [ObjectChange] = comparison.chartRemoval.lines(around: comparison.removals)
    for identity in try await namespacesAfterHooks(comparison, api) {
      if let change = found.removeValue(forKey: identity) { removals.append(change) }
    }
    var lines = order.lines(
      ready: ready,
      late: Set((comparison.withoutKind + forbidden).map(\.identity)),
      removals: removals.filter { prunes || order.hasChart(of: $0) || SharedKeys.revokes($0) }
    ) { found[$0.identity] }
    lines.removeAll { $0.chart.map(held.releases.contains) == true }
    var data = StoredData(api: api)
    // A hook replaces its former run.
    for hook in hooks where hook.runs {
      let losses = try await data.losses(replacing: hook.object)
      let index = lines.firstIndex { $0.identity == hook.object.identity }
      if let index { lines[index].losses = losses }
    }
    return lines
  }

  /// Returns the identities of the namespaces whose new level could refuse the pods of delete hooks.
  private func namespacesAfterHooks(_ comparison: ObjectComparison, _ api: KubernetesAPI)
    async throws -> [String]
  {
    var identities: [String] = []
    for pending in comparison.pending[.addons] ?? []
    where pending.object.groupKind == GroupKind("Namespace") {
      guard comparison.chartRemoval.runsPods(in: pending.object.name),
        let live = try await api.get(pending.path),
        pending.object.mayRefusePods(of: APIObject(live, reason: ""))
      else { continue }
      identities.append(pending.object.identity)
    }
    return identities
  }

  /// The lines of the plan for a new cluster, whose charts wait until templates can see it.
  var creations: [Stage: [ObjectChange]] {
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

  /// The lines of the plan while the API is down, and cannot tell which Jobs and hooks have run.
  func repairs(before charts: [ChartSpec]) -> [Stage: [ObjectChange]] {
    let known = creations.mapValues { $0.filter { $0.turn != .nextPlan } }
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
      (change.chart, change.isAwaited) = (chart.release, chart.waits)
      later.append(change)
    }
    changes[.addons, default: []] += later
    return changes
  }
}
