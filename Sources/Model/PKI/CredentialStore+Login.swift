// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Spec

extension CredentialStore {
  /// Reads the keys and certificates, and renews the administrator's certificate if it is due.
  ///
  /// The administrator's certificate may expire years before the hosts' certificates. No host needs
  /// the renewed certificate, so it is not saved. If the CA cannot sign, the stored certificate is
  /// used.
  package func loadForLogin(cluster: ClusterSpec) async throws -> PKIOutcome {
    var stored: PKIOutcome = try await load(cluster: cluster)
    if let admin = await renewedAdmin(of: stored.bundle, in: cluster) {
      stored.bundle.leaves[.admin] = admin
    }
    return stored
  }

  /// Returns nil if the stored certificate is not due for renewal, or if the CA cannot sign.
  package func renewedAdmin(of stored: PKIBundle, in cluster: ClusterSpec) async -> Credential? {
    guard let facts = stored.leaves[.admin]?.facts, LeafCheck.renewal(of: facts) <= Date(),
      let drafted = try? await draft(cluster: cluster).bundle,
      let signer = drafted.authorities[.cluster], signer.key != nil,
      signer.certificate == stored.authorities[.cluster]?.certificate
    else { return nil }
    return drafted.leaves[.admin]
  }
}

extension Credential {
  /// nil if the certificate cannot be read.
  package var facts: CertificateFacts? { CertificateFacts(pem: Array(certificate.utf8)) }

  package var hasExpired: Bool { facts.map { $0.notAfter <= Date() } ?? false }
}
