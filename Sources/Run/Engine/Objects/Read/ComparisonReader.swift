// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Objects
import Planner
import Releases
import Spec
import Synchronization
import Values

/// Reads the data for comparing objects from one API server; its only writes are dry runs.
struct ComparisonReader: Sendable {
  let api: KubernetesAPI
  /// The results of the plan's dry runs, by identity.
  var reusable: [String: ObjectComparison.Pending] = [:]

  /// Returns the object changes by stage, the skipped objects, and the comparison behind them.
  /// - Throws: `Failures` if the API server rejects an object that hosts need.
  func changes(of wanted: DesiredObjects) async throws -> (
    lines: [Stage: [ObjectChange]], skippedObjects: SkippedObjects, comparison: ObjectComparison
  ) {
    let found = try await comparison(of: wanted)
    var desired: DesiredObjects = wanted
    var ready: Int = wanted.readyCharts
    try desired.holdRejected(in: found)
    // Postpone all charts until the API server is upgraded, because their templates choose API
    // versions by the Kubernetes release.
    if ready > 0, try await isOlder(than: desired.minor) { ready = 0 }
    var changes = found.changes
    changes[.addons] = try await lines(of: desired, found, ready: ready)
    return (changes, desired.skippedObjects, found)
  }

  func lines(of desired: DesiredObjects, _ found: ObjectComparison, ready: Int) async throws
    -> [ObjectChange]
  {
    var namespaces: [String: JSONValue] = [:]
    for path in found.hookNamespaces.map(\.path) { namespaces[path] = try await api.get(path) }
    let lines = desired.lines(found, ready: ready, namespaces: namespaces)
    var data = StoredDataReader(api: api)
    return try await data.answering { try desired.addingHookLosses(to: lines, from: $0) }
  }

  func skippedObjects(in order: ChartOrder) async throws -> SkippedObjects {
    let live = try await SkippedObjects.namespaces(of: order).concurrentMap(
      limit: KubernetesAPI.requestLimit
    ) {
      try await api.get("/api/v1/namespaces/\($0)")
    }
    return SkippedObjects(order, live: live)
  }

  func comparison(of desired: DesiredObjects, prunes: Bool = true, only: Set<String>? = nil)
    async throws -> ObjectComparison
  {
    let scope = desired.scope(prunes: prunes, only: only)
    var found = try await comparison(in: scope)
    if prunes, desired.replacesProxy {
      let path = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
      found.removeKubeadmProxy(try await api.get(path), at: path)
    }
    guard case .now = scope.pruning else { return found }
    var subjects: [JSONValue]?
    if desired.sharedKeys.wereIssued {
      subjects = try await api.subjects(at: SharedKeys.proxyPath, without: SharedKeys.proxyUser)
    }
    found.revoke(desired.sharedKeys, otherSubjects: subjects)
    if let pki = desired.authorities, let published = try await api.get(PublishedAuthorities.path) {
      found.withdrawAuthorities(from: published, except: pki)
    }
    return found
  }

  func comparison(in first: ComparisonScope) async throws -> ObjectComparison {
    async let supportsDryRuns = api.supportsDryRuns()
    let (scope, known) = try await withParent(first)
    let objects: [APIObject] = scope.compared.map(\.object)
    var served = try await api.availableResources(
      of: scope.apiVersions,
      kinds: scope.kinds,
      addedTo: known
    )
    served.expect(objects)
    let resources = served
    let isSupported = try await supportsDryRuns
    var listed = LiveObjects(api: api)
    var orphans: Orphans = try await members(scope, resources, into: &listed)
    try await listed.list(objects, among: scope.all, resources)
    let live: LiveObjects = listed
    let results = try await objects.concurrentMap(
      limit: KubernetesAPI.requestLimit,
      weight: \.requestWeight
    ) { object -> (outcome: ObjectDryRun.Outcome, warnings: [String]) in
      guard let resource = resources[object] else {
        let outage: Failure? = resources.outages[object.apiVersion]
        return (outage.map { .unavailable(object, $0) } ?? .unknownKind(object), [])
      }
      return try await outcome(
        scope.dryRun(of: object, resource, isSupported: isSupported),
        of: object.identity,
        in: live
      )
    }
    let outcomes: [ObjectDryRun.Outcome] = results.map(\.outcome)
    var tooNew: Set<String> = []
    for identity in ObjectComparison.schemaErrors(among: outcomes)
    where try await isOlder(than: scope.minor) { tooNew.insert(identity) }
    if let handover = scope.handover { try await addCharts(to: &orphans, handover) }
    var compared = ObjectComparison(scope, outcomes: outcomes, tooNew: tooNew, orphans)
    compared.add(zip(results, objects).map { ServerWarnings($0.warnings, about: $1) })
    let found: ObjectComparison = compared
    var data = StoredDataReader(api: api)
    return try await data.answering { try found.addingLosses(from: $0) }
  }

