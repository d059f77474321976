// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

/// A pod that its kubelet has failed to start for some time.
package struct StuckPod: Sendable {
  /// The reasons of the events about a pod's cgroup and its sandbox.
  package static let sandboxReasons: [String] = [
    "FailedCreatePodSandBox", "FailedCreatePodContainer",
  ]

  let namespace: String
  /// The name of the pod's controller, or else of the pod.
  let owner: String
  let reason: String
  let message: String
  /// Whether the pod's sandbox needs nothing that only some nodes can provide.
  let isPlain: Bool

  var lacksSandbox: Bool { Self.sandboxReasons.contains(reason) }

  /// `reason` and `message` are those of the kubelet's event.
  package init(_ pod: PodView, reason: String, message: String) {
    let spec: JSONValue = pod.spec
    namespace = pod.namespace
    owner = pod.ownerName
    self.reason = reason
    self.message = message
    let security: JSONValue? = spec["securityContext"]
    let wishes: [JSONValue?] = [
      spec["runtimeClassName"], spec["hostUsers"], spec["setHostnameAsFQDN"],
      spec["hostnameOverride"], spec["resources"], spec["dnsConfig"], security?["sysctls"],
      security?["seLinuxOptions"], security?["seccompProfile"]?["localhostProfile"],
    ]
    // Runtimes refuse a sandbox that has a group and no user.
    let lacksUser: Bool = security?["runAsGroup"] != nil && security?["runAsUser"] == nil
    // CNI plugins take their options from annotations.
    let asksNetwork: Bool = pod.annotations.keys.contains { key in
      ["cni", "network", "bandwidth", "vpc.", "ipam"].contains { key.contains($0) }
    }
    isPlain =
      wishes.allSatisfy { $0 == nil } && !asksNetwork && !lacksUser
      && pod.containers.allSatisfy(Self.isPlain)
  }

  /// Whether the container has no hostPort, and a memory limit that leaves room for the runtime.
  ///
  /// The runtime needs some MiB within the pod's limit, and `100m` is a common typo for `100Mi`.
  private static func isPlain(_ container: JSONValue) -> Bool {
    let limit: String = container["resources"]?["limits"]?["memory"]?.string ?? "1G"
    let digits: Substring = limit.prefix(while: \.isNumber)
    let least: [Character?: Int] = [nil: 16 << 20, "k": 16000, "K": 16384, "M": 16, "G": 1, "T": 1]
    let hasRoom: Bool =
      least[limit.dropFirst(digits.count).first].map { Int(digits) ?? 0 >= $0 } ?? false
    return hasRoom && (container["ports"]?.array ?? []).allSatisfy { $0["hostPort"] == nil }
  }
}

/// A pod of one of the cluster's own DaemonSets that is not ready.
package struct SystemPod: Sendable {
  package enum State: Sendable {
    /// The pod crashes, or its image or configuration is missing.
    case failing
    case unready
    case creating
  }

  /// `NAMESPACE/NAME` of its DaemonSet.
  let workload: String
  /// Whether the pod uses the host's network, and so works without the pod network.
  let isAgent: Bool
  /// When its readiness last changed, in seconds since 1970.
  let since: Int
  let state: State
  let problem: Failure

  package init(_ pod: PodView, of workload: String, _ state: State, _ problem: Failure) {
    self.workload = workload
    self.state = state
    self.problem = problem
    isAgent = pod.usesHostNetwork
    since = pod.readinessChange
  }
}

/// A connection attempt into the pod network from a worker or one of its pods.
package struct TrafficProbe: Sendable {
  package let source: String
  /// Such as `the DNS pod at 10.244.1.2:53`.
  let target: String
  /// The host of the target pod; nil if the target is a Service.
  let host: String?
  let works: Bool
  let address: IPAddress?
  /// What the host has said about a failure.
  package var error: String = ""

  package init(
    from source: String,
    to target: String,
    on host: String?,
    at address: IPAddress? = nil,
    works: Bool
  ) {
    self.address = address
    self.source = source
    self.target = target
    self.host = host
    self.works = works
  }
}

extension KubernetesObject {
  /// When the condition Ready of a node or a pod last changed, in seconds since 1970.
  var readinessChange: Int {
    Int(condition("Ready")?.changeTime?.seconds ?? 0)
  }
}
