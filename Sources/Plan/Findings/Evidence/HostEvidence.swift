// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Manifests
package import PKI
package import Spec
package import Values

/// The evidence collected about one host.
package struct HostEvidence: Sendable {
  /// Whether kube-proxy has written its rules since it started.
  package enum ServiceRules: Sendable {
    /// Also if the host has no kube-proxy, or cannot query it.
    case written
    case pending
    /// Every attempt has failed.
    case failed
  }

  package internal(set) var spec: HostSpec
  @Boxed package var answer = Response<HostSample>.unasked
  @Boxed package var member = Response<MemberEvidence>.unasked
  /// Has a value if the host's API server is ready.
  package var server = Response<Void>.unasked
  @Boxed package var node: NodeEvidence?
  package var serviceRules: ServiceRules = .written
  /// Whether its kubelet has renewed its lease since the SSH login failed.
  package var renewsLease: Bool = false
  /// Describes the other etcd cluster that the host's data belongs to.
  package var strayData: String?
  /// Why the host has not joined its EKS cluster.
  package var joinFaults: [Failure] = []
  /// The CAs that an EKS worker trusts, and those of its cluster; nil if either is unknown.
  package var eksAuthorities: (trusted: TrustBundle, published: TrustBundle)?
  /// The last errors of each unit whose log a finding needs.
  package var logs: [String: [String]] = [:]
  /// The errors of the steps that have just failed on the host.
  package var failedSteps: [String] = []
  /// The host's facts now and at the last `up`.
  @Boxed package var facts: HostFacts?
  @Boxed package var recordedFacts: HostFacts?
  /// The results of the preflight checks of `up` for this host.
  package var conflicts: [HostConflict] = []
  /// Read only if something is broken there.
  package var changes: HostChanges = HostChanges()

  package init(_ spec: HostSpec) { self.spec = spec }

  package var name: String { spec.name }
  package var sample: HostSample? { answer.value }
  package var fault: Failure? { if case .failed(let failure) = answer { failure } else { nil } }
  /// Only the recorded facts have the name of an EKS node, because a probe does not ask AWS.
  var nodeName: String { recordedFacts?.nodeName ?? name }
  var etcd: Subsystem { .service(binary: "etcd", name) }

  /// Returns nil if the host does not answer, or should not have this component.
  package func runs(_ binary: String) -> Bool? {
    sample?.units["\(binary).service"].map { $0.state == "active" && $0.reply != .silent }
  }

  /// Whether any Kubernetes or etcd service runs; the container runtime does not count, because
  /// other software may use it.
  package var runsKubernetes: Bool { HostService.all().contains { runs($0.binary) == true } }
}

/// The result of a preflight check that `up` runs before it changes a host.
package struct HostConflict: Sendable {
  package enum Kind: Sendable {
    /// The host lacks one of its node's IP addresses.
    case address
    case space
    /// The conflict breaks the host or its pods.
    case breaking
    case doubt
  }

  let kind: Kind
  let failure: Failure

  package init(_ kind: Kind, _ failure: Failure) {
    self.kind = kind
    self.failure = failure
  }
}

/// The status that an etcd member reports.
package struct MemberEvidence: Sendable {
  package var hasLeader = true
  /// Whether any member has raised the alarm NOSPACE.
  package var isFull = false
  /// Whether any member has raised the CORRUPT alarm.
  package var isCorrupt = false
  /// The hash of its data, which is read only during that alarm.
  package var hash: Digest?
  /// In bytes, like the quota.
  package var usedSize = 0
  var quota: Int
  /// The peer URLs of all members.
  package var peers: [String] = []

  /// Prefers the quota in `metrics`, because the spec's quota may not be in effect yet.
  package init(metrics: [UInt8], quota: Int) {
    let lines = metrics.split(separator: 0x0A)
    func value(_ name: String) -> Int? {
      let start = Array("etcd_\(name) ".utf8)
      let text = lines.first { $0.starts(with: start) }?.dropFirst(start.count)
      return text.flatMap { Double(String(decoding: $0, as: UTF8.self)) }.flatMap {
        $0 >= 0 ? Int(exactly: $0) : nil
      }
    }
    self.quota = value("server_quota_backend_bytes").flatMap { $0 > 0 ? $0 : nil } ?? quota
  }

  package var usedPercent: Int { usedSize / max(1, quota / 100) }
  package var isCrowded: Bool { usedPercent > 75 }
}

/// The status of a node in the API.
package struct NodeEvidence: Sendable {
  package enum Cordon: Sendable {
    case byRun
    case byUser
  }

  package var isReady = true
  package var lacksNetwork = false
  package var reason = ""
  package var cordon: Cordon?
  /// The messages of conditions such as DiskPressure.
  var pressures: [String: String] = [:]
  /// Why the API server gets no answer from the kubelet.
  package var proxyError: Failure?
  package var subnets: [CIDR] = []
  /// The keys of its labels.
  let labels: Set<String>
  /// The pods that wait only for the kubelet, if the kubelet is not starting any other pod either.
  package var waitingPods: [String] = []
  /// The pod network's message in the condition NetworkUnavailable.
  let networkError: String?
  /// When its readiness last changed, in seconds since 1970.
  let since: Int
  /// When it registered, in seconds since 1970.
  let created: Int
  /// Whether it waits for a cloud controller manager.
  package let isUninitialized: Bool
  let providerID: String?
  package let deletion: APIEvidence.StuckNode?
  package var stuckPods: [StuckPod] = []
  package var systemPods: [SystemPod] = []
  /// The recent warnings about the node itself, the newest first.
  package var warnings: [String] = []

  /// Reads the conditions of a Node object.
  package init(_ node: NodeView) {
    since = node.readinessChange
    deletion = APIEvidence.StuckNode(node)
    labels = Set(node.labels.keys)
    created = Int(node.creationTime?.seconds ?? 0)
    isUninitialized = node.taints.contains { $0.key == CloudProvider.taintKey }
    providerID = node.providerID
    subnets = node.podCIDRs.compactMap(CIDR.init)
    networkError = node.condition("NetworkUnavailable").flatMap {
      $0.isTrue ? $0.message ?? "" : nil
    }
    for condition in node.conditions where condition.isTrue {
      guard NodePressure.kinds[condition.type] != nil else { continue }
      pressures[condition.type] = condition.message ?? ""
    }
  }
}
