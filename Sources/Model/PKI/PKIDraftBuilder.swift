// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import SwiftASN1
import Values
import X509

/// One run of `PKIStore.draft`.
struct PKIDraftBuilder {
  let cluster: ClusterSpec
  let files: PKIFiles
  let issuance: Issuance
  var changes: [PKIChange] = []
  /// The files to write, each key before its certificate.
  var newFiles: [NewFile] = []
  var unsigned: Failure?
  var warnings: [String] = []
  var expired: Set<LeafName> = []

  var reading: PKIParser { PKIParser(files: files) }

  mutating func complete() async throws -> PKIOutcome {
    let authorities = try await completeAuthorities()
    let serviceAccount = try completeServiceAccount()
    let encryption = try completeEncryptionKeys()
    let serviceKey: ServiceKey? = try completeServiceKey()
    let offsiteKey: OffsiteKey? = try completeOffsiteKey()
    let leaves = try await completeLeaves(authorities)
    var outcome = PKIOutcome(
      bundle: PKIBundle(
        authorities: authorities.mapValues(\.credential),
        leaves: leaves,
        serviceAccountPublicKey: try serviceAccount.publicKeyPEM,
        serviceAccountKey: serviceAccount.pem,
        otherTokenKeys: try reading.otherTokenKeys(),
        encryptionKeys: encryption,
        otherAuthorities: try reading.otherAuthorities(at: issuance.now()),
        serviceKey: serviceKey,
        offsiteKey: offsiteKey,
        identity: try reading.identity()
      ),
      changes: changes
    )
    let borrowed = try reading.borrowedLeaves(of: cluster, at: issuance.now())
    outcome.bundle.borrow(borrowed)
    if let first = borrowed.values.compactMap(\.facts).min(by: { $0.notAfter < $1.notAfter }),
      LeafCheck.renewal(of: first) <= issuance.now()
    {
      warnings.append(
        "certificates of the lost CAs expire on \(first.notAfter.ISO8601Format()); only "
          + "`kubewright state recover` replaces them in time"
      )
    }
    outcome.bundle.expiredLeaves = expired
    outcome.warnings = warnings(about: authorities) + warnings
    outcome.newFiles = newFiles
    outcome.unsigned = unsigned
    return outcome
  }

  /// Names each CA that expires soon, because CAs are not rotated automatically.
  private func warnings(about authorities: [AuthorityName: Authority]) -> [String] {
    AuthorityName.allCases.compactMap { name in
      guard let end = authorities[name]?.certificate.certificate.notValidAfter else { return nil }
      let days = Int(end.timeIntervalSince(issuance.now()) / 86_400)
      guard days < AuthorityName.leastDays else { return nil }
      return
        "the \(name.rawValue) CA expires in \(days) days, and then the cluster stops working; "
        + "`kubewright certs rotate-ca \(name.rawValue)` replaces it"
    }
  }

  private mutating func completeServiceAccount() throws -> SigningKey {
    if let key = try reading.key(PKIPath.serviceAccountKey) { return key }
    let key = try SigningKey.generate(cluster.pki.algorithm)
    newFiles.append(.secret(PKIPath.serviceAccountKey, key.pem))
    changes.append(.newServiceAccountKey(cluster.pki.algorithm))
    return key
  }

  private mutating func completeServiceKey() throws -> ServiceKey? {
    guard cluster.maintenance.generatesKey else { return nil }
    if let key = try reading.serviceKey(of: cluster) { return key }
    let key: ServiceKey = ServiceKey()
    newFiles.append(.secret(PKIPath.serviceKey, key.file))
    changes.append(.newServiceKey)
    return key
  }

  private mutating func completeOffsiteKey() throws -> OffsiteKey? {
    guard cluster.offsite != nil else { return nil }
    if let key = try reading.offsiteKey() { return key }
    let key = OffsiteKey()
    newFiles.append(.secret(PKIPath.offsiteKey, key.file))
    changes.append(.newOffsiteKey)
    return key
  }

  /// Creates the first encryption key, and keeps existing keys for the Secrets that use them.
  ///
  /// A cluster without encryption also gets a key. If the spec enables a cipher later, all API
  /// servers can decrypt data from the first server that encrypts.
  private mutating func completeEncryptionKeys() throws -> [EncryptionKey] {
    let present = try reading.encryptionKeys()
    guard present.isEmpty else { return present }
    let text = EncryptionKey.randomText()
    let key = EncryptionKey(name: "key1", secret: Sensitive(Array(text.reveal().dropLast())))
    newFiles.append(.secret(PKIPath.encryptionKey(1), text))
    changes.append(.newEncryptionKey(key.name))
    return [key]
  }
}

extension SigningKey {
  /// The SubjectPublicKeyInfo PEM, with a trailing newline.
  var publicKeyPEM: String {
    get throws { try publicKey.serializeAsPEM().pemString + "\n" }
  }
}
