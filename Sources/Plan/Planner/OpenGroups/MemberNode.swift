// SPDX-License-Identifier: Apache-2.0

import Components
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
  private static let taints: [JSONValue?] = [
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
  package init(_ node: JSONValue, address: IPAddress?) {
    func time(_ value: JSONValue?) -> Timestamp? {
      value?.string.flatMap { Timestamp(rfc3339: $0) }
    }
    let status: JSONValue? = node["status"]
    let ready: JSONValue? = status?["conditions"]?.array.first { $0["type"] == "Ready" }
    self.address = address
    hasSubnet = node["spec"]?["podCIDR"]?.string != nil
    unreadySince = ready?["status"] == "True" ? nil : time(ready?["lastTransitionTime"])
    silentSince = ready?["status"] == "Unknown" ? unreadySince : nil
    hasAttachedVolumes = ["volumesAttached", "volumesInUse"].contains {
      status?[$0]?.array.isEmpty == false
    }
    created = time(node["metadata"]?["creationTimestamp"])
    let boot: String = status?["nodeInfo"]?["bootID"]?.string ?? ""
    let taints: [JSONValue] = node["spec"]?["taints"]?.array ?? []
    if !boot.isEmpty, node["metadata"]?["annotations"]?[MemberScripts.notice]?.string == boot {
      departure = .notice
    } else if silentSince != nil, taints.contains(where: { Self.taints.contains($0["key"]) }) {
      departure = .taint
    }
  }

  /// Whether the kubelet has stopped reporting, even if Kubernetes has not noticed yet.
  package var isSilent: Bool { silentSince != nil || departure != nil }
}
