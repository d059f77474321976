// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Values

/// An OpenID Connect provider whose ID tokens the API servers accept.
package struct OIDCSpec: Sendable, Equatable {
  package var issuerURL: String = ""
  /// The audience of the tokens.
  package var clientID: String = ""
  /// The CAs of the issuer's certificate; nil: the CAs that the hosts trust.
  package var caFile: String?
  package var usernameClaim = "sub"
  /// The prefix that keeps the provider from impersonating Kubernetes' own users; empty for none.
  package var usernamePrefix = "oidc:"
  package var groupsClaim = "groups"
  /// Keeps the provider from naming a group such as `system:masters`; empty: none.
  package var groupsPrefix = "oidc:"
  /// Claims that a token must have, with their values.
  package var requiredClaims: [String: String] = [:]
}

/// Who holds the cluster CA's key and signs approved certificate signing requests.
package enum RequestSigner: String, Sendable, CaseIterable {
  case `operator`
  case controllerManager = "controller-manager"
}

/// Metrics of the services that do not run as pods, for Prometheus in the cluster.
package struct ComponentMetricsSpec: Sendable, Equatable {
  /// The Helm release name of kube-prometheus-stack, which its ServiceMonitors use to select
  /// services.
  package var release: String

  package init(release: String = "kube-prometheus-stack") {
    self.release = release
  }
}

extension ClusterSpec {
  /// The address of the API in user kubeconfigs.
  ///
  /// Nodes do not use the virtual IP, so they do not depend on keepalived.
  package var clientAddress: Endpoint {
    controlPlane.virtualIP.map { Endpoint(host: $0.description, port: controlPlane.port) }
      ?? apiAddress
  }

  /// Whether API servers get their authentication settings from a file instead of flags.
  package var hasAuthenticationFile: Bool {
    Catalog.standard.has(.anonymousPaths, at: kubernetes.version.minor)
      || controlPlane.oidc.count > 1
  }

  /// Whether the services on hosts expose their metrics to the cluster.
  package var showsMetrics: Bool { addons.componentMetrics != nil && controlPlane.eks == nil }
}

extension HostSpec {
  /// Returns the node's address of an IP family; nil if it has none.
  package func nodeIP(_ family: IPAddress.Family) -> IPAddress? {
    nodeIPs.all.first { $0.family == family }
  }
}
