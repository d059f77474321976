// SPDX-License-Identifier: Apache-2.0

/// Certificates in the state directory or of charts expire soon, or have expired.
enum CertificatesDue: Rule {
  static let name = "certificates-due"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.expiries + (evidence.api.value?.expiries ?? [])).map { expiry in
      let end = expiry.daysLeft < 0 ? "has expired" : "expires in \(expiry.daysLeft) days"
      return Finding(
        expiry.isLate ? .broken : .advice,
        .object(title: expiry.name),
        "the certificate \(expiry.name) \(end)",
        evidence: expiry.others > 0 ? ["\(expiry.others) more are due"] : [],
        explains: expiry.locksOut ? [.keys] : [],
        remedies: [expiry.remedy]
      )
    }
  }
}
