// SPDX-License-Identifier: Apache-2.0

package import Values

/// The details of an Amazon EKS cluster that its workers need.
///
/// Kubewright looks up the properties that are nil.
package struct EKSSpec: Sendable, Equatable {
  /// Its name; nil: from the instance's tag `kubernetes.io/cluster/NAME`.
  package var cluster: String?
  /// `eu-west-1`; nil: from the environment, the profile or the instance.
  package var region: String?
  /// `https://….eks.amazonaws.com`.
  package var endpoint: String?
  /// The CA certificate: PEM, or PEM in base64.
  package var certificateAuthority: String?
  /// The network of its services, which determines the address of the cluster's DNS.
  package var serviceCIDR: CIDR?
  /// The credential plugin of the kubelet.
  package var authenticator: Authenticator
  /// The cloud provider; nil for the provider that EKS's own nodes use at that minor.
  package var cloudProvider: CloudProvider?
  /// The maximum number of pods on a node; nil: the number of pod addresses of the instance type.
  package var maxPods: Int?
  /// How the VPC CNI assigns addresses, which determines how many pods a node can have.
  package var podAddresses: PodAddresses = .secondary
  package var instanceMetadata: MetadataVersions = .any
  /// URLs of AWS services to use instead of the region's own (private endpoints, tests).
  package var endpoints: ServiceEndpoints
  /// For hosts outside AWS; nil: the hosts are EC2 instances.
  package var hybrid: HybridSpec?

  package init(
    cluster: String? = nil,
    region: String? = nil,
    endpoint: String? = nil,
    certificateAuthority: String? = nil,
    authenticator: Authenticator = .iam,
    cloudProvider: CloudProvider? = nil,
    maxPods: Int? = nil,
    endpoints: ServiceEndpoints = ServiceEndpoints(),
    hybrid: HybridSpec? = nil
  ) {
    self.cluster = cluster
    self.region = region
    self.endpoint = endpoint
    self.certificateAuthority = certificateAuthority
    self.authenticator = authenticator
    self.cloudProvider = cloudProvider
    self.maxPods = maxPods
    self.endpoints = endpoints
    self.hybrid = hybrid
  }

  /// A credential plugin of the kubelet.
  package enum Authenticator: Sendable, Equatable, Codable {
    /// kubernetes-sigs/aws-iam-authenticator, which Kubewright installs.
    case iam
    /// `kubewright eks token`, which Kubewright installs.
    case kubewright
    /// `aws eks get-token` of the host's AWS CLI.
    case awsCLI
    /// An executable on the host that takes the cluster's name as its last argument.
    case program(String)
  }

  /// The component that sets the addresses and zones of nodes.
  package enum CloudProvider: String, Sendable, CaseIterable, Codable {
    /// The cloud controller manager that EKS runs.
    case external
    /// The kubelet's in-tree AWS provider, available up to 1.26.
    case inTree = "in-tree"
  }

  /// How the VPC CNI allocates pod addresses.
  package enum PodAddresses: String, Sendable, CaseIterable, Codable {
    case secondary
    case prefixes
    case customSecondary = "custom-secondary"
    case customPrefixes = "custom-prefixes"
  }

  /// The instance metadata service (IMDS) versions that Kubewright may use.
  package enum MetadataVersions: String, Sendable, CaseIterable, Codable {
    case any
    case v2
  }

  /// Custom AWS service endpoints; nil selects the region's default.
  package struct ServiceEndpoints: Sendable, Equatable {
    package var eks: String?
    package var ec2: String?
    package var sts: String?
  }
}
