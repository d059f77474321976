// SPDX-License-Identifier: Apache-2.0

import Values

/// How hosts outside AWS join an EKS cluster, as its hybrid nodes.
///
/// Each host either exchanges a certificate for AWS credentials through IAM Roles Anywhere, or is
/// registered in AWS Systems Manager.
package struct HybridSpec: Sendable, Equatable, Codable {
  /// The ARN of the trust anchor: the CA that signed the hosts' certificates.
  ///
  /// It is nil, like the profile and the certificates, if AWS Systems Manager gives credentials.
  package var trustAnchorARN: String?
  /// The profile of IAM Roles Anywhere.
  package var profileARN: String?
  /// The role of the nodes.
  package var roleARN: String = ""
  /// A directory with `NAME.crt` and `NAME.key` of each host, absolute or relative to the spec.
  package var certificates: String?

  /// Whether AWS Systems Manager gives the hosts their credentials, instead of IAM Roles Anywhere.
  package var usesSystemsManager: Bool { trustAnchorARN == nil }

  /// Returns the URL of the service that gives credentials to the hosts of a cluster in `region`.
  package func credentialService(in region: String) -> String {
    // The trust anchor may be in another region.
    let parts = trustAnchorARN?.split(separator: ":", omittingEmptySubsequences: false)
    let region = parts.map { $0.count > 3 ? String($0[3]) : "" } ?? region
    let service = usesSystemsManager ? "ssm" : "rolesanywhere"
    return "https://\(service).\(region).\(AWSPartition.of(region: region).suffix)"
  }
}
