// SPDX-License-Identifier: Apache-2.0

import Essentials
import X509

/// Compares a leaf certificate with its request.
enum LeafCheck {
  /// Returns why `leaf` must be issued again; empty if it is valid.
  ///
  /// Extra names and usages are accepted from an external CA, whose policies may add them. Extra
  /// organizations never are, because Kubernetes treats them as groups, which grant permissions.
  static func faults(
    of leaf: ParsedCertificate,
    saying facts: CertificateFacts,
    for request: LeafRequest,
    publicKey: Certificate.PublicKey,
    authority: Authority,
    signedHere: Bool,
    minutes: Int,
    now: Date
  ) -> [String] {
    var faults: [String] = []
    if leaf.certificate.publicKey != publicKey { faults.append("it belongs to another key") }
    if !leaf.isSigned(by: authority.certificate.certificate) {
      faults.append("the \(authority.name.rawValue) CA did not sign it")
    }
    if facts.isAuthority { faults.append("it is a CA certificate") }
    if facts.commonName != request.subject.commonName
      || Set(facts.organizations) != Set(request.subject.organizations)
    {
      faults.append("its subject is \(facts.subject) instead of \(request.subject)")
    }
    let wanted = Set(request.names.map(\.description))
    let present = Set(facts.names)
    let mayHaveMore = !signedHere || request.keepsNames
    if !wanted.isSubset(of: present) || !mayHaveMore && wanted != present {
      let missing = wanted.subtracting(present).sorted().map { "+\($0)" }
      let surplus = mayHaveMore ? [] : present.subtracting(wanted).sorted().map { "-\($0)" }
      faults.append("its names change: \((missing + surplus).joined(separator: " "))")
    }
    if !request.usages.isSubset(of: facts.usages) || signedHere && request.usages != facts.usages {
      faults.append("its usages change")
    }
    if facts.notAfter <= now {
      faults.append("it expired on \(facts.notAfter.ISO8601Format())")
    } else if signedHere, renewal(of: facts) <= now {
      faults.append("it expires on \(facts.notAfter.ISO8601Format())")
    }
    if faults.isEmpty, signedHere, !lasts(facts, minutes, under: authority) {
      let time: String =
        minutes.isMultiple(of: 60) ? "\(minutes / 60) h" : "\(minutes) min"
      faults.append("its lifetime changes to \(time)")
    }
    return faults
  }

  /// Whether a certificate has this lifetime, or the longest lifetime that its CA allows.
  private static func lasts(_ facts: CertificateFacts, _ minutes: Int, under authority: Authority)
    -> Bool
  {
    let wanted: Date = facts.notBefore + Issuance.backdating + Double(minutes) * 60
    let end: Date = min(wanted, authority.certificate.certificate.notValidAfter)
    // Allow for the backdating interval, because other signers do not backdate certificates.
    return abs(facts.notAfter.timeIntervalSince(end)) <= Issuance.backdating + 1
  }

  /// Returns the renewal time, when a third of the lifetime is left, so that a few runs of `up` a
  /// year are enough.
  static func renewal(of facts: CertificateFacts) -> Date {
    facts.notAfter - facts.notAfter.timeIntervalSince(facts.notBefore) / 3
  }
}
