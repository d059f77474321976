// SPDX-License-Identifier: Apache-2.0

package import Components
package import Manifests
package import PKI
package import Planner
import Releases
import Resources
import Spec
package import Values

/// The differences between the objects in the API and those of the spec.
package struct ObjectComparison: Sendable {
  /// An object to create or update.
  package struct Pending: Sendable {
    package enum Step: Sendable {
      case apply
      /// Deletes the object first, because a Job is immutable.
      case replace
      /// Only records a Job that has run.
      case record
    }

    package var object: APIObject
    package var path: String
    package var change: ObjectChange
    package var step = Step.apply
    /// The names of the claims that a StatefulSet deletes when it scales down.
    var lostClaims: [String]
    /// The object that the comparison has found in the API.
    package var present: JSONValue?
    /// Whether a later comparison of the same two objects needs no dry run.
    var isReusable: Bool = false

    package init(object: APIObject, path: String, change: ObjectChange, lostClaims: [String] = []) {
      self.object = object
      self.path = path
      self.change = change
      self.lostClaims = lostClaims
    }
  }

  package private(set) var pending: [Stage: [Pending]] = [:]
  package private(set) var removals: [ObjectRemoval] = []
  /// The kinds that cannot be listed, so their removals are unknown.
  package private(set) var unreadable: [UnreadableKind] = []
  private var sharedClaims: Set<String> = []
  package private(set) var warnings: [String] = []
  package private(set) var chartRemoval = ChartRemoval()
  /// The objects that the API server rejects, with the reason.
  private(set) var rejected: [(object: APIObject, stage: Stage, failure: Failure)] = []
  /// The pending objects that the API server rejects until their predecessors are deleted.
  private(set) var needingRoom: [(object: APIObject, failure: Failure)] = []
  /// Whether all faults are kinds that the cluster does not serve yet.
  package private(set) var lacksKinds = true
  /// The objects whose kinds the cluster does not have.
  private(set) var withoutKind: [APIObject] = []
  /// The objects whose aggregated API is down, so that it is unknown whether they differ.
  package private(set) var unavailable: [APIObject] = []
  /// The pending objects that admission forbids until the run has applied their prerequisites.
  private(set) var forbidden: [APIObject] = []
  package private(set) var prerequisites = Prerequisites(changing: [])

  /// The results that the steps of this plan can reuse, by identity.
  ///
  /// There are none if the run changes how the API server answers, as a CRD or a webhook does.
  package var reusable: [String: Pending] {
    let all: [Pending] = pending.values.flatMap(\.self)
    let changing: [APIObject] = all.map(\.object) + removals.compactMap(\.live)
    guard !changing.contains(where: ApplyOrder.altersAnswers) else { return [:] }
    return Dictionary(all.filter(\.isReusable).map { ($0.object.identity, $0) }) { $1 }
  }

  package var faults: [Failure] { rejected.map(\.failure) }

  package var changes: [Stage: [ObjectChange]] {
    var changes = pending.mapValues { $0.map(\.change) }
    changes[.addons, default: []] += removals.map(\.change)
    return changes
  }

  /// The changing namespaces whose new Pod Security level could reject the pods of delete hooks.
  package var hookNamespaces: [Pending] {
    (pending[.addons] ?? []).filter {
      $0.object.groupKind == GroupKind("Namespace") && chartRemoval.runsPods(in: $0.object.name)
    }
  }

  /// `outcomes` has one entry for each of the scope's objects.
  ///
  /// `tooNew` is the subset of `schemaErrors` that an API server older than the spec rejected.
  package init(
    _ scope: ComparisonScope,
    outcomes: [ObjectDryRun.Outcome],
    tooNew: Set<String>,
    _ orphans: Orphans
  ) {
    defer { add(outcomes, in: scope.compared.map(\.stage), tooNew: tooNew, at: scope.minor) }
    guard case .now(_, let charts) = scope.pruning, let handover = scope.handover else { return }
    unreadable = orphans.unreadable
    sharedClaims = orphans.sharedClaims
    warnings = unreadable.map(\.warning)
    chartRemoval = ChartRemoval(orphans, besides: scope.all, charts, handover)
    let jobs = scope.runs.stale(besides: scope.all).map {
      ObjectRemoval(forgetting: $0.title, by: $0.patch)
    }
    removals = chartRemoval.removals + jobs + chartRemoval.records
  }

  /// Returns the identities of the objects that fail schema validation, which only an upgrade could
  /// fix.
  package static func schemaErrors(among outcomes: [ObjectDryRun.Outcome]) -> [String] {
    let prerequisites = Prerequisites(outcomes)
    return outcomes.compactMap { outcome -> String? in
      guard case .refused(let refusal, _, let found) = outcome, refusal.breaksSchema,
        !prerequisites.mayAccept(found.object, isForbidden: refusal.isForbidden)
      else { return nil }
      return found.object.identity
    }
  }

  package func addingLosses(from data: StoredData) throws(StoredData.Query) -> Self {
    var result: Self = self
    result.removals = try data.addingLosses(to: removals)
    for (stage, changes) in pending {
      for (index, found) in changes.enumerated() {
        let losses = try data.losses(of: found)
        result.pending[stage]?[index].change.losses = losses
      }
    }
    return result
  }

  /// Returns the deletions that must come before `object`, each with the port, address or claim it
  /// frees.
  func predecessors(of object: APIObject) -> [(identity: String, resource: String)] {
    let needed: Set<String> =
      removals.isEmpty ? [] : object.exclusiveResources(sharing: sharedClaims)
    guard !needed.isEmpty else { return [] }
    return movable.compactMap { live in
      needed.intersection(live.exclusiveResources(sharing: sharedClaims)).min().map {
        (live.identity, $0)
      }
    }
  }

  /// The removals that do not wait for a rollout: revocations, and objects that may block new pods.
  var urgentRemovals: Set<String> {
    let revocations: [ObjectChange] = removals.map(\.change).filter {
      SharedKeys.revokes($0) || $0.name == PublishedAuthorities.title
    }
    return Set(
      revocations.map(\.identity) + movable.filter(ApplyOrder.mayRejectPods).map(\.identity)
    )
  }

  /// The objects that may be deleted early.
  ///
  /// Objects of a chart with pre-delete hooks are excluded, because the hooks may need any of them.
  private var movable: [APIObject] {
    let hooked: [String] = chartRemoval.due.filter { $0.event == .before && !$0.hooks.isEmpty }.map(
      \.chart.release
    )
    return removals.filter { $0.patch == nil }.compactMap(\.live).filter {
      !hooked.contains($0.release)
    }
  }

  /// Adds the changes, and the rejections whose cause this run does not remove first.
  private mutating func add(
    _ outcomes: [ObjectDryRun.Outcome],
    in stages: [Stage],
    tooNew: Set<String>,
    at minor: Minor?
  ) {
    prerequisites = Prerequisites(outcomes)
    for (stage, outcome) in zip(stages, outcomes) {
      if pending[stage] == nil { pending[stage] = [] }
      // For a while after an upgrade, the API that it has removed looks like one that is down.
      if let object = outcome.unserved, let removal = object.removal(at: minor) {
        rejected.append((object, stage, removal))
        lacksKinds = false
        continue
      }
      switch outcome {
      case .unchanged: break
      case .pending(let found): pending[stage]?.append(found)
      case .unknownKind(let object):
        rejected.append((object, stage, object.unknownKind))
        withoutKind.append(object)
      case .unavailable(let object, let outage):
        rejected.append((object, stage, object.failure(during: outage)))
        unavailable.append(object)
      case .refused(let refusal, let fault, let found):
        let isEarly = prerequisites.mayAccept(found.object, isForbidden: refusal.isForbidden)
        let getsRoom: Bool = refusal.isTaken && !predecessors(of: found.object).isEmpty
        if getsRoom { needingRoom.append((found.object, fault)) }
        if isEarly || getsRoom || tooNew.contains(found.object.identity) {
          pending[stage]?.append(found)
          if refusal.isForbidden { forbidden.append(found.object) }
        } else {
          rejected.append((found.object, stage, fault))
          lacksKinds = false
        }
      }
    }
  }

  /// Adds the dry-run warnings about objects that change.
  package mutating func add(_ found: [ServerWarnings]) {
    let changing: [Pending] = pending.values.flatMap { $0 }
    warnings += found.compactMap { $0.message(among: changing) }
  }

  package mutating func revoke(_ keys: SharedKeys, otherSubjects: [JSONValue]?) {
    let found: [String] = keys.adjust(&removals, otherSubjects: otherSubjects)
    warnings += found
  }

  package mutating func withdrawAuthorities(from published: JSONValue, except pki: PKIBundle) {
    let found: [String] = PublishedAuthorities.adjust(&removals, published, pki)
    warnings += found
  }

  /// Removes kubeadm's kube-proxy DaemonSet, because every host now runs kube-proxy as a service.
  package mutating func removeKubeadmProxy(_ found: JSONValue?, at path: String) {
    guard let set = found.map(WorkloadView.init), !set.isTerminating,
      set.podLabels["k8s-app"] == "kube-proxy"
    else { return }
    let change = ObjectChange(
      action: .remove,
      name: APIObject.title(kind: "DaemonSet", name: "kube-proxy", namespace: "kube-system"),
      summary: "becomes a service of each host",
      reason: "kubeadm runs kube-proxy in pods, and both would change the same rules."
    )
    removals.append(ObjectRemoval(path: path, change: change))
  }
}

extension Prerequisites {
  fileprivate init(_ outcomes: [ObjectDryRun.Outcome]) {
    self.init(
      changing: outcomes.compactMap {
        if case .pending(let found) = $0 { found.object } else { nil }
      }
    )
  }
}
