// SPDX-License-Identifier: Apache-2.0

import SwiftASN1
import X509
import _CryptoExtras

extension LeafSubject {
  var distinguishedName: DistinguishedName {
    DistinguishedName(
      organizations.map {
        RelativeDistinguishedName(
          .init(type: .RDNAttributeType.organizationName, utf8String: $0)
        )
      } + [
        RelativeDistinguishedName(
          .init(type: .RDNAttributeType.commonName, utf8String: commonName)
        )
      ]
    )
  }
}

/// The parts of a certificate that do not depend on its CA.
struct LeafContent {
  let subject: LeafSubject
  let publicKey: Certificate.PublicKey
  let extensions: [Certificate.Extension]
}

extension LeafRequest {
  func content(for publicKey: Certificate.PublicKey) throws -> LeafContent {
    let extensions = try Self.extensions(for: publicKey, usages: usages, names: names)
    return LeafContent(subject: subject, publicKey: publicKey, extensions: extensions)
  }

  /// Returns the extensions for usages and names.
  static func extensions(
    for publicKey: Certificate.PublicKey,
    usages: Set<LeafUsage>,
    names: [SubjectName]
  ) throws -> [Certificate.Extension] {
    // Only the RSA key exchange encrypts with the certificate's key.
    let isRSA = _RSA.Signing.PublicKey(publicKey) != nil
    let extended = try ExtendedKeyUsage(
      LeafUsage.allCases.filter(usages.contains).map {
        switch $0 {
        case .server: ExtendedKeyUsage.Usage.serverAuth
        case .client: .clientAuth
        }
      }
    )
    var extensions: [Certificate.Extension] = [
      try .init(KeyUsage(digitalSignature: true, keyEncipherment: isRSA), critical: true),
      try .init(extended, critical: false),
    ]
    if !names.isEmpty {
      extensions.append(
        try .init(SubjectAlternativeNames(names.map(\.generalName)), critical: false)
      )
    }
    return extensions
  }

  /// Returns the signing request for an external CA.
  func signingRequest(key: SigningKey) throws -> CertificateSigningRequest {
    let extensions = try Certificate.Extensions(content(for: key.publicKey).extensions)
    return try CertificateSigningRequest(
      version: .v1,
      subject: subject.distinguishedName,
      privateKey: key.key,
      attributes: .init([.init(ExtensionRequest(extensions: extensions))])
    )
  }
}
