// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import Values
import X509

extension PKIDraftBuilder {
  /// Returns the three CAs: existing ones, the user's, and new ones for the rest.
  mutating func completeAuthorities() async throws -> [AuthorityName: Authority] {
    var present: [AuthorityName: ParsedCertificate] = [:]
    for name in AuthorityName.allCases {
      present[name] = try reading.certificate(PKIPath.certificate(name))
    }
    let user = try cluster.pki.userAuthorities.map {
      try UserAuthorities(directory: $0).read(present: present)
    }
    var authorities: [AuthorityName: Authority] = [:]
    var keys: [AuthorityName: SigningKey] = [:]
    for name in AuthorityName.allCases {
      if let entry = user?[name] {
        authorities[name] = try adopt(entry, name, present: present[name])
      } else if let present = present[name] {
        authorities[name] = try Authority(
          name: name,
          certificate: present,
          key: reading.key(PKIPath.key(name))
        )
      } else {
        keys[name] = try reading.key(PKIPath.key(name))
      }
    }
    for name in AuthorityName.allCases {
      guard let authority = authorities[name] else { continue }
      try check(authority, path: user?[name]?.certificatePath, isPresent: present[name] != nil)
    }

    let missing = AuthorityName.allCases.filter { authorities[$0] == nil }
    let algorithm = cluster.pki.algorithm
    let old = keys
    let made = try await missing.filter { old[$0] == nil }.concurrentMap {
      ($0, try SigningKey.generate(algorithm))
    }
    newFiles += made.map { .secret(PKIPath.key($0.0), $0.1.pem) }
    for (name, key) in made { keys[name] = key }
    for name in missing {
      guard let key = keys[name] else { continue }
      let certificate = try Authority.certify(
        name,
        key: key,
        hours: cluster.pki.authorityHours,
        issuance: issuance
      )
      newFiles.append(.open(PKIPath.certificate(name), certificate.pem))
      authorities[name] = Authority(name: name, certificate: certificate, key: key)
      changes.append(
        old[name] == nil ? .newAuthority(name, algorithm) : .certifiedAuthority(name)
      )
    }
    return authorities
  }

  /// Uses a CA of the user, and keeps a copy of its certificate, because hosts will trust it.
  private mutating func adopt(
    _ entry: UserAuthorities.Entry,
    _ name: AuthorityName,
    present: ParsedCertificate?
  ) throws -> Authority {
    if let present {
      guard present.certificate == entry.certificate.certificate else {
        throw Failure(
          .state,
          "\(entry.certificatePath) is not this cluster's CA",
          why: "the cluster uses \(files.absolute(PKIPath.certificate(name)))",
          remedy: "restore the old certificate: hosts and clients trust it; "
            + "to replace it, run `kubewright certs rotate-ca`"
        )
      }
      return Authority(
        name: name,
        certificate: present,
        key: try entry.key ?? reading.key(PKIPath.key(name))
      )
    }
    let authority = Authority(name: name, certificate: entry.certificate, key: entry.key)
    try check(authority, path: entry.certificatePath)
    newFiles.append(.open(PKIPath.certificate(name), entry.certificate.pem))
    changes.append(.adoptedAuthority(name, path: entry.certificatePath))
    return authority
  }

  /// Validates a CA; `isPresent` is true if the cluster already uses it.
  /// - Throws: `Failure` (`state`) if it cannot be a CA, does not match its key, or has expired.
  func check(_ authority: Authority, path: String?, isPresent: Bool = false) throws {
    let path = path ?? files.absolute(PKIPath.certificate(authority.name))
    let certificate = authority.certificate.certificate
    func fail(_ why: String, _ remedy: String) -> Failure {
      Failure(
        .state,
        "\(path) cannot be the \(authority.name.rawValue) CA",
        why: why,
        remedy: remedy
      )
    }
    guard try PKIParser.facts(of: authority.certificate, path: path).isAuthority else {
      throw fail("it may not sign certificates", "use a certificate with CA:TRUE")
    }
    // Some TLS libraries do not accept an intermediate as a trust anchor.
    guard authority.certificate.isSigned(by: certificate) else {
      throw fail("it is not self-signed", "use the root CA, or create one for this cluster")
    }
    if let key = authority.key, key.publicKey != certificate.publicKey {
      throw fail("its key does not match", "put the matching key beside it")
    }
    guard certificate.notValidAfter > issuance.now() else {
      throw fail(
        "it expired on \(certificate.notValidAfter.ISO8601Format())",
        isPresent
          ? "run `kubewright certs rotate-ca \(authority.name.rawValue)`, which replaces it"
          : "put a valid CA there"
      )
    }
  }
}
