// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// The state of a node in the API.
package struct NodeStatus: Sendable, Equatable, Codable {
  package var name: String
  package var ready: Bool
  /// The kubelet's message about its readiness.
  package var reason: String
  /// When the kubelet last reported: `2026-01-31T12:00:00Z`.
  package var reported: String?
  package var kubeletVersion: String
  package var runtime: String
  package var architecture: String
  /// The kernel release, as `uname -r` prints it.
  package var kernel: String
  /// With two IP families, a pair: `10.244.0.0/24,fd00:10:244::/64`.
  package var podCIDR: String?
  /// The node's address in the cluster, of any type; a pair with dual stack.
  package var internalIP: String?
  /// The first address of each type, such as `ExternalIP`; nil without a provider ID.
  package var addressByType: [String: String]?
  package var providerID: String?
  /// Whether new pods may run there.
  package var isSchedulable: Bool
  /// The taints that repel pods: `key=value:NoSchedule`.
  package var taints: Set<String>
  /// Whether Kubewright cordoned the node, and has to uncordon it.
  package var isDrained: Bool
  /// How many pods its kubelet accepts.
  package var maxPods: Int?

  /// Whether the node stays cordoned after a run.
  package var isCordonedByOthers: Bool { !isSchedulable && !isDrained }

  /// Whether only its pod network is missing.
  package var lacksNetwork: Bool { !ready && reason.contains("NetworkReady=false") }

  package init(_ node: NodeView) {
    let condition: ObjectCondition? = node.condition("Ready")
    name = node.name
    ready = node.isReady
    reason = condition?.message ?? "the kubelet has not reported yet"
    reported = condition?.reported
    kubeletVersion = node.kubeletVersion
    runtime = node.runtime
    architecture = node.architecture
    kernel = node.kernel
    let capacity: String? = node.status["capacity"]?["pods"]?.string
    maxPods = capacity.flatMap { Int($0.replacing("k", with: "000")) }
    let subnets: [String] = node.podCIDRs
    podCIDR = subnets.isEmpty ? nil : subnets.joined(separator: ",")
    isSchedulable = node.isSchedulable
    // Kubernetes itself sets taints of this domain while a node is unhealthy.
    taints = Set(
      node.taints
        .filter { $0.effect != "PreferNoSchedule" && !$0.key.hasPrefix("node.kubernetes.io/") }
        .map { "\($0.key)=\($0.value):\($0.effect)" }
    )
    isDrained = DrainAnnotation.cordons(node)
    let addresses: [String] = node.clusterAddresses
    internalIP = subnets.count > 1 ? addresses.joined(separator: ",") : addresses.first
    providerID = node.providerID
    if providerID != nil, !node.addresses.isEmpty {
      addressByType = Dictionary(node.addresses.map { ($0.type, $0.address) }) { first, _ in first }
    }
  }
}
