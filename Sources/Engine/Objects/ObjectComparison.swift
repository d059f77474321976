// SPDX-License-Identifier: Apache-2.0

import Charts
import ClusterAPI
import Components
import Manifests
import Planner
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
  }

  /// An object that an earlier run applied, and that the spec no longer has.
  struct Removal: Sendable {
    var path: String
    var change: ObjectChange
    /// The merge patch that takes the place of a deletion, for an object that stays.
    var patch: JSONValue?
  }

  private(set) var pending: [Stage: [Pending]] = [:]
  private(set) var removals: [Removal] = []
  private(set) var faults: [Failure] = []
  /// Whether all faults are kinds that the cluster does not have yet.
  private(set) var lacksKinds = true
  /// The objects whose kinds the cluster does not have.
  private(set) var withoutKind: [APIObject] = []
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
    /// They are removed, except for these, and for the hooks of `charts`.
    case now(except: [APIObject], charts: [ChartSpec] = [])
  }

  /// Compares the objects of `wanted` up to the stage `last`, and finds those to remove.
  ///
  /// `minor` is that of the spec: an older API server may not know all fields yet.
  /// - Throws: `Failure` if the API does not answer.
  init(
    wanted: [Stage: [APIObject]],
    upTo last: Stage = .addons,
    pruning: Pruning,
    method: ApplyMethod,
    minor: Minor? = nil,
    _ api: KubernetesAPI
  ) async throws {
    self.method = method
    async let supportsDryRuns = api.supportsDryRuns()
    var wanted = wanted
    var kinds: [GroupKind] = []
    var present: JSONValue?
    if case .none = pruning {
    } else {
      present = try await api.get(ApplySet.path)
      if case .now = pruning { kinds = ApplyOrder.forRemoval(ApplySet.kinds(of: present)) }
      let parent = ApplySet.parent(of: wanted.values.flatMap(\.self), present: present)
      wanted[.objects, default: []].insert(parent, at: 0)
    }
    wanted = wanted.filter { $0.key <= last }
    let staged = wanted.sorted { $0.key < $1.key }
    let objects = staged.flatMap(\.value)
    var resources = try await api.resources(
      of: Set(objects.map(\.apiVersion)),
      kinds: kinds
    )
    resources.expect(objects)
    let known = resources
    let runs = JobRuns(parent: present)
    let dryRunMethod = try await supportsDryRuns ? method : nil
    async let unwanted = { [kinds] in try await Self.removals(kinds, known, objects, pruning, api)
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
        api: api
      ).outcome()
    }
    let stages = staged.flatMap { stage, objects in objects.map { _ in stage } }
    try await add(Array(zip(stages, found)), minor: minor, api)
    if case .now(_, let charts) = pruning {
      let stale = runs.stale(besides: objects) + ChartRecord(parent: present).stale(besides: charts)
      removals = try await unwanted + stale.map { Self.forgetting($0.title, by: $0.patch) }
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
        } else {
          faults.append(fault)
          lacksKinds = false
        }
      }
    }
  }

  // MARK: Removals

  private static func removals(
    _ kinds: [GroupKind],
    _ resources: APIResources,
    _ objects: [APIObject],
    _ pruning: Pruning,
    _ api: KubernetesAPI
  ) async throws -> [Removal] {
    guard case .now(let others, let charts) = pruning else { return [] }
    // An object exists in every version of its kind, and in several groups if the kind has moved.
    let wanted = Dictionary(grouping: objects + others) { "\($0.kind)/\($0.name)" }
    let selector =
      "?labelSelector=\(ApplySet.memberLabel.replacing("/", with: "%2F"))%3D\(ApplySet.id)"
    let found = try await kinds.concurrentMap(limit: 16) { kind -> [Removal] in
      // A kind that the cluster no longer serves has no objects either.
      guard let resource = resources[kind] else { return [] }
      let list: JSONValue?
      do { list = try await api.get(resource.everywhere + selector) } catch let failure as Failure
        where failure.isServerError
      {
        // A later run finds them: the kind stays on the list.
        return []
      }
      return (list?["items"]?.array ?? []).compactMap { item in
        let metadata = item["metadata"]
        guard let name = metadata?["name"]?.string, metadata?["ownerReferences"] == nil,
          metadata?["deletionTimestamp"] == nil, isManaged(item, kind)
        else { return nil }
        let namespace = metadata?["namespace"]?.string
        let isWanted = wanted["\(kind.kind)/\(name)"]?.contains {
          namespace == nil || $0.namespace ?? "default" == namespace
        }
        let live = APIObject(item, reason: "")
        // An install hook may have made a secret that the chart needs for good.
        let isHook = !live.hookEvents.isEmpty && charts.contains { $0.release == live.release }
        guard isWanted != true, !isHook else { return nil }
        let path = resource.path(name: name, namespace: namespace)
        return removal(kind, name: name, namespace: namespace, path: path, isKept: live.isKept)
      }
    }
    return found.flatMap(\.self)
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
    removals.append(Removal(path: path, change: change))
  }

  /// Whether an object with our label comes from us.
  ///
  /// People copy objects with their labels, and a controller copies those of services to endpoints.
  private static func isManaged(_ object: JSONValue, _ kind: GroupKind) -> Bool {
    let managers = (object["metadata"]?["managedFields"]?.array ?? []).compactMap {
      $0["manager"]?.string
    }
    // API servers before 1.18 do not say who made an object.
    return managers.isEmpty ? kind.kind != "Endpoints" : managers.contains(KubernetesAPI.manager)
  }

  private static func removal(
    _ kind: GroupKind,
    name: String,
    namespace: String?,
    path: String,
    isKept: Bool
  ) -> Removal {
    let title = TerminalText.escape(
      APIObject.title(kind: kind.kind, name: name, namespace: namespace)
    )
    let isReleased = kind.holdsOthersData || isKept
    let loss = kind.holdsOthersData ? " with all it contains" : ""
    let change = ObjectChange(
      action: isReleased ? .update : .remove,
      name: title,
      summary: isReleased
        ? "kept, but no longer managed; `kubectl delete \(title)` deletes it\(loss)"
        : "no longer in the spec",
      reason: "An earlier run applied it, and the spec no longer has it."
    )
    let release: JSONValue = ["metadata": ["labels": .object([ApplySet.memberLabel: .null])]]
    return Removal(path: path, change: change, patch: isReleased ? release : nil)
  }

  private static func forgetting(_ title: String, by patch: JSONValue) -> Removal {
    let change = ObjectChange(
      action: .update,
      name: APIObject.title(kind: "ConfigMap", name: ApplySet.name, namespace: ApplySet.namespace),
      summary: "forget that \(TerminalText.escape(title)) has run",
      reason: "The spec no longer has it."
    )
    return Removal(path: ApplySet.path, change: change, patch: patch)
  }
}
