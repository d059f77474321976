// SPDX-License-Identifier: Apache-2.0

import Facts
package import Spec
package import Values

/// The result of a host's attempt to connect to the spec's API endpoint.
package enum EndpointStatus: Sendable, Equatable {
  /// An API server of this cluster.
  case ours
  /// A server with a certificate that the cluster's CA did not sign, and the certificate's
  /// description.
  case foreign(String)
  /// No server.
  case silent
  /// The name cannot be resolved.
  case unresolved

  /// Returns the error for this result; nil for `ours`.
  package func failure(of endpoint: Endpoint, apiPort: Int, seenBy host: String) -> Failure? {
    func fault(_ what: String, why: String? = nil, _ remedy: String) -> Failure {
      Failure(
        .preflight,
        host: host,
        what,
        why: why,
        remedy: "\(remedy); or remove spec.controlPlane.endpoint: nodes then use all "
          + "control-plane hosts"
      )
    }
    return switch self {
    case .ours: nil
    case .foreign(let certificate):
      fault(
        "another server answers at the endpoint \(endpoint)",
        why: "its certificate is not this cluster's: \(certificate)",
        "correct spec.controlPlane.endpoint, or have the load balancer pass TLS through to the "
          + "API servers"
      )
    case .silent:
      fault(
        "no server answers at the endpoint \(endpoint)",
        "check that the load balancer or virtual address forwards to the control-plane hosts, port "
          + "\(apiPort) (controlPlane.apiPort)"
      )
    case .unresolved:
      fault(
        "cannot resolve the endpoint \(endpoint.host)",
        "add it to DNS or to the hosts' system.hostAliases"
      )
    }
  }
}

extension ObservedState {
  /// The errors if the API endpoint is the previous address of a control-plane host.
  var previousEndpointBlockers: [Failure] {
    guard let endpoint = cluster.controlPlane.endpoint, let address = IPAddress(endpoint.host),
      address != cluster.controlPlane.virtualIP,
      !facts.values.contains(where: { $0.addresses.contains(address) })
    else { return [] }
    return cluster.hosts(with: .controlPlane).filter { previousAddresses[$0.name] == address }.map {
      Failure(
        .preflight,
        "controlPlane.endpoint \(endpoint) is the previous address of \($0.name)",
        why: "no node would reach the API there",
        remedy: "set controlPlane.endpoint to "
          + "\(Endpoint(host: $0.nodeIP.description, port: endpoint.port)), or remove it"
      )
    }
  }
}
