// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// Why a pod does not run, and what to do about it.
package struct PodProblem: Sendable, Equatable {
  package enum Kind: Sendable, Equatable {
    /// Its image cannot be pulled.
    case image(String)
    /// A container is in a crash loop.
    case crash(container: String)
    /// The pod needs something that is missing: a Secret, a ConfigMap, a command.
    case configuration
    /// Its node has not started a container yet.
    case creating
    /// The pod fits on no node.
    case unschedulable
    /// The pod runs, and its readiness probe fails.
    case unready(container: String)
  }

  package let kind: Kind
  package let pod: String
  package let namespace: String
  package let node: String?
  /// The message of the kubelet or the scheduler.
  package private(set) var message: String
  /// Whether the kubelet's next attempt must fail too; nil if it has not said why it backs off.
  private(set) var isFinal: Bool? = false
  /// Whether the problem is the result of an earlier pull, after which the kubelet backs off.
  package private(set) var awaitsNextPull: Bool = false

  /// Returns nil if the pod runs, or has no known problem.
  package init?(_ pod: PodView) {
    self.pod = pod.name
    namespace = pod.namespace
    node = pod.node
    let containers: [ContainerStatus] = pod.allStatuses
    for container in containers {
      guard let waiting = container.wait, let reason = waiting.reason else { continue }
      var message = waiting.message ?? reason
      switch reason {
      case "ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull",
        "RegistryUnavailable", "ImageInspectError":
        kind = .image(container.image)
        awaitsNextPull = reason == "ImagePullBackOff"
        isFinal = Self.isFinal(reason, PullError(message), of: pod)
        message = PullError(message).reason
      case "CrashLoopBackOff":
        let end = container.previousExit
        // If the runtime did not see the container exit, the host has rebooted and this is not a
        // crash. containerd then reports the reason Unknown, and CRI-O the exit code -1.
        guard end?.reason != "Unknown", end?.code != -1 else {
          kind = .creating
          message = "its node has restarted and is restarting the pod"
          break
        }
        kind = .crash(container: container.name)
        isFinal = true
        let code = end?.code.map { "exit code \($0)" }
        message = [code, end?.reason].compactMap(\.self).joined(separator: ", ")
      case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
        kind = .configuration
        isFinal = !(Self.passing + Self.awaitingObjects).contains { message.contains($0) }
      default: continue
      }
      self.message = Self.line(message)
      return
    }
    if let scheduled = pod.condition("PodScheduled"), scheduled.reason == "Unschedulable" {
      kind = .unschedulable
      message = TerminalText.escape(scheduled.message ?? "it fits on no node")
      return
    }
    let isCreated = containers.contains { $0.isRunning || $0.exit != nil }
    if node != nil, !isCreated, pod.phase == .pending {
      kind = .creating
      message = "its containers have not been created yet"
      return
    }
    guard let unready = containers.first(where: \.isUnready) else { return nil }
    kind = .unready(container: unready.name)
    message = "its readiness probe fails"
  }

  /// Returns the message as one line, because CRI-O passes on its runtime's line breaks.
  private static func line(_ message: String) -> String {
    TerminalText.escape(message.split(whereSeparator: \.isNewline).joined(separator: " "))
  }

  /// Transient errors that a kubelet reports while it has no connection to the API, or its
  /// container runtime is slow.
  ///
  /// The kubelet retries automatically. Source: kubelet_pods.go, secret_manager.go and
  /// remote_runtime.go.
  private static let passing = [
    "have not yet been read", "timed out waiting", "deadline exceeded", "is reserved for",
  ]

  /// The errors about a Secret or ConfigMap, which an operator may still create or fill.
  ///
  /// Source: makeEnvironmentVariables in kubelet_pods.go.
  private static let awaitingObjects: [String] = ["secret \"", "configmap \"", "couldn't find key"]

  private static func isFinal(_ state: String, _ error: PullError, of pod: PodView) -> Bool? {
    if ["InvalidImageName", "ErrImageNeverPull"].contains(state) { return true }
    switch error.cause {
    case .authority, .plainHTTP, .missing: return true
    // An operator may still create the pod's pull secret.
    case .login, .blocked: return pod.spec["imagePullSecrets"]?[0] == nil
    case .throttled: return false
    // Older kubelets add no reason after the quoted image.
    case .other: return state == "ImagePullBackOff" && !error.reason.contains("\": ") ? nil : false
    }
  }

  /// Whether the pod itself is at fault, rather than a node that is slow, full or absent.
  package var isLasting: Bool {
    switch kind {
    case .image, .crash: true
    case .configuration: !Self.passing.contains { message.contains($0) }
    case .creating, .unschedulable, .unready: false
    }
  }

  /// Returns the problem with the reason from an event.
  ///
  /// During the kubelet's back-off, only the event has the registry's response. Sandbox and volume
  /// failures are also explained only in events.
  package func told(by event: String) -> Self {
    var problem = self
    switch kind {
    case .image where message.hasPrefix("Back-off"): problem.message = PullError(event).reason
    case .creating: problem.message = Self.line(event)
    default: break
    }
    return problem
  }

  package var description: String {
    let place = "\(namespace)/\(pod)" + (node.map { " on \($0)" } ?? "")
    return switch kind {
    case .image(let image): "\(place) cannot pull \(TerminalText.escape(image)): \(message)"
    case .crash(let container): "\(place) crashes (container \(container)): \(message)"
    case .configuration: "\(place) cannot start: \(message)"
    case .creating: "\(place) has not started: \(message)"
    case .unschedulable: "\(place) has no node: \(message)"
    case .unready: "\(place) is not ready: \(message)"
    }
  }

  package var remedy: String {
    switch kind {
    case .image: PullError(message).remedy
    // A node pulls the sandbox (pause) image first, so registry problems can appear before any
    // container is created.
    case .creating where message.contains("failed to pull") || message.contains("pulling image"):
      PullError(message).remedy
    case .crash: "kubectl logs -n \(namespace) \(pod) --previous"
    case .unready: "kubectl logs -n \(namespace) \(pod)"
    case .configuration, .creating, .unschedulable: "kubectl describe pod -n \(namespace) \(pod)"
    }
  }
}
