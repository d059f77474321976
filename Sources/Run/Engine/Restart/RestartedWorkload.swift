// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// A Deployment, DaemonSet or StatefulSet, and the progress of its restart.
@dynamicMemberLookup
struct RestartedWorkload: Sendable {
  /// The annotation that marks a restart, with its start time and a digest of the new CA or key.
  ///
  /// On the pod template, it triggers the rollout. On the workload itself, it records that the run
  /// cannot expect a complete rollout.
  static let annotation: String = "kubewright/restarted"
  /// A second annotation that records how many pods were ready before the restart.
  static let readyAnnotation: String = "kubewright/ready-before"

  private let workload: Workload
  /// The restart annotations of the workload and of its pods.
  let mark: String?
  let podMark: String?
  /// Why the workload does not replace all pods by itself.
  var blocker: String?
  private let readyBefore: Int?
  /// Whether its rollout may stop a pod before the replacement is ready.
  let losesPods: Bool
  let usesHostNetwork: Bool
  let installsNetwork: Bool

  subscript<Value>(dynamicMember part: KeyPath<Workload, Value>) -> Value {
    workload[keyPath: part]
  }

  var marks: [String] { [mark, podMark].compactMap(\.self) }
  /// How many pods must be ready after a restart that began with an incomplete rollout.
  func due(after restart: String) -> Int {
    podMark == restart ? readyBefore ?? workload.available : workload.available
  }
  var lag: PendingCondition {
    PendingCondition(
      name: workload.name,
      text: "\(workload.title) (\(workload.missing ?? "complete"))"
    )
  }

  /// Parses an item of a list response, which has no `kind` field.
  init(_ object: WorkloadView, _ kind: Workload.Kind) {
    let template: PodView = object.template
    workload = Workload(object, kind)
    blocker = workload.hold?.rawValue
    mark = object.annotation(Self.annotation)
    readyBefore = object.annotation(Self.readyAnnotation).flatMap { Int($0) }
    podMark = template.annotation(Self.annotation)
    losesPods = kind != .deployment || Self.mayBeUnavailable(in: object)
    usesHostNetwork = template.usesHostNetwork
    installsNetwork =
      kind == .daemonSet && template.hostPaths.contains { $0.split(separator: "/").contains("cni") }
  }

  /// Returns whether a Deployment's strategy may stop a pod before its replacement is ready.
  ///
  /// Source: ResolveFenceposts in pkg/controller/deployment/util of Kubernetes.
  private static func mayBeUnavailable(in deployment: WorkloadView) -> Bool {
    guard let limits = deployment.spec["strategy"]?["rollingUpdate"] else { return true }
    func hundredths(_ key: String) -> Int {
      let percent: Int? = limits[key]?.string.flatMap { Int($0.dropLast()) }
      let replicas: Int = min(deployment.replicas, 1_000_000)
      return percent.map { min(max($0, 0), 100) * replicas }
        ?? min(max(limits[key]?.integer ?? 0, 0), 1) * 100
    }
    return hundredths("maxUnavailable") >= 100 || hundredths("maxSurge") == 0
  }

  /// Returns nil unless this DaemonSet controls the pod, and its node is not one of `absentNodes`.
  func member(_ pod: PodView, without absentNodes: Set<String>) -> (pod: NodePod, isNew: Bool)? {
    guard pod.controller?.uid == workload.uid, !absentNodes.contains(pod.destination ?? "") else {
      return nil
    }
    return (NodePod(pod), pod.annotation(Self.annotation) == podMark)
  }
}
