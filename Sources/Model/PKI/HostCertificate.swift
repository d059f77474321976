// SPDX-License-Identifier: Apache-2.0

package import Essentials
package import Values
import X509

/// A user-provided host certificate, with its key.
///
/// It identifies the host to services outside the cluster. For the cluster's own certificates, see
/// `PKIStore`.
package struct HostCertificate: Sendable {
  package let credential: Credential
  /// A warning if less than a third of its lifetime is left.
  package let warning: Failure?

  /// Reads `HOST.crt` and `HOST.key` in `directory`.
  /// - Throws: `Failure` (`invalidInput`) if a file is missing or damaged, if the key belongs to
  ///   another certificate, or if the certificate is not valid at `now`.
  package init(of host: String, in directory: String, now: Date = Date()) throws {
    let path = "\(directory)/\(host).crt"
    let keyPath = "\(directory)/\(host).key"
    func fault(_ what: String, _ remedy: String) -> Failure {
      Failure(.invalidInput, host: host, what, remedy: remedy)
    }
    func read(_ path: String) throws -> [UInt8] {
      if let bytes = try PKIFiles.readNamed(path) { return bytes }
      throw fault("\(path) is missing", "save the host's certificate and its key in \(directory)")
    }
    let text = try read(path)
    let secret = try read(keyPath)
    guard let certificate = try? ParsedCertificate(pem: text) else {
      throw fault(
        "\(path) is not one certificate in PEM",
        "leave only the host's own certificate in the file, without CA certificates"
      )
    }
    guard let key = SigningKey(pem: secret) else {
      throw fault(
        "\(keyPath) is not one unencrypted private key in PEM",
        "save the host's key there: openssl pkey -in FILE -out \(keyPath)"
      )
    }
    guard key.publicKey == certificate.certificate.publicKey else {
      throw fault(
        "\(path) belongs to another key than \(keyPath)",
        "save a matching certificate and key"
      )
    }
    let facts = try PKIParser.facts(of: certificate, path: path)
    let end = facts.notAfter.ISO8601Format()
    let renewal = "save a new certificate there, and run `kubewright up`"
    guard now < facts.notAfter else { throw fault("\(path) expired on \(end)", renewal) }
    guard facts.notBefore <= now else {
      throw fault(
        "\(path) is not valid before \(facts.notBefore.ISO8601Format())",
        "check the clock of this machine"
      )
    }
    credential = Credential(certificate: certificate.pem, key: key.pem)
    let isAging = LeafCheck.renewal(of: facts) <= now
    warning = isAging ? fault("\(path) expires on \(end)", renewal) : nil
  }
}
