// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Keeps Services from being allocated the etcd, API server or kubelet port as a node port.
///
/// The API server picks node ports at random, and gives each to one service only. A service that
/// kube-proxy ignores therefore reserves these ports.
package enum ReservedNodePorts {
  package static let name: String = "kubewright-reserved-ports"

  static func objects(_ cluster: ClusterSpec) -> [ClusterObject] {
    let ports = cluster.reservedNodePorts.map { port -> JSONValue in
      [
        "name": "port-\(port)", "protocol": "TCP", "port": .integer(port),
        "nodePort": .integer(port),
      ]
    }
    guard !ports.isEmpty else { return [] }
    let collection = "/api/v1/namespaces/kube-system/services"
    let service: JSONValue = [
      "apiVersion": "v1", "kind": "Service",
      "metadata": [
        "name": .string(name), "namespace": "kube-system",
        "labels": ["service.kubernetes.io/service-proxy-name": "none"],
      ],
      "spec": ["type": "NodePort", "ports": .array(ports)],
    ]
    return [
      ClusterObject(
        name: "service/\(name)",
        path: "\(collection)/\(name)",
        collection: collection,
        content: service,
        summary: "new",
        reason: "Holds the node ports that the hosts use themselves, so that no service gets them."
      )
    ]
  }
}
