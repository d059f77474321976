// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Values

/// A client for EKS: clusters and their details.
package struct EKS: Sendable {
  let client: ServiceClient

  /// The details of a cluster that a node needs.
  package struct Cluster: Sendable, Equatable {
    package let name: String
    /// CREATING, ACTIVE, DELETING, FAILED, UPDATING or PENDING.
    package let status: String
    /// The minor release of Kubernetes, such as 1.31.
    package let version: Minor?
    /// The URL of the API server; nil while EKS creates the cluster.
    package let endpoint: String?
    /// PEM in base64; `CertificateAuthority.pem` decodes it.
    package let certificateAuthority: String?
    package let serviceCIDR: CIDR?
    /// CONFIG_MAP, API_AND_CONFIG_MAP or API; nil if EKS does not report it.
    package let authenticationMode: String?
    /// The networks outside AWS that may have nodes of the cluster; empty if there are none.
    package let remoteNodeNetworks: [CIDR]
  }

  /// Returns the names of the region's clusters, ten thousand at most.
  /// - Throws: `ServiceError`, `Failure`.
  package func clusters() async throws -> [String] {
    var names: [String] = []
    var token: String?
    for _ in 0..<100 {
      let request = HTTPRequest(
        "GET",
        client.endpoint,
        path: "/clusters",
        query: [.init("maxResults", "100")] + (token.map { [.init("nextToken", $0)] } ?? [])
      )
      let reply = try await client.send("ListClusters", request)
      let page = try client.decode(ClusterPage.self, "ListClusters", json: reply)
      names += page.clusters
      token = page.nextToken
      if token?.isEmpty ?? true { return names }
    }
    throw Failure(.step, "eks:ListClusters returned more than 100 pages")
  }

  /// Returns the details of a cluster.
  /// - Throws: `ServiceError` (`notFound` if it does not exist), `Failure`.
  package func cluster(_ name: String) async throws -> Cluster {
    let request = HTTPRequest("GET", client.endpoint, path: "/clusters/\(name.percentEncoded)")
    let reply = try await client.send("DescribeCluster", request)
    let answer = try client.decode(ClusterResponse.self, "DescribeCluster", json: reply).cluster
    return Cluster(
      name: answer.name,
      status: answer.status,
      version: answer.version.flatMap { Minor($0) },
      endpoint: answer.endpoint,
      certificateAuthority: answer.certificateAuthority?.data,
      serviceCIDR: answer.kubernetesNetworkConfig?.serviceCIDR,
      authenticationMode: answer.accessConfig?.authenticationMode,
      remoteNodeNetworks: (answer.remoteNetworkConfig?.remoteNodeNetworks ?? [])
        .flatMap { $0.cidrs ?? [] }.compactMap { CIDR($0) }
    )
  }
}

/// A cluster's CA certificate, in the formats that EKS and users provide.
package enum CertificateAuthority {
  /// PEM, whether it was given as PEM or as PEM in base64.
  /// - Throws: `Failure` (`invalidInput`) for anything else.
  package static func pem(_ text: String) throws -> String {
    let marker = "-----BEGIN CERTIFICATE-----"
    if text.contains(marker) { return text }
    let bare = text.filter { !$0.isWhitespace }
    guard let data = Data(base64Encoded: bare),
      let pem = String(validating: data, as: UTF8.self), pem.contains(marker)
    else {
      throw Failure(
        .invalidInput,
        "the certificate authority is neither PEM nor PEM in base64",
        remedy: "use the output of `aws eks describe-cluster --name CLUSTER --query"
          + " cluster.certificateAuthority.data`"
      )
    }
    return pem
  }
}

private struct ClusterPage: Decodable {
  let clusters: [String]
  let nextToken: String?
}

private struct ClusterResponse: Decodable {
  struct Authority: Decodable {
    let data: String?
  }
  struct Network: Decodable {
    let serviceIpv4Cidr: String?
    let serviceIpv6Cidr: String?
    let ipFamily: String?

    var serviceCIDR: CIDR? {
      (ipFamily == "ipv6" ? serviceIpv6Cidr : serviceIpv4Cidr).flatMap { CIDR($0) }
    }
  }
  struct Access: Decodable {
    let authenticationMode: String?
  }
  struct RemoteNetworks: Decodable {
    struct Nodes: Decodable {
      let cidrs: [String]?
    }
    let remoteNodeNetworks: [Nodes]?
  }
  struct Cluster: Decodable {
    let name: String
    let status: String
    let arn: String?
    let version: String?
    let endpoint: String?
    let certificateAuthority: Authority?
    let kubernetesNetworkConfig: Network?
    let accessConfig: Access?
    let remoteNetworkConfig: RemoteNetworks?
  }
  let cluster: Cluster
}
