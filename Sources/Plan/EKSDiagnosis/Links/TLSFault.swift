// SPDX-License-Identifier: Apache-2.0

/// A certificate or TLS error, recognized by curl's message.
enum TLSFault: Equatable {
  case unknownIssuer
  case wrongName
  case expired
  case notYetValid
  case badAuthorityFile
  case handshake

  /// Parts of the messages; curl uses exit code 60 for all these errors, and 51 before 7.62.
  ///
  /// The sources are crypto/x509/x509_txt.c and curl's lib/vtls/openssl.c for OpenSSL, the
  /// SEC_ERROR and SSL_ERROR texts in CentOS 7's curl for NSS, and lib/vtls/gtls.c for GnuTLS.
  private static let words: [(Self, [String])] = [
    (.notYetValid, ["not yet valid", "not activated yet", "not yet been activated"]),
    (.expired, ["has expired", "certificate expired", "expiration date has passed", "(-8181)"]),
    (
      .wrongName,
      [
        "does not match target", "no alternative certificate subject name",
        "requested domain name does not match", "(-12276)", "Hostname mismatch",
        "IP address mismatch", "no matching subject name",
      ]
    ),
    (
      .unknownIssuer,
      [
        "unable to get local issuer", "unable to get issuer", "self signed certificate",
        "self-signed certificate", "issuer is not recognized", "not trusted by the user",
        "(-8179)", "(-8172)", "certificate verification failed", "unable to verify the first",
        "certificate signature failure",
      ]
    ),
  ]

  init?(exitCode: Int, message: String) {
    for (fault, words) in Self.words where words.contains(where: { message.contains($0) }) {
      self = fault
      return
    }
    switch exitCode {
    case 51: self = .wrongName
    case 60: self = .unknownIssuer
    case 77: self = .badAuthorityFile
    case 35, 53, 54, 55, 56, 58, 59, 66, 83: self = .handshake
    default: return nil
    }
  }
}
