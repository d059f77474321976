// SPDX-License-Identifier: Apache-2.0

/// A host has missed a certificate renewal.
enum CertificateExpired: HostRule {
  static let name = "certificate-expired"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    guard !sample.expiredCertificates.isEmpty else { return [] }
    return [
      Finding(
        .broken,
        .host(host.name),
        "its certificates have expired",
        evidence: sample.expiredCertificates,
        repair: Remedies.up,
        remedies: []
      )
    ]
  }
}
