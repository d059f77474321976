// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Releases
import Resources
import Spec
import Values

/// The differences between the objects in the API and those of the spec.
struct ObjectComparison: Sendable {
  /// An object to create or update.
  struct Pending: Sendable {
    enum Step: Sendable {
      case apply
      /// Deletes the object first, because a Job cannot change.
      case replace
      /// Only records a Job that has run.
      case record
    }

    var object: APIObject
    var path: String
    var change: ObjectChange
    var step = Step.apply
    /// The names of the claims that a StatefulSet deletes, because it shrinks.
    var lostClaims: [String] = []
  }

  private(set) var pending: [Stage: [Pending]] = [:]
  private(set) var removals: [ObjectRemoval] = []
  /// The kinds whose removals are not known.
  private(set) var unreadable: [UnreadableKind] = []
  private(set) var warnings: [String] = []
  private(set) var chartRemoval = ChartRemoval()
  private(set) var faults: [Failure] = []
  /// Whether all faults are kinds that the cluster does not have yet.
  private(set) var lacksKinds = true
  /// The objects whose kinds the cluster does not have.
  private(set) var withoutKind: [APIObject] = []
  /// The pending objects that admission forbids until the run has applied their prerequisites.
  private(set) var forbidden: [APIObject] = []
  private(set) var prerequisites = Prerequisites(changing: [])
  let method: ApplyMethod

  var changes: [Stage: [ObjectChange]] {
    var changes = pending.mapValues { $0.map(\.change) }
    changes[.addons, default: []] += removals.map(\.change)
    return changes
  }

  /// What happens to objects that an earlier run applied, and that the spec no longer has.
  enum Pruning: Sendable {
    /// Nobody keeps a list of them.
    case none
    /// They stay, and a later run finds them.
    case later
    /// They are removed, except for these, and for those that `charts` still need.
    case now(except: [APIObject], charts: [Release] = [])
  }

  /// Compares the objects of `wanted`, or `only` these identities, and finds those to remove.
  ///
  /// Those that are `held` neither change nor go. In `settled` ones, operators keep their fields.
  /// `minor` is that of the spec: an older API server may not know all fields yet.
  /// - Throws: `Failure` if the API does not answer.
  init(
    wanted: [Stage: [APIObject]],
    only: Set<String>? = nil,
    held: Set<String> = [],
    settled: Set<String> = [],
    hooks: [APIObject] = [],
    pruning: Pruning,
    handedOver: [ChartSpec] = [],
    method: ApplyMethod,
    minor: Minor? = nil,
    _ api: KubernetesAPI
  ) async throws {
    self.method = method
    async let supportsDryRuns = api.supportsDryRuns()
    func isCompared(_ object: APIObject) -> Bool {
      only?.contains(object.identity) != false && !held.contains(object.identity)
    }
    var wanted = wanted
    var kinds: [GroupKind] = []
    var present: JSONValue?
    var discovered = APIResources()
    if case .none = pruning {
    } else {
      // The parent is a ConfigMap.
      let versions = Set(wanted.values.joined().filter(isCompared).map(\.apiVersion)).union(["v1"])
      async let served = api.resources(of: versions)
      present = try await api.get(ApplySet.path)
      discovered = try await served
      if case .now = pruning { kinds = ApplyOrder.forRemoval(ApplySet.kinds(of: present)) }
      let parent = ApplySet.parent(of: wanted.values.flatMap(\.self) + hooks, present: present)
      wanted[.objects, default: []].insert(parent, at: 0)
    }
    let all = wanted.values.flatMap(\.self)
    wanted = wanted.mapValues { $0.filter(isCompared) }
    let staged = wanted.sorted { $0.key < $1.key }
    let objects = staged.flatMap(\.value)
    var resources = try await api.resources(
      of: Set(objects.map(\.apiVersion)),
      kinds: kinds,
      addedTo: discovered
    )
    resources.expect(objects)
    let known = resources
    let runs = JobRuns(parent: present)
    let dryRunMethod = try await supportsDryRuns ? method : nil
    async let unwanted = { [kinds] () async throws -> ObjectRemoval.Found in
      guard case .now(let others, let charts) = pruning else { return ObjectRemoval.Found() }
      return try await ObjectRemoval.all(of: kinds, known, besides: all + others, charts, api)
    }()
    // A large definition of a kind keeps an API server busy for a second.
    let found = try await objects.concurrentMap(limit: KubernetesAPI.requestLimit) {
      1 + $0.content.encoded.count / 16_384
    } _: { object -> ObjectDryRun.Outcome in
      guard let resource = known[object] else { return .unknownKind(object) }
      let run = runs.state(of: object)
      return try await ObjectDryRun(
        object: object,
        resource: resource,
        method: dryRunMethod,
        run: run,
        isSettled: settled.contains(object.identity),
        api: api
      ).outcome()
    }
    let stages = staged.flatMap { stage, objects in objects.map { _ in stage } }
    try await add(Array(zip(stages, found)), minor: minor, api)
    if case .now(_, let charts) = pruning {
      let members: ObjectRemoval.Found = try await unwanted
      unreadable = members.unreadable
      chartRemoval = try await ChartRemoval(
        members,
        besides: all,
        charts,
        record: ChartRecord(parent: present),
        handover: Handover(handedOver: handedOver, api: api)
      )
      let jobs = runs.stale(besides: all).map { ObjectRemoval(forgetting: $0.title, by: $0.patch) }
      removals = chartRemoval.removals + jobs + chartRemoval.records
    }
    var data = StoredData(api: api)
    removals = try await data.addingLosses(to: removals)
    for (stage, changes) in pending {
      for (index, found) in changes.enumerated() {
        let losses = try await data.losses(of: found)
        pending[stage]?[index].change.losses = losses
      }
    }
  }

  /// Adds the changes, and the refusals whose cause this run does not remove first.
  private mutating func add(
    _ outcomes: [(Stage, ObjectDryRun.Outcome)],
    minor: Minor?,
    _ api: KubernetesAPI
  ) async throws {
    prerequisites = Prerequisites(
      changing: outcomes.compactMap { _, outcome in
        if case .pending(let found) = outcome { found.object } else { nil }
      }
    )
    for (stage, outcome) in outcomes {
      if pending[stage] == nil { pending[stage] = [] }
      switch outcome {
      case .unchanged: break
      case .pending(let found): pending[stage]?.append(found)
      case .unknownKind(let object):
        faults.append(object.unknownKind)
        withoutKind.append(object)
      case .refused(let refusal, let fault, let found):
        var isEarly = prerequisites.mayAccept(found.object, isForbidden: refusal.isForbidden)
        if !isEarly, refusal.breaksSchema, let minor, let running = try await api.release() {
          isEarly = running.minor < minor
        }
        if isEarly {
          pending[stage]?.append(found)
          if refusal.isForbidden { forbidden.append(found.object) }
        } else {
          faults.append(fault)
          lacksKinds = false
        }
      }
    }
  }

  mutating func revoke(_ keys: SharedKeys, _ api: KubernetesAPI) async throws {
    warnings = try await keys.adjust(&removals, api)
  }

  /// Removes the kube-proxy that kubeadm runs in pods, because every host has its own now.
  mutating func removeKubeadmProxy(_ api: KubernetesAPI) async throws {
    let path = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
    guard let found = try await api.get(path), found["metadata"]?["deletionTimestamp"] == nil,
      found["spec"]?["selector"]?["matchLabels"]?["k8s-app"]?.string == "kube-proxy"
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
