// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values
import X509

/// Uses the cluster's CA to sign certificates that are not stored in the state directory: user
/// certificates, and certificates requested through the API.
package struct ClusterSigner: Sendable {
  private let authority: Authority
  private let settings: PKISpec
  private let issuance: Issuance

  /// The minimum lifetime in seconds; Kubernetes rounds shorter lifetimes up to it.
  private static let shortest = 600

  /// - Throws: `Failure` (`state`) if `bundle` lacks the key of the cluster's CA.
  package init(_ bundle: PKIBundle, settings: PKISpec, issuance: Issuance = .system) throws {
    let credential = try bundle.clusterSigner()
    authority = Authority(
      name: .cluster,
      certificate: try ParsedCertificate(pem: Array(credential.certificate.utf8)),
      key: SigningKey(pem: credential.key.reveal())
    )
    self.settings = settings
    self.issuance = issuance
  }

  /// Returns a new key with a client certificate, which expires no later than the CA.
  package func credential(of user: LeafSubject, hours: Int) throws -> Credential {
    let key = try SigningKey.generate(settings.algorithm)
    let usages = try LeafRequest.extensions(for: key.publicKey, usages: [.client], names: [])
    return Credential(
      certificate: try sign(user, key.publicKey, usages, seconds: hours * 3600),
      key: key.pem
    )
  }

  /// Returns the certificate lifetime for a request, in seconds.
  package func lifetime(of request: SigningRequest.Content) -> Int {
    min(max(request.lifetime ?? .max, Self.shortest), settings.leafHours * 3600)
  }

  /// Returns the certificate for a request, in PEM.
  package func certificate(for request: SigningRequest.Content) throws -> String {
    let has = request.usages.contains
    let usage = KeyUsage(
      digitalSignature: has("digital signature"),
      keyEncipherment: has("key encipherment")
    )
    var extensions: [Certificate.Extension] = [
      try .init(ExtendedKeyUsage([has("server auth") ? .serverAuth : .clientAuth]), critical: false)
    ]
    if usage != KeyUsage() { extensions.append(try .init(usage, critical: true)) }
    if !request.alternativeNames.isEmpty {
      extensions.append(
        try .init(SubjectAlternativeNames(request.alternativeNames), critical: false)
      )
    }
    return try sign(request.subject, request.publicKey, extensions, seconds: lifetime(of: request))
  }

  private func sign(
    _ subject: LeafSubject,
    _ publicKey: Certificate.PublicKey,
    _ extensions: [Certificate.Extension],
    seconds: Int
  ) throws -> String {
    let leaf = LeafContent(subject: subject, publicKey: publicKey, extensions: extensions)
    guard let signed = try authority.sign(leaf, seconds: seconds, issuance: issuance) else {
      throw Failure(.state, "the key of the cluster's CA is damaged")
    }
    return signed.pem
  }
}
