// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Spec
import SwiftASN1
package import Values
import X509

/// The credentials that remain on the hosts after a cluster's state directory is lost.
package struct RecoveredKeys: Sendable {
  /// The digest that identifies the cluster to its hosts.
  package let owner: Digest
  /// The certificates that control planes trust, each in PEM.
  package let authorities: [AuthorityName: [String]]
  package let tokenKey: Sensitive
  /// The public keys that all control planes accept; a rotation has more than one.
  package let acceptedTokenKeys: [String]
  package let encryptionKeys: [EncryptionKey]
  /// The unverified leaf certificates that must stay in use until all components trust the new CAs.
  package let leaves: [LeafName: Credential]

  package init(
    owner: Digest,
    authorities: [AuthorityName: [String]],
    tokenKey: Sensitive,
    acceptedTokenKeys: [String],
    encryptionKeys: [EncryptionKey],
    leaves: [LeafName: Credential]
  ) {
    self.owner = owner
    self.authorities = authorities
    self.leaves = leaves
    self.tokenKey = tokenKey
    self.encryptionKeys = encryptionKeys
    self.acceptedTokenKeys = acceptedTokenKeys
  }
}

extension PKIPath {
  /// Returns the file name prefix of CAs that are still trusted but whose keys are lost.
  fileprivate static func lostPrefix(_ name: AuthorityName) -> String { "\(name.rawValue).lost-" }

  fileprivate static func lost(_ name: AuthorityName, _ certificate: Digest) -> String {
    "authorities/\(lostPrefix(name))\(certificate.short).crt"
  }

  fileprivate static let borrowedPrefix: String = "borrowed."

  fileprivate static func borrowed(_ name: LeafName, _ type: String) -> String {
    "keys/\(borrowedPrefix)\(name).\(type)"
  }
}

extension PKIParser {
  /// Returns the paths of the lost CAs, except any CA that the user still has.
  func lostAuthorities(_ name: AuthorityName) throws -> [String] {
    let present: String? = try certificate(PKIPath.certificate(name)).map {
      PKIPath.lost(name, Digest(of: $0.pem))
    }
    return try lostFiles(name).filter { $0 != present }
  }

  fileprivate func lostFiles(_ name: AuthorityName) throws -> [String] {
    try files.names(in: "authorities")
      .filter { $0.hasPrefix(PKIPath.lostPrefix(name)) && $0.hasSuffix(".crt") }
      .map { "authorities/\($0)" }
  }

  /// Returns the "borrowed" leaves: valid certificates recovered from the hosts and signed by a
  /// lost CA, which the hosts can continue to use.
  func borrowedLeaves(of cluster: ClusterSpec, at now: Date) throws -> [LeafName: Credential] {
    var signers: [AuthorityName: [Certificate]] = [:]
    for name in AuthorityName.allCases {
      signers[name] = try lostAuthorities(name).compactMap { try certificate($0)?.certificate }
        .filter { $0.notValidAfter > now }
    }
    guard signers.values.contains(where: { !$0.isEmpty }) else { return [:] }
    var leaves: [LeafName: Credential] = [:]
    for request in PKIProfile.leaves(for: cluster) {
      guard let found = try certificate(PKIPath.borrowed(request.name, "crt")),
        let key = try key(PKIPath.borrowed(request.name, "key")),
        let facts = try? CertificateFacts(found.certificate),
        signers[request.authority]?.contains(where: found.isSigned) == true,
        key.publicKey == found.certificate.publicKey, facts.notAfter > now,
        facts.commonName == request.subject.commonName
      else { continue }
      leaves[request.name] = Credential(certificate: found.pem, key: key.pem)
    }
    return leaves
  }
}

extension PKIBundle {
  /// Whether pods that trust only the lost CAs accept one of these API servers.
  package func servesOldPods(on servers: [String], of cluster: ClusterSpec) -> Bool {
    cluster.pki.userAuthorities != nil
      || servers.contains { borrowedLeaves.contains(.apiServer(host: $0)) }
  }

  /// Lets hosts keep the `borrowed` certificates instead of certificates from the new CAs.
  package mutating func borrow(_ borrowed: [LeafName: Credential]) {
    leaves.merge(borrowed) { $1 }
    borrowedLeaves = Set(borrowed.keys)
    // etcd members trust the new CA only after they restart, so the operator uses an API server's
    // recovered etcd client certificate for now.
    for case (.apiServerEtcdClient, let credential) in borrowed.sorted(by: {
      $0.key.description < $1.key.description
    }) {
      leaves[.etcdHealthcheckClient] = credential
    }
  }
}

/// The steps that replace CAs whose keys are lost; each is idempotent.
extension PKIStore {
  package func hasExpired(authority: String) -> Bool {
    let found: ParsedCertificate? = try? ParsedCertificate(pem: Array(authority.utf8))
    return found.map { $0.certificate.notValidAfter <= issuance.now() } ?? false
  }

  package func takeOver(_ found: RecoveredKeys) throws {
    let account: SigningKey = try PKIParser.key(
      found.tokenKey.reveal(),
      path: "sa.key of the control planes"
    )
    var new: [NewFile] = [
      .open(PKIPath.identity, found.owner.hex + "\n"),
      .secret(PKIPath.serviceAccountKey, account.pem),
    ]
    let others: [String] = found.acceptedTokenKeys.filter { text in
      (try? Certificate.PublicKey(pemEncoded: text)).map { $0 != account.publicKey } == true
    }
    if !others.isEmpty { new.append(.open(PKIPath.lostServiceAccountKeys, others.joined())) }
    for name in AuthorityName.allCases {
      for text in found.authorities[name] ?? [] {
        let path: String = "the \(name.rawValue) CA of the control planes"
        let pem: String = try PKIParser.certificate(Array(text.utf8), path: path).pem
        new.append(.open(PKIPath.lost(name, Digest(of: pem)), pem))
      }
    }
    // Skip damaged certificates; their hosts get new ones right away.
    for (name, leaf) in found.leaves {
      guard let certificate = try? ParsedCertificate(pem: Array(leaf.certificate.utf8)),
        let key = leaf.key.flatMap({ SigningKey(pem: $0.reveal()) })
      else { continue }
      new.append(.secret(PKIPath.borrowed(name, "key"), key.pem))
      new.append(.open(PKIPath.borrowed(name, "crt"), certificate.pem))
    }
    try files.prepare()
    try files.commit(new + EncryptionKey.files(of: found.encryptionKeys))
  }

  package func removeBorrowedLeaves() throws {
    let names: [String] = try files.names(in: "keys")
    try files.remove(names.filter { $0.hasPrefix(PKIPath.borrowedPrefix) }.map { "keys/\($0)" })
  }

  package func distrustLostAuthorities() throws {
    let reading = PKIParser(files: files)
    for name in AuthorityName.allCases {
      for lost in try reading.lostAuthorities(name).compactMap(reading.certificate) {
        try files.commit([.open(PKIPath.retired(name, Digest(of: lost.pem)), lost.pem)])
      }
      try files.remove(reading.lostFiles(name))
    }
  }
}
