// SPDX-License-Identifier: Apache-2.0

/// The required content of a leaf certificate.
package struct LeafRequest: Sendable, Equatable {
  package var name: LeafName
  /// The CA that signs it.
  package var authority: AuthorityName
  package var subject: LeafSubject
  /// Subject alternative names without duplicates, in order; empty for a client-only certificate.
  package var names: [SubjectName] = []
  package var usages: Set<LeafUsage>
  /// Whether a certificate that is reissued with new names keeps its previous names until its next
  /// renewal.
  ///
  /// `up` updates the API servers before the workers, which use the previous endpoint in the
  /// meantime.
  package var keepsNames: Bool = false
}

/// The subject of a certificate, which Kubernetes reads as a user (common name) with groups.
///
/// https://kubernetes.io/docs/reference/access-authn-authz/authentication/#x509-client-certs
package struct LeafSubject: Sendable, Hashable, CustomStringConvertible {
  package var commonName: String
  package var organizations: [String]

  package init(_ commonName: String, organizations: [String] = []) {
    self.commonName = commonName
    self.organizations = organizations
  }

  /// `O=system:nodes, CN=system:node:worker-1`.
  package var description: String {
    (organizations.map { "O=\($0)" } + ["CN=\(commonName)"]).joined(separator: ", ")
  }
}

/// An extended key usage of a leaf.
package enum LeafUsage: String, Sendable, CaseIterable {
  case server
  case client
}
