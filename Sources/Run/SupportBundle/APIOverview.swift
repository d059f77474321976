// SPDX-License-Identifier: Apache-2.0

import Values

/// The parts of API objects that a support bundle keeps: their state, and never their spec or
/// annotations.
enum APIOverview: String, CaseIterable {
  case nodes
  case pods = "kube-system-pods"
  case events = "warning-events"

  var path: String {
    switch self {
    case .nodes: "/api/v1/nodes"
    case .pods: "/api/v1/namespaces/kube-system/pods"
    case .events: "/api/v1/events?fieldSelector=type%3DWarning"
    }
  }

  /// The maximum number of objects.
  var limit: Int { self == .nodes ? 5000 : 2000 }

  /// The fields to keep.
  private var fields: [String] {
    switch self {
    case .nodes:
      [
        "metadata.name", "metadata.labels", "spec.unschedulable", "spec.taints", "spec.podCIDRs",
        "status.conditions", "status.addresses", "status.allocatable", "status.nodeInfo",
      ]
    case .pods:
      [
        "metadata.name", "spec.nodeName", "status.phase", "status.conditions",
        "status.initContainerStatuses", "status.containerStatuses",
      ]
    case .events:
      [
        "lastTimestamp", "count", "involvedObject.kind", "involvedObject.namespace",
        "involvedObject.name", "reason", "message",
      ]
    }
  }

  func summary(of item: JSONValue) -> JSONValue {
    .ordered(
      fields.compactMap { field in
        let keys = field.split(separator: ".").map(String.init)
        let value = keys.reduce(Optional(item)) { $0?[$1] }
        return value.map { (key: keys.last ?? field, value: $0) }
      }
    )
  }
}
