// SPDX-License-Identifier: Apache-2.0

package import Values

/// The fields of a pod that matter when its node is drained or its kubelet restarts.
package struct NodePod: Sendable, Equatable {
  /// The controller that owns a pod and recreates it.
  package struct Controller: Sendable, Equatable {
    package let kind: String
    package let uid: String
  }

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
  package let controller: Controller?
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

  /// Returns the `workload` of the controller `owner`; `metadata` belongs to the controller or its
  /// pod.
  package static func workload(of owner: String, _ metadata: JSONValue?) -> String {
    let namespace: String = metadata?["namespace"]?.string ?? ""
    let hash: String = "-" + (metadata?["labels"]?["pod-template-hash"]?.string ?? "")
    return TerminalText.escape(
      "\(namespace)/\(owner.dropLast(owner.hasSuffix(hash) ? hash.count : 0))"
    )
  }

  /// Reads a Pod object.
  package init(_ pod: JSONValue) {
    let metadata = pod["metadata"]
    let spec = pod["spec"]
    name = metadata?["name"]?.string ?? ""
    uid = metadata?["uid"]?.string ?? ""
    namespace = metadata?["namespace"]?.string ?? ""
    node = spec?["nodeName"]?.string ?? ""
    let controller = (metadata?["ownerReferences"]?.array ?? [])
      .first { $0["controller"]?.bool == true }
    self.controller = controller.map {
      Controller(kind: $0["kind"]?.string ?? "", uid: $0["uid"]?.string ?? "")
    }
    created = metadata?["creationTimestamp"]?.string ?? ""
    isRunning = pod["status"]?["phase"]?.string == "Running"
    isStatic = metadata?["annotations"]?["kubernetes.io/config.mirror"] != nil
    isBound = isStatic || controller?["kind"]?.string == "DaemonSet"
    let completes: Bool = ["Never", "OnFailure"].contains(spec?["restartPolicy"]?.string)
    replicaOf = isBound || completes ? nil : controller?["uid"]?.string
    workload = Self.workload(of: controller?["name"]?.string ?? name, metadata)
    isFinished = ["Succeeded", "Failed"].contains(pod["status"]?["phase"]?.string)
    isLeaving = metadata?["deletionTimestamp"] != nil
    deadline = metadata?["deletionTimestamp"]?.string.flatMap(Timestamp.init(rfc3339:))
    // The kubelet's last step is to delete the pod again, without a grace period.
    awaitsFinalizer = metadata?["deletionGracePeriodSeconds"]?.integer == 0
    // Sidecars are init containers that keep running.
    let containers = ["containerStatuses", "initContainerStatuses"]
      .flatMap { pod["status"]?[$0]?.array ?? [] }
    hasEnded =
      isLeaving && !containers.isEmpty && containers.allSatisfy { $0["state"]?["running"] == nil }
    let readiness = pod["status"]?["conditions"]?.array.first { $0["type"] == "Ready" }
    isReady = readiness?["status"] == "True"
    readinessChanged = readiness?["lastTransitionTime"]?.string
    isProbed = ["containers", "initContainers"].flatMap { spec?[$0]?.array ?? [] }
      .contains { $0["readinessProbe"] != nil }
    isCrashing = containers.contains { $0["state"]?["waiting"]?["reason"] == "CrashLoopBackOff" }
    isUnschedulable = (pod["status"]?["conditions"]?.array ?? []).contains {
      $0["type"] == "PodScheduled" && ($0["status"] == "False" || $0["reason"] == "Unschedulable")
    }
    stableAt = containers.compactMap(Self.stableTime).max()
    mountsToken = (spec?["containers"]?.array ?? []).flatMap { $0["volumeMounts"]?.array ?? [] }
      .contains { $0["mountPath"] == "/var/run/secrets/kubernetes.io/serviceaccount" }
    claims = (spec?["volumes"]?.array ?? []).compactMap { [namespace] volume in
      volume["persistentVolumeClaim"]?["claimName"]?.string.map { "\(namespace)/\($0)" }
    }
    selectsHost = spec?["nodeSelector"]?["kubernetes.io/hostname"] != nil
    hasLocalData = (spec?["volumes"]?.array ?? []).contains {
      $0["emptyDir"] != nil && $0["emptyDir"]?["medium"]?.string != "Memory"
    }
    requests = (spec?["containers"]?.array ?? [])
      .reduce(NodeResources()) { $0 + NodeResources($1["resources"]?["requests"]) }
  }

  /// Returns when a container that has crashed counts as stable; nil if its last exit was no crash.
  ///
  /// An exit within 30 s is a crash. A longer run may have ended because the node went down, so it
  /// counts only after three or more restarts, and only up to ten minutes, when the kubelet resets
  /// its back-off.
  private static func stableTime(of container: JSONValue) -> Timestamp? {
    func time(_ value: JSONValue?) -> Timestamp? { value?.string.flatMap(Timestamp.init(rfc3339:)) }
    let last: JSONValue? = container["lastState"]?["terminated"]
    guard let start = time(last?["startedAt"]), let end = time(last?["finishedAt"]) else {
      return nil
    }
    let run: Int64 = max(0, end.seconds - start.seconds)
    let repeats: Bool =
      container["restartCount"]?.integer ?? 0 >= 3
      && ["Error", "OOMKilled"].contains(last?["reason"]?.string)
    guard run <= (repeats ? 600 : 30) else { return nil }
    return time(container["state"]?["running"]?["startedAt"])?.advanced(bySeconds: run + 30)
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
