// SPDX-License-Identifier: Apache-2.0

import SwiftASN1
import Values
import X509

/// Reads a user's file of CA certificates.
package enum AuthorityBundle {
  /// Returns the certificates in PEM, without other text.
  /// - Throws: `Failure` (`invalidInput`) if the file has no certificate, or anything else, such as
  ///   a key, which must not reach the hosts.
  package static func read(_ bytes: [UInt8], path: String) throws -> String {
    func fault(_ why: String, _ remedy: String) -> Failure {
      Failure(.invalidInput, "\(path) is not a file of CA certificates", why: why, remedy: remedy)
    }
    let documents = (try? PEMDocument.parseMultiple(pemString: PEMText.cleaned(bytes))) ?? []
    guard !documents.isEmpty else {
      throw fault(
        "it contains no certificate in PEM",
        "convert a certificate in DER: openssl x509 -inform der -in FILE -out \(path)"
      )
    }
    if let other = documents.first(where: { $0.discriminator != "CERTIFICATE" }) {
      throw fault(
        "it contains a \(other.discriminator)",
        "leave only certificates in the file: it is copied to hosts"
      )
    }
    for document in documents where (try? Certificate(pemDocument: document)) == nil {
      throw fault("a certificate in it is damaged", "copy the file from its source again")
    }
    return documents.map { $0.pemString + "\n" }.joined()
  }
}
