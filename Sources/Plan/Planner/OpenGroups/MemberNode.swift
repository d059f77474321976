// SPDX-License-Identifier: Apache-2.0

import Components
package import Manifests
package import Values

/// The state of a Node object.
package struct MemberNode: Sendable, Equatable {
  /// What shows that the machine is off.
  package enum Departure: Sendable {
    /// The machine has said so in its present boot, after its pods ended.
    case notice
    /// A person or a cloud controller has tainted the silent node.
    case taint
  }

  /// Source: kubernetes.io/docs/reference/labels-annotations-taints.
  private static let taints: [String] = [
    "node.kubernetes.io/out-of-service", "node.cloudprovider.kubernetes.io/shutdown",
  ]

  package let address: IPAddress?
  /// When the kubelet stopped reporting its status; nil while it reports.
  package let silentSince: Timestamp?
  /// False for a node that a kubelet has registered again after its removal.
  package let hasSubnet: Bool
  /// nil while the node is Ready.
  package var unreadySince: Timestamp?
  package var departure: Departure?
  package var hasAttachedVolumes: Bool = false
  /// Whether somebody other than Kubewright has cordoned the node.
  package var isCordoned: Bool = false
  package var created: Timestamp?

  package init(address: IPAddress?, silentSince: Timestamp?, hasSubnet: Bool = true) {
    self.hasSubnet = hasSubnet
    self.address = address
    self.silentSince = silentSince
    unreadySince = silentSince
  }

  /// Reads a Node object.
  package init(_ node: NodeView, address: IPAddress?) {
    let ready: ObjectCondition? = node.condition("Ready")
    self.address = address
    hasSubnet = !node.podCIDRs.isEmpty
    unreadySince = node.isReady ? nil : ready?.changeTime
    silentSince = ready?.isUnknown == true ? unreadySince : nil
    hasAttachedVolumes = ["volumesAttached", "volumesInUse"].contains {
      node.status[$0]?.array.isEmpty == false
    }
    created = node.creationTime
    if Self.hasGivenNotice(node) {
      departure = .notice
    } else if silentSince != nil, node.taints.contains(where: { Self.taints.contains($0.key) }) {
      departure = .taint
    }
  }

  /// Whether the machine has said in its present boot that it shuts down.
  package static func hasGivenNotice(_ node: NodeView) -> Bool {
    guard let boot = node.bootID, !boot.isEmpty else { return false }
    return node.annotation(MemberScripts.notice) == boot
  }

  /// Whether the kubelet has stopped reporting, even if Kubernetes has not noticed yet.
  package var isSilent: Bool { silentSince != nil || departure != nil }
}
