// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// Lets Services use a service network that has been enlarged.
///
/// From Kubernetes 1.33 on, Service addresses come from ServiceCIDR objects. The API server creates
/// the default object from its flag, and never changes it. Source:
/// pkg/controlplane/controller/defaultservicecidr.
package enum ServiceNetwork {
  private static let collection: String = "/apis/networking.k8s.io/v1/servicecidrs"
  package static let defaultPath: String = "\(collection)/kubernetes"

  package static func networks(of object: JSONValue?) -> [CIDR] {
    (object?["spec"]?["cidrs"]?.array ?? []).compactMap(\.string).compactMap { CIDR($0) }
  }

  /// Returns a ServiceCIDR for the spec's networks if they are wider than the default ones,
  /// `first`.
  package static func objects(_ cluster: ClusterSpec, beside first: [CIDR]) -> [ClusterObject] {
    let wanted: [CIDR] = cluster.network.serviceCIDRs.all
    guard !first.isEmpty, first != wanted, first.allSatisfy(cluster.network.hasServices) else {
      return []
    }
    // A ServiceCIDR's networks are immutable, so different networks need a different name.
    let text: String = cluster.network.serviceCIDRs.description
    let name: String = "kubewright-" + String(text.map { $0.isHexDigit ? $0 : "-" })
    return [
      ClusterObject(
        name: "servicecidr/\(name)",
        path: "\(collection)/\(name)",
        collection: collection,
        content: [
          "apiVersion": "networking.k8s.io/v1", "kind": "ServiceCIDR",
          "metadata": ["name": .string(name)],
          "spec": ["cidrs": .strings(wanted.map(\.description))],
        ],
        summary: "new",
        reason: "Lets services use all of network.serviceCIDR, which was smaller at first."
      )
    ]
  }
}

extension NetworkSpec {
  /// Whether all addresses of `network` are in the service network.
  package func hasServices(in network: CIDR) -> Bool {
    serviceCIDRs.all.contains { $0.contains(network.base) && $0.prefix <= network.prefix }
  }
}