  private func withParent(_ scope: ComparisonScope) async throws -> (ComparisonScope, APIResources)
  {
    if case .none = scope.pruning { return (scope, APIResources()) }
    // Always discover "v1", because the ApplySet's parent object is a ConfigMap.
    async let served = api.availableResources(of: scope.apiVersions.union(["v1"]))
    let parent: JSONValue? = try await api.get(ApplySet.path)
    return (scope.withParent(parent), try await served)
  }

  private func isOlder(than minor: Minor?) async throws -> Bool {
    guard let minor, let running = try await api.release() else { return false }
    return running.minor < minor
  }

  private func outcome(_ dryRun: ObjectDryRun, of identity: String, in live: LiveObjects)
    async throws -> (
      outcome: ObjectDryRun.Outcome, warnings: [String]
    )
  {
    var dryRun = dryRun
    do {
      dryRun.note(present: try await live.object(at: dryRun.path))
    } catch let failure as Failure where failure.isServerError {
      return (dryRun.outcome(unreadable: failure), [])
    }
    if let earlier = reusable[identity], dryRun.repeats(earlier) { return (.pending(earlier), []) }
    let (result, warnings) = try await send(dryRun.request)
    let (creation, others) = try await send(dryRun.creation(after: result))
    return (dryRun.outcome(result, creation: creation), warnings + others)
  }

  private func send(_ request: ObjectDryRun.Request?) async throws -> (ApplyResult?, [String]) {
    guard let request else { return (nil, []) }
    let warnings = Mutex<[String]>([])
    let result: ApplyResult = try await api.apply(
      request.object,
      at: request.path,
      present: request.present,
      by: request.method,
      isDryRun: true,
      warn: { found in warnings.withLock { $0 = found } }
    )
    return (result, warnings.withLock { $0 })
  }

  private func members(
    _ scope: ComparisonScope,
    _ resources: APIResources,
    into live: inout LiveObjects
  ) async throws
    -> Orphans
  {
    let found = try await scope.kinds.concurrentMap(limit: 16) {
      [live] kind -> (members: [JSONValue], unreadable: UnreadableKind?) in
      do {
        guard let resource = resources[kind] else {
          if let outage = resources.outage(of: kind) { throw outage }
          // A kind that the cluster no longer serves has no objects either.
          return ([], nil)
        }
        return (try await live.members(of: resource), nil)
      } catch let failure as Failure {
        guard let unreadable = UnreadableKind(kind, listFailure: failure) else { throw failure }
        return ([], unreadable)
      }
    }
    var orphans = Orphans()
    for (kind, list) in zip(scope.kinds, found) {
      guard let resource = resources[kind] else { continue }
      orphans.removals += ObjectRemoval.all(in: list.members, of: kind, resource, scope)
      live.add(members: list.members, of: kind.kind, resource)
    }
    orphans.unreadable = found.compactMap(\.unreadable)
    for (claim, path) in orphans.claimPaths { orphans.claims[claim] = try await api.get(path) }
    return orphans
  }

  private func addCharts(to orphans: inout Orphans, _ handover: OwnershipTransfer) async throws {
    for release in OwnershipTransfer.releases(of: orphans.removals) {
      orphans.revisions[release] = try await lastRevision(of: release, handover)
    }
    for chart in handover.chartsWithHooks {
      guard let secret = try await api.get(DeleteHooks.path(for: chart)) else { continue }
      let stored = try DeleteHooks(of: chart, stored: secret)
      let revised = try await lastRevision(of: chart.release, handover)
      orphans.hooks[chart.release] = (stored, secret, revised)
    }
  }

  /// Returns when Helm last installed or upgraded a release, or tried to; nil if it does not matter.
  private func lastRevision(of release: String, _ handover: OwnershipTransfer) async throws
    -> String?
  {
    guard handover.namedSuccessor(of: release) == nil else { return nil }
    // The names come from annotations, which the API server does not validate.
    guard let names = release.wholeMatch(of: #/([a-z0-9-]+)/([a-z0-9.-]+)/#)?.output else {
      return nil
    }
    let selector = "labelSelector=owner%3Dhelm%2Cname%3D\(names.2)"
    let times = try await api.listMetadata("/api/v1/namespaces/\(names.1)/secrets?\(selector)") {
      ObjectView($0).created
    }
    return times.max()
  }
}

extension APIObject {
  /// Its share of the requests in flight: a large CRD occupies an API server for a second.
  var requestWeight: Int { 1 + content.encoded.count / 16_384 }
}
