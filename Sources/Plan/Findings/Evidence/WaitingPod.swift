// SPDX-License-Identifier: Apache-2.0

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
  package init?(_ pod: JSONValue, at now: Timestamp) {
    let metadata: JSONValue? = pod["metadata"]
    let spec: JSONValue? = pod["spec"]
    let status: JSONValue? = pod["status"]
    let scheduled: JSONValue? = status?["conditions"]?.array.first { $0["type"] == "PodScheduled" }
    let since: JSONValue? = scheduled?["lastTransitionTime"] ?? metadata?["creationTimestamp"]
    guard metadata?["deletionTimestamp"] == nil, Self.isOld(since, at: now) else { return nil }
    name = "\(metadata?["namespace"]?.string ?? "")/\(metadata?["name"]?.string ?? "")"
    guard let node = spec?["nodeName"]?.string else {
      // A scheduling attempt or a scheduling gate sets this condition.
      guard scheduled == nil, spec?["schedulerName"] == "default-scheduler",
        spec?["resourceClaims"] == nil
      else { return nil }
      awaited = .scheduler
      return
    }
    guard status?["startTime"] != nil else {
      awaited = .kubelet(node: node)
      return
    }
    let containers: [JSONValue] = spec?["containers"]?.array ?? []
    guard Self.needsOnlyImages(pod),
      !containers.contains(where: { $0["imagePullPolicy"] == "Always" }),
      (status?["containerStatuses"]?.array ?? []).allSatisfy(Self.waitsForRuntime)
    else { return nil }
    let pulled: [JSONValue] = containers.filter { $0["imagePullPolicy"] != "Never" }
    awaited = .runtime(node: node, images: pulled.compactMap { $0["image"]?.string })
  }

  /// Whether a time is longer ago than `patience`.
  package static func isOld(_ time: JSONValue?, at now: Timestamp) -> Bool {
    time?.string.flatMap(Timestamp.init(rfc3339:)).map { $0.advanced(bySeconds: patience) < now }
      ?? false
  }

  /// Whether `node` is the only possible reason why the pod has not started.
  ///
  /// `node` is the Node object, and `pods` are the pods on it.
  package func isDelayed(by node: JSONValue, with pods: [JSONValue], at now: Timestamp) -> Bool {
    let containers: [JSONValue] = pods.flatMap { $0["status"]?["containerStatuses"]?.array ?? [] }
    let isBusy: Bool = containers.contains { container in
      let state: JSONValue? = container["state"]?["running"] ?? container["state"]?["terminated"]
      return container["restartCount"] == 0 && state?["startedAt"]?.string != nil
        && !Self.isOld(state?["startedAt"], at: now)
    }
    guard case .runtime(_, let images) = awaited else { return !isBusy }
    let present: [String] = (node["status"]?["images"]?.array ?? []).flatMap {
      ($0["names"]?.array ?? []).compactMap(\.string)
    }
    return !isBusy
      && images.allSatisfy { image in present.contains { $0 == image || $0.hasSuffix("/\(image)") }
      }
  }

  private static func needsOnlyImages(_ pod: JSONValue) -> Bool {
    let spec: JSONValue? = pod["spec"]
    let hasSimpleVolumes: Bool = (spec?["volumes"]?.array ?? []).allSatisfy { volume in
      volume["emptyDir"] != nil || volume["downwardAPI"] != nil
        || volume["name"]?.string?.hasPrefix("kube-api-access-") == true
        // Before Kubernetes 1.21, the token is in a Secret.
        || volume["name"]?.string?.hasPrefix("\(spec?["serviceAccountName"]?.string ?? "")-token-")
          == true
    }
    // A container counts as being created until its postStart hook has ended.
    let hasHook: Bool = (spec?["containers"]?.array ?? []).contains {
      $0["lifecycle"]?["postStart"] != nil
    }
    return hasSimpleVolumes && !hasHook && spec?["initContainers"] == nil
      && spec?["resourceClaims"] == nil && StuckPod(pod, reason: "", message: "").isPlain
  }

  private static func waitsForRuntime(_ container: JSONValue) -> Bool {
    let waiting: JSONValue? = container["state"]?["waiting"]
    // Other errors at this step may come from the image, such as an unknown user.
    return waiting?["reason"] == "ContainerCreating"
      || waiting?["reason"] == "CreateContainerError"
        && KnownError.ofImageStore.contains { waiting?["message"]?.string?.contains($0) == true }
  }
}

extension JSONValue {
  /// Whether the controller manager has yet to observe a Deployment's change, or to create its
  /// first pod.
  package var awaitsController: Bool {
    let generation: Int = self["metadata"]?["generation"]?.integer ?? 0
    let status: JSONValue? = self["status"]
    let isRefused: Bool = conditions(with: "False").contains {
      $0["reason"] == "ReplicaSetCreateError"
    }
    guard self["metadata"]?["deletionTimestamp"] == nil, !isRefused else { return false }
    if status?["observedGeneration"]?.integer ?? 0 < generation { return true }
    // A quota or a policy that refuses the pods leaves the condition ReplicaFailure.
    let reasons: [JSONValue?] = conditions(with: "True").map { $0["reason"] }
    return generation == 1 && self["spec"]?["replicas"] != 0 && status?["replicas"] == nil
      && reasons == ["NewReplicaSetCreated"]
  }
}
