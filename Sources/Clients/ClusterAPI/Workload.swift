// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// A Deployment, StatefulSet, DaemonSet or ReplicaSet, and the progress of its rollout.
///
/// Source: the rules of `kubectl rollout status`.
package struct Workload: Sendable, Equatable {
  package enum Kind: String, Sendable {
    case deployment = "Deployment"
    case statefulSet = "StatefulSet"
    case daemonSet = "DaemonSet"
    case replicaSet = "ReplicaSet"

    /// The kinds that have rollouts.
    package static let rolling: [Self] = [.deployment, .daemonSet, .statefulSet]

    /// Returns the path of its objects in one namespace, or in all.
    package func path(in namespace: String? = nil) -> String {
      let place: String = namespace.map { "namespaces/\($0.percentEncoded)/" } ?? ""
      return "/apis/apps/v1/\(place)\(rawValue.lowercased())s"
    }
  }

  /// Why a controller does not replace all pods by itself.
  package enum PauseReason: String, Sendable {
    case paused
    case onDelete = "OnDelete"
    case partition = "it has a partition"
  }

  package let kind: Kind
  package let uid: String
  package let namespace: String
  /// `NAMESPACE/NAME`, as `--tolerate` takes it; a ReplicaSet has the name of its Deployment.
  package let name: String
  /// `deployment/web -n shop`.
  package let title: String
  package let path: String
  package let hold: PauseReason?
  /// The labels that select its pods.
  package let podLabels: [String: String]
  /// How many pods it should have; 0 while it is being deleted.
  package let wanted: Int
  /// How many pods have the newest version.
  package let updated: Int
  /// How many pods of any version are ready.
  package let available: Int
  private let created: Int
  /// How many pods may keep the old version because of a pause, OnDelete or a partition.
  private let exempt: Int
  private let isObserved: Bool

  /// Returns nil for other kinds.
  package init?(_ object: WorkloadView) {
    guard let kind = Kind(rawValue: object.json["kind"]?.string ?? "") else { return nil }
    self.init(object, kind)
  }

  /// Parses a list item, which has no `kind` field.
  package init(_ object: WorkloadView, _ kind: Kind) {
    let own: String = object.name
    self.kind = kind
    uid = object.uid
    namespace = object.namespace
    let hash: String? = kind == .replicaSet ? object.templateHash : nil
    name = NodePod.workload(of: own, in: namespace, hash: hash)
    title = TerminalText.escape("\(kind.rawValue.lowercased())/\(own) -n \(namespace)")
    path = "\(kind.path(in: namespace))/\(own.percentEncoded)"
    podLabels = object.podLabels
    isObserved = object.isObserved
    var replicas: Int = object.replicas
    var newest: Int = object.count("updatedReplicas")
    switch kind {
    case .deployment, .replicaSet:
      created = object.count("replicas")
      available = object.count("availableReplicas")
    case .statefulSet:
      created = object.count("replicas")
      available = object.count("readyReplicas")
      if object.status["currentRevision"] == object.status["updateRevision"] { newest = created }
    case .daemonSet:
      created = object.count("currentNumberScheduled")
      available = object.count("numberAvailable")
      replicas = object.count("desiredNumberScheduled")
      newest = object.count("updatedNumberScheduled")
    }
    wanted = object.isTerminating ? 0 : replicas
    updated = isObserved ? newest : 0
    let strategy: JSONValue? = object.spec["updateStrategy"]
    let partition: Int = strategy?["rollingUpdate"]?["partition"]?.integer ?? 0
    let isManual: Bool = strategy?["type"]?.string == "OnDelete"
    hold =
      object.spec["paused"]?.bool == true
      ? .paused : isManual ? .onDelete : partition > 0 ? .partition : nil
    exempt = hold == nil ? 0 : hold == .partition ? partition : wanted
  }

  /// Why its rollout is not complete: `1 of 2 pods are up to date`; nil if it is.
  package var missing: String? { missing(excusing: 0) }

  /// Whether its controller has yet to create some pods.
  ///
  /// A DaemonSet without a current status counts too, because older controllers write no status
  /// while pod creation fails.
  package var lacksPods: Bool { created < wanted || kind == .daemonSet && !isObserved }

  /// Whether the workload has a ready pod, and its rollout is complete except for pods that need
  /// one of the broken `nodes`.
  ///
  /// Such a pod is either on a broken node, or unschedulable because anti-affinity keeps it off the
  /// other nodes. One such unschedulable pod is allowed for each broken or `cordoned` node.
  package func isComplete(
    _ pods: [PodView],
    without nodes: Set<String>,
    cordoned: Set<String> = []
  ) -> Bool {
    let stranded: Int = pods.map(NodePod.init).count { pod in
      !pod.isReady && !(kind == .deployment && pod.isLeaving) && nodes.contains(pod.node)
    }
    let homeless: Int = pods.count { pod in
      let rules: JSONValue? = pod.spec["affinity"]?["podAntiAffinity"]
      return rules?["requiredDuringSchedulingIgnoredDuringExecution"] != nil
        && PodProblem(pod)?.kind == .unschedulable
    }
    return missing(excusing: stranded + min(homeless, nodes.union(cordoned).count)) == nil
  }

  private func missing(excusing excused: Int) -> String? {
    guard isObserved else { return "its controller has not seen it yet" }
    // A Deployment that was created paused has no pods.
    let due: Int = hold == .paused ? min(wanted, created) : wanted
    let needed: Int = max(due - excused, min(due, 1))
    if updated < needed - exempt { return "\(updated) of \(wanted - exempt) pods are up to date" }
    if kind == .deployment, hold == nil, created > updated {
      return "\(created - updated) pods of the old version still run"
    }
    return available < needed ? "\(available) of \(wanted) pods are ready" : nil
  }
}

extension KubernetesAPI {
  /// Returns nil if there is no such workload.
  package func workload(_ kind: Workload.Kind, named name: String, in namespace: String)
    async throws -> Workload?
  {
    try await get("\(kind.path(in: namespace))/\(name.percentEncoded)").map {
      Workload(WorkloadView($0), kind)
    }
  }
}
