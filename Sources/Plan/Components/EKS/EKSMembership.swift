// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Spec
package import Values

/// The details of an EKS cluster that one of its workers needs.
package struct EKSMembership: Sendable, Equatable, Codable {
  package var cluster: String
  package var region: String
  /// `https://….eks.amazonaws.com`.
  package var endpoint: String
  /// The CA certificate in PEM.
  package var authority: String
  /// The service network; if nil, the cluster DNS address is EKS's usual default.
  package var serviceNetwork: CIDR?
  package var authenticator: EKSSpec.Authenticator
  package var chosenCloudProvider: EKSSpec.CloudProvider?
  package var ec2Endpoint: String?
  package var stsEndpoint: String?
  /// The maximum number of pods on this host; nil if its instance type is not known.
  package var maxPods: Int?
  /// The Kubernetes release on the cluster's workers.
  package var version: KubernetesVersion?
  /// The minor of its control plane; nil if EKS was not asked.
  package var clusterMinor: Minor?
  /// The hybrid node settings; nil if the workers are EC2 instances.
  package var hybrid: HybridSpec?
  /// The networks from which the cluster accepts hybrid nodes; nil if EKS was not asked.
  package var remoteNodeNetworks: [CIDR]?

  package init(
    cluster: String,
    region: String,
    endpoint: String,
    authority: String,
    serviceNetwork: CIDR? = nil,
    authenticator: EKSSpec.Authenticator = .iam,
    chosenCloudProvider: EKSSpec.CloudProvider? = nil,
    ec2Endpoint: String? = nil,
    stsEndpoint: String? = nil,
    maxPods: Int? = nil,
    version: KubernetesVersion? = nil,
    clusterMinor: Minor? = nil,
    hybrid: HybridSpec? = nil,
    remoteNodeNetworks: [CIDR]? = nil
  ) {
    self.cluster = cluster
    self.region = region
    self.endpoint = endpoint
    self.authority = authority
    self.serviceNetwork = serviceNetwork
    self.authenticator = authenticator
    self.chosenCloudProvider = chosenCloudProvider
    self.ec2Endpoint = ec2Endpoint
    self.stsEndpoint = stsEndpoint
    self.maxPods = maxPods
    self.version = version
    self.clusterMinor = clusterMinor
    self.hybrid = hybrid
    self.remoteNodeNetworks = remoteNodeNetworks
  }

  /// Whether nodes, pods and services have IPv6 addresses.
  package var isIPv6: Bool { serviceNetwork?.family == .ipv6 }

  /// Returns the cloud provider of the spec, or else the one that EKS nodes of the minor use.
  ///
  /// It is nil for hybrid nodes, which have none. The in-tree provider reports IPv4 addresses only.
  package func cloudProvider(at minor: Minor) -> EKSSpec.CloudProvider? {
    guard hybrid == nil else { return nil }
    let isExternal = isIPv6 || Catalog.standard.fact(.eksCloudProvider, at: minor) == "external"
    let usual: EKSSpec.CloudProvider = isExternal ? .external : .inTree
    return chosenCloudProvider ?? usual
  }
}

extension EKSSpec.CloudProvider {
  /// The value of the kubelet's flag.
  var flag: String { self == .inTree ? "aws" : "external" }
}
