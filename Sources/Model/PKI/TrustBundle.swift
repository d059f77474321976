// SPDX-License-Identifier: Apache-2.0

import Essentials

/// The CA certificates in a PEM file, regardless of their order.
package struct TrustBundle: Sendable, Equatable {
  /// Each certificate in PEM.
  package let certificates: Set<String>

  package init(_ text: String) {
    certificates = Set(PEMText.blocks("CERTIFICATE", in: text))
  }

  package init(_ bytes: [UInt8]) {
    self.init(String(decoding: bytes, as: UTF8.self))
  }

  package func overlaps(_ other: Self) -> Bool {
    !certificates.isDisjoint(with: other.certificates)
  }

  /// Whether it has a CA that was made after all those of `other`.
  ///
  /// The start of validity decides, because a successor may expire before the CA that it replaces.
  package func succeeds(_ other: Self) -> Bool { newest > other.newest }

  private var newest: Date {
    certificates.compactMap { CertificateFacts(pem: Array($0.utf8))?.notBefore }.max()
      ?? .distantPast
  }
}
