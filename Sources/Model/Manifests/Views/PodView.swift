// SPDX-License-Identifier: Apache-2.0

package import Values

/// A Pod, or the template of a workload's pods.
package struct PodView: KubernetesObject {
  package enum Phase: String, Sendable {
    case pending = "Pending"
    case running = "Running"
    case succeeded = "Succeeded"
    case failed = "Failed"
    case unknown = "Unknown"
  }

  package let json: JSONValue

  package init(_ json: JSONValue) { self.json = json }

  /// nil until the pod is scheduled.
  package var node: String? { spec["nodeName"]?.string }
  package var usesHostNetwork: Bool { spec["hostNetwork"] == true }
  package var runtimeClass: String? { spec["runtimeClassName"]?.string }
  package var priorityClass: String? { spec["priorityClassName"]?.string }
  package var tolerations: [JSONValue] { spec["tolerations"]?.array ?? [] }
  package var containers: [JSONValue] { spec["containers"]?.array ?? [] }
  package var initContainers: [JSONValue] { spec["initContainers"]?.array ?? [] }
  package var volumes: [JSONValue] { spec["volumes"]?.array ?? [] }
  package var hostPaths: [String] { volumes.compactMap { $0["hostPath"]?["path"]?.string } }

  /// The names of the PersistentVolumeClaims that it uses, which are in its namespace.
  package var claims: [String] {
    volumes.compactMap { $0["persistentVolumeClaim"]?["claimName"]?.string }
  }

  /// The name of its controller, or else its own.
  package var ownerName: String { controller.flatMap { $0.name.isEmpty ? nil : $0.name } ?? name }

  /// The node of a DaemonSet's pod, which only its affinity names until it is scheduled.
  package var destination: String? {
    let affinity: JSONValue? = spec["affinity"]?["nodeAffinity"]
    let required: JSONValue? = affinity?["requiredDuringSchedulingIgnoredDuringExecution"]
    return node ?? required?["nodeSelectorTerms"]?[0]?["matchFields"]?[0]?["values"]?[0]?.string
  }

  /// Whether this is the mirror of a static pod.
  package var isStatic: Bool { annotation("kubernetes.io/config.mirror") != nil }

  package var phase: Phase? { status["phase"]?.string.flatMap(Phase.init) }
  /// Whether the pod has ended, and only its API object remains.
  package var isFinished: Bool { phase == .succeeded || phase == .failed }
  /// Why the kubelet has refused or evicted the pod.
  package var message: String? { status["message"]?.string }
  package var address: String? { status["podIP"]?.string }

  package var containerStatuses: [ContainerStatus] { statuses("containerStatuses") }
  /// The statuses of the init containers, which include sidecars, and then of the others.
  package var allStatuses: [ContainerStatus] {
    statuses("initContainerStatuses") + containerStatuses
  }
  package var ephemeralStatuses: [ContainerStatus] { statuses("ephemeralContainerStatuses") }

  private func statuses(_ key: String) -> [ContainerStatus] {
    (status[key]?.array ?? []).map(ContainerStatus.init)
  }
}

/// What a kubelet reports about a container.
package struct ContainerStatus: Sendable {
  /// Why a container has not started.
  package struct Wait: Sendable {
    package let reason: String?
    package let message: String?
  }

  /// The end of one run of a container.
  package struct Exit: Sendable {
    package let code: Int?
    package let reason: String?
    package let message: String?
    package let start: Timestamp?
    package let end: Timestamp?

    fileprivate init(_ json: JSONValue) {
      code = json["exitCode"]?.integer
      reason = json["reason"]?.string
      message = json["message"]?.string
      start = json["startedAt"]?.time
      end = json["finishedAt"]?.time
    }
  }

  private let json: JSONValue

  fileprivate init(_ json: JSONValue) { self.json = json }

  private var state: JSONValue { json["state"] ?? .null }

  package var name: String { json["name"]?.string ?? "" }
  package var image: String { json["image"]?.string ?? "" }
  /// `containerd://…`; nil until the runtime has created the container.
  package var id: String? { json["containerID"]?.string }
  package var restarts: Int { json["restartCount"]?.integer ?? 0 }
  package var isRunning: Bool { state["running"] != nil }
  /// Whether the container runs, and its readiness probe fails.
  package var isUnready: Bool { isRunning && json["ready"] == false }
  /// When the running or terminated container started: `2026-01-31T12:00:00Z`.
  package var started: String? { (state["running"] ?? state["terminated"])?["startedAt"]?.string }

  package var startTime: Timestamp? { started.flatMap(Timestamp.init(rfc3339:)) }

  package var wait: Wait? {
    state["waiting"].map { Wait(reason: $0["reason"]?.string, message: $0["message"]?.string) }
  }

  /// nil unless the container is terminated.
  package var exit: Exit? { state["terminated"].map(Exit.init) }
  /// The end of the run before the current one.
  package var previousExit: Exit? { json["lastState"]?["terminated"].map(Exit.init) }
}
