// SPDX-License-Identifier: Apache-2.0

package import Values

/// The details of a cluster that a machine can discover, and the source of each.
package struct ClusterDiscovery: Sendable, Equatable {
  /// Known values, which discovery does not request again.
  package struct Known: Sendable, Equatable {
    package var cluster: String?
    /// The URL of the API server.
    package var endpoint: String?
    /// PEM, or PEM in base64.
    package var certificateAuthority: String?
    package var serviceNetwork: CIDR?

    package init(
      cluster: String? = nil,
      endpoint: String? = nil,
      certificateAuthority: String? = nil,
      serviceNetwork: CIDR? = nil
    ) {
      self.cluster = cluster
      self.endpoint = endpoint
      self.certificateAuthority = certificateAuthority
      self.serviceNetwork = serviceNetwork
    }
  }

  /// A value that was found, or the reason why it is missing.
  package struct Finding: Sendable, Equatable, Codable {
    package let name: String
    package var value: String?
    /// The reason for a missing value.
    package var problem: String?
    /// Such as "given", "instance metadata" or "eks:DescribeCluster".
    package let source: String
  }

  package let cluster: String
  package let region: Region
  package let endpoint: String
  /// PEM.
  package let certificateAuthority: String
  /// Nil if EKS was not asked.
  package let version: Minor?
  package let serviceNetwork: CIDR?
  /// The networks outside AWS that may have nodes of the cluster; nil if EKS was not asked.
  package let remoteNodeNetworks: [CIDR]?
  /// All values in a fixed order, for text or JSON output.
  package let findings: [Finding]
}

extension ClusterDiscovery {
  /// Discovers the values that `known` lacks.
  ///
  /// - Throws: `Failure`: no cluster found, cluster not ready, or missing credentials or
  ///   permissions.
  package init(_ known: Known, context: AWSContext) async throws {
    var search = ClusterSearch(known: known, context: context)
    self = try await search.run()
  }
}
