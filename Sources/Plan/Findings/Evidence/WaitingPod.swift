// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

/// A pod that has been Pending for longer than it would be in a healthy cluster.
package struct WaitingPod: Sendable {
  package enum Awaited: Sendable, Equatable {
    case scheduler
    /// The kubelet has not reported that it knows the pod.
    case kubelet(node: String)
    /// The pod needs nothing but these images, and starts at once if its node has them.
    case runtime(node: String, images: [String])
  }

  /// How long a controller, the scheduler or a kubelet may take to react.
  package static let patience: Int64 = 30

  /// `NAMESPACE/NAME`.
  package let name: String
  package let awaited: Awaited

  package var node: String? {
    switch awaited {
    case .scheduler: nil
    case .kubelet(let node), .runtime(let node, _): node
    }
  }

  /// Returns nil for a pod that is new, or that may be waiting for its own dependencies.
  package init?(_ pod: PodView, at now: Timestamp) {
    let scheduled: ObjectCondition? = pod.condition("PodScheduled")
    let since: Timestamp? = scheduled?.changeTime ?? pod.creationTime
    guard !pod.isTerminating, Self.isOld(since, at: now) else { return nil }
    name = pod.qualifiedName
    guard let node = pod.node else {
      // A scheduling attempt or a scheduling gate sets this condition.
      guard scheduled == nil, pod.spec["schedulerName"] == "default-scheduler",
        pod.spec["resourceClaims"] == nil
      else { return nil }
      awaited = .scheduler
      return
    }
    guard pod.status["startTime"] != nil else {
      awaited = .kubelet(node: node)
      return
    }
    let containers: [JSONValue] = pod.containers
    guard Self.needsOnlyImages(pod),
      !containers.contains(where: { $0["imagePullPolicy"] == "Always" }),
      pod.containerStatuses.allSatisfy(Self.waitsForRuntime)
    else { return nil }
    let pulled: [JSONValue] = containers.filter { $0["imagePullPolicy"] != "Never" }
    awaited = .runtime(node: node, images: pulled.compactMap { $0["image"]?.string })
  }

  /// Whether a time is longer ago than `patience`.
  package static func isOld(_ time: Timestamp?, at now: Timestamp) -> Bool {
    time.map { $0.advanced(bySeconds: patience) < now } ?? false
  }

  /// Whether `node` is the only possible reason why the pod has not started.
  ///
  /// `pods` are the pods on it.
  package func isDelayed(by node: NodeView, with pods: [PodView], at now: Timestamp) -> Bool {
    let isBusy: Bool = pods.flatMap(\.containerStatuses).contains {
      $0.restarts == 0 && $0.started != nil && !Self.isOld($0.startTime, at: now)
    }
    guard case .runtime(_, let images) = awaited else { return !isBusy }
    let present: [String] = node.images
    return !isBusy
      && images.allSatisfy { image in present.contains { $0 == image || $0.hasSuffix("/\(image)") }
      }
  }

  private static func needsOnlyImages(_ pod: PodView) -> Bool {
    let hasSimpleVolumes: Bool = pod.volumes.allSatisfy { volume in
      volume["emptyDir"] != nil || volume["downwardAPI"] != nil
        || volume["name"]?.string?.hasPrefix("kube-api-access-") == true
        // Before Kubernetes 1.21, the token is in a Secret.
        || volume["name"]?.string?.hasPrefix(
          "\(pod.spec["serviceAccountName"]?.string ?? "")-token-"
        )
          == true
    }
    // A container counts as being created until its postStart hook has ended.
    let hasHook: Bool = pod.containers.contains {
      $0["lifecycle"]?["postStart"] != nil
    }
    return hasSimpleVolumes && !hasHook && pod.spec["initContainers"] == nil
      && pod.spec["resourceClaims"] == nil && StuckPod(pod, reason: "", message: "").isPlain
  }

  private static func waitsForRuntime(_ container: ContainerStatus) -> Bool {
    let waiting: ContainerStatus.Wait? = container.wait
    // Other errors at this step may come from the image, such as an unknown user.
    return waiting?.reason == "ContainerCreating"
      || waiting?.reason == "CreateContainerError"
        && KnownError.ofImageStore.contains { waiting?.message?.contains($0) == true }
  }
}

extension WorkloadView {
  /// Whether the controller manager has yet to observe a Deployment's change, or to create its
  /// first pod.
  package var awaitsController: Bool {
    let isRefused: Bool = conditions.contains { $0.isFalse && $0.reason == "ReplicaSetCreateError" }
    guard !isTerminating, !isRefused else { return false }
    guard isObserved else { return true }
    // A quota or a policy that refuses the pods leaves the condition ReplicaFailure.
    let reasons: [String?] = conditions.filter(\.isTrue).map(\.reason)
    return generation == 1 && replicas != 0 && status["replicas"] == nil
      && reasons == ["NewReplicaSetCreated"]
  }
}
