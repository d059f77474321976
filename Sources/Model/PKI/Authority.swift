// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import SwiftASN1
import X509

/// A certificate authority (CA) with its certificate, and its key if Kubewright has it.
struct Authority: Sendable {
  let name: AuthorityName
  let certificate: ParsedCertificate
  /// nil for an external CA.
  let key: SigningKey?

  var credential: Credential {
    Credential(certificate: certificate.pem, key: key?.pem)
  }

  /// Returns a self-signed certificate for `key`.
  static func certify(
    _ name: AuthorityName,
    key: SigningKey,
    hours: Int,
    issuance: Issuance
  ) throws -> ParsedCertificate {
    let now = issuance.now()
    let subject = try DistinguishedName { CommonName(name.commonName) }
    let certificate = try Certificate(
      version: .v3,
      serialNumber: Certificate.SerialNumber(bytes: issuance.serial()),
      publicKey: key.publicKey,
      notValidBefore: now.addingTimeInterval(-Issuance.backdating),
      notValidAfter: min(now.addingTimeInterval(Double(hours) * 3600), Issuance.endOfTime),
      issuer: subject,
      subject: subject,
      extensions: try Certificate.Extensions {
        // A path length of 0 forbids intermediate CAs, so even a leaf with keyCertSign could not
        // issue valid certificates.
        Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
        Critical(KeyUsage(digitalSignature: true, keyCertSign: true, cRLSign: true))
        SubjectKeyIdentifier(hash: key.publicKey)
      },
      issuerPrivateKey: key.key
    )
    return try ParsedCertificate(certificate)
  }

  /// Signs a leaf; returns nil for an external CA.
  func sign(
    _ request: LeafRequest,
    publicKey: Certificate.PublicKey,
    minutes: Int,
    issuance: Issuance
  ) throws -> ParsedCertificate? {
    try sign(request.content(for: publicKey), seconds: minutes * 60, issuance: issuance)
  }

  func sign(_ leaf: LeafContent, seconds: Int, issuance: Issuance) throws -> ParsedCertificate? {
    guard let key else { return nil }
    let issuer = certificate.certificate
    return try Self.issue(
      leaf,
      seconds: seconds,
      issuance: issuance,
      signer: key,
      issuer: (issuer.subject, issuer.notValidAfter, try issuer.keyIdentifier)
    )
  }

  /// Returns a placeholder for dry runs, signed by the leaf's own key.
  static func placeholder(
    for request: LeafRequest,
    key: SigningKey,
    issuance: Issuance
  ) throws -> ParsedCertificate {
    try issue(
      request.content(for: key.publicKey),
      seconds: 3600,
      issuance: issuance,
      signer: key,
      issuer: (
        request.subject.distinguishedName, Issuance.endOfTime,
        SubjectKeyIdentifier(hash: key.publicKey).keyIdentifier
      )
    )
  }

  private static func issue(
    _ leaf: LeafContent,
    seconds: Int,
    issuance: Issuance,
    signer: SigningKey,
    issuer: (name: DistinguishedName, end: Date, identifier: ArraySlice<UInt8>)
  ) throws -> ParsedCertificate {
    let now = issuance.now()
    let certificate = try Certificate(
      version: .v3,
      serialNumber: Certificate.SerialNumber(bytes: issuance.serial()),
      publicKey: leaf.publicKey,
      notValidBefore: now.addingTimeInterval(-Issuance.backdating),
      notValidAfter: min(now.addingTimeInterval(Double(seconds)), issuer.end),
      issuer: issuer.name,
      subject: leaf.subject.distinguishedName,
      extensions: try Certificate.Extensions(
        [.init(BasicConstraints.notCertificateAuthority, critical: true)]
          + leaf.extensions + [
            .init(SubjectKeyIdentifier(hash: leaf.publicKey), critical: false),
            .init(AuthorityKeyIdentifier(keyIdentifier: issuer.identifier), critical: false),
          ]
      ),
      issuerPrivateKey: signer.key
    )
    return try ParsedCertificate(certificate)
  }
}

extension AuthorityName {
  /// The same name as in kubeadm.
  var commonName: String {
    switch self {
    case .cluster: "kubernetes"
    case .etcd: "etcd-ca"
    case .frontProxy: "front-proxy-ca"
    }
  }
}

extension Certificate {
  /// The identifier that the CA's leaf certificates must refer to (RFC 5280 4.2.1.1).
  fileprivate var keyIdentifier: ArraySlice<UInt8> {
    get throws {
      try extensions.subjectKeyIdentifier?.keyIdentifier
        ?? SubjectKeyIdentifier(hash: publicKey).keyIdentifier
    }
  }
}
