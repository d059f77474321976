// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

/// The fields of a pod that matter when its node is drained or its kubelet restarts.
package struct NodePod: Sendable, Equatable {
  package let name: String
  /// Distinguishes the pod from a later pod with the same name.
  package let uid: String
  package let namespace: String
  package let node: String
  /// Whether the pod has finished, and only its API object remains.
  package let isFinished: Bool
  /// Whether the pod is a static pod.
  package let isStatic: Bool
  /// Whether the pod is tied to its node: a static pod or a DaemonSet pod.
  package let isBound: Bool
  package let controller: ObjectReference?
  /// The UID of its controller; nil for static pods, DaemonSet pods and pods that run to
  /// completion.
  package let replicaOf: String?
  /// `NAMESPACE/NAME` of its Deployment, or else of its controller.
  package let workload: String
  /// Whether the pod is terminating.
  package let isLeaving: Bool
  /// Whether the pod is terminating, and none of its containers runs any more.
  ///
  /// Kubelets of 1.20 keep the Pod object up to a minute longer, until they clean up its sandbox.
  /// Source: kubernetes/kubernetes issue 97288.
  package let hasEnded: Bool
  /// When the grace period of a terminating pod ends, by the API server's clock.
  private let deadline: Timestamp?
  /// Whether its kubelet has finished with a terminating pod, and only a finalizer keeps it.
  package let awaitsFinalizer: Bool
  /// Whether the pod is Ready, so that Services send it traffic.
  package let isReady: Bool
  /// When readiness last changed: `2026-01-31T12:00:00Z`.
  package let readinessChanged: String?
  /// Whether a container has a readiness probe.
  package let isProbed: Bool
  /// Whether a container is in a crash loop, and is waiting to be restarted.
  package let isCrashing: Bool
  /// Whether the scheduler has found no node for it.
  package let isUnschedulable: Bool
  /// Whether its phase is Running, which includes pods that crash.
  package let isRunning: Bool
  /// `2026-01-31T12:00:00Z`.
  package let created: String
  /// The time from which the pod no longer counts as crash-looping; nil if it has not crashed.
  ///
  /// By then, each container has run 30 s longer than it did before its last crash.
  private let stableAt: Timestamp?
  /// Whether a container mounts a service account token.
  package let mountsToken: Bool
  /// The PVCs that it uses, as `NAMESPACE/NAME`.
  package let claims: [String]
  /// Whether its `nodeSelector` names one host.
  package let selectsHost: Bool
  /// Whether the pod has a disk-backed emptyDir volume, whose data is local to its node.
  package let hasLocalData: Bool
  /// The requested CPUs, and memory in bytes.
  package let requests: NodeResources

  package var hasController: Bool { controller != nil }

  /// Whether the pod is ready, and not just between two crashes.
  package func works(at now: Timestamp) -> Bool {
    isReady && !isLeaving && stableAt ?? now <= now
  }

  /// Whether the pod is so far past its grace period that waiting does not help.
  ///
  /// The default margin covers the minute that kubelets of 1.20 may need; see `hasEnded`.
  package func isOverdue(at now: Timestamp, bySeconds margin: Int64 = 70) -> Bool {
    deadline.map { $0.advanced(bySeconds: margin) < now } ?? false
  }

  /// Whether the pod can run only on its current node, given the node-local claims `bound`.
  package func needsNode(_ bound: Set<String>) -> Bool {
    selectsHost || claims.contains(where: bound.contains)
  }

  /// Whether a drain evicts it.
  package var moves: Bool { !isFinished && !isBound && hasController }
  /// Whether the pod has a readiness probe, and has stayed ready since the observation `previous`.
  package func awaitsProbe(since previous: NodePod) -> Bool {
    isProbed && isReady && readinessChanged == previous.readinessChanged
  }
  /// `default/web-1`.
  package var title: String { TerminalText.escape("\(namespace)/\(name)") }

  /// Returns the `workload` of the controller `owner`, given its `templateHash`.
  static func workload(of owner: String, in namespace: String, hash: String?) -> String {
    let suffix: String = "-" + (hash ?? "")
    return TerminalText.escape(
      "\(namespace)/\(owner.dropLast(owner.hasSuffix(suffix) ? suffix.count : 0))"
    )
  }

  package init(_ pod: PodView) {
    name = pod.name
    uid = pod.uid
    namespace = pod.namespace
    node = pod.node ?? ""
    controller = pod.controller
    created = pod.created
    isRunning = pod.phase == .running
    isStatic = pod.isStatic
    isBound = pod.isStatic || pod.controller?.kind == "DaemonSet"
    let completes: Bool = ["Never", "OnFailure"].contains(pod.spec["restartPolicy"]?.string)
    replicaOf = isBound || completes || pod.controller?.uid == "" ? nil : pod.controller?.uid
    workload = Self.workload(of: pod.ownerName, in: namespace, hash: pod.templateHash)
    isFinished = pod.isFinished
    isLeaving = pod.isTerminating
    deadline = pod.deletionTime
    // The kubelet's last step is to delete the pod again, without a grace period.
    awaitsFinalizer = pod.metadata["deletionGracePeriodSeconds"] == 0
    let containers: [ContainerStatus] = pod.allStatuses
    hasEnded = isLeaving && !containers.isEmpty && !containers.contains(where: \.isRunning)
    isReady = pod.isReady
    readinessChanged = pod.condition("Ready")?.changed
    isProbed = (pod.containers + pod.initContainers).contains { $0["readinessProbe"] != nil }
    isCrashing = containers.contains { $0.wait?.reason == "CrashLoopBackOff" }
    let scheduled: ObjectCondition? = pod.condition("PodScheduled")
    isUnschedulable = scheduled?.isFalse == true || scheduled?.reason == "Unschedulable"
    stableAt = containers.compactMap(Self.stableTime).max()
    mountsToken = pod.containers.flatMap { $0["volumeMounts"]?.array ?? [] }
      .contains { $0["mountPath"] == "/var/run/secrets/kubernetes.io/serviceaccount" }
    claims = pod.claims.map { "\(pod.namespace)/\($0)" }
    selectsHost = pod.spec["nodeSelector"]?["kubernetes.io/hostname"] != nil
    hasLocalData = pod.volumes.compactMap { $0["emptyDir"] }.contains { $0["medium"] != "Memory" }
    requests = pod.containers
      .reduce(NodeResources()) { $0 + NodeResources($1["resources"]?["requests"]) }
  }

  /// Returns when a container that has crashed counts as stable; nil if its last exit was no crash.
  ///
  /// An exit within 30 s is a crash. A longer run may have ended because the node went down, so it
  /// counts only after three or more restarts, and only up to ten minutes, when the kubelet resets
  /// its back-off.
  private static func stableTime(of container: ContainerStatus) -> Timestamp? {
    guard container.isRunning, let last = container.previousExit, let start = last.start,
      let end = last.end
    else { return nil }
    let run: Int64 = max(0, end.seconds - start.seconds)
    let repeats: Bool =
      container.restarts >= 3
      && ["Error", "OOMKilled"].contains(last.reason)
    guard run <= (repeats ? 600 : 30) else { return nil }
    return container.startTime?.advanced(bySeconds: run + 30)
  }
}

/// CPUs and bytes of memory that a node has, or that pods request.
package struct NodeResources: Sendable, Equatable {
  package var cpus = 0.0
  package var memory = 0.0

  package init() {}

  /// Reads `{"cpu": "100m", "memory": "64Mi"}`.
  package init(_ list: JSONValue?) {
    cpus = Self.number(list?["cpu"]) ?? 0
    memory = Self.number(list?["memory"]) ?? 0
  }

  /// Reads a quantity: `100m`, `1.5`, `64Mi`, `1e3`.
  package static func number(_ value: JSONValue?) -> Double? {
    if case .number(let number) = value { return number }
    if let integer = value?.integer { return Double(integer) }
    return value?.string.flatMap(GoSyntax.quantity)
  }

  package static func + (left: Self, right: Self) -> Self {
    var sum = left
    sum.cpus += right.cpus
    sum.memory += right.memory
    return sum
  }

  package static func - (left: Self, right: Self) -> Self {
    var rest = left
    rest.cpus -= right.cpus
    rest.memory -= right.memory
    return rest
  }
}
