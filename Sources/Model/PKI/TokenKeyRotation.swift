// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Spec
import Values

extension PKIPath {
  /// The key that will sign tokens next.
  static let nextServiceAccountKey = "service-account.next.key"
  /// The previous signing key, whose tokens are still valid.
  static let oldServiceAccountKey = "service-account.old.key"
  /// The other public keys that servers accepted when the state directory was lost.
  static let lostServiceAccountKeys: String = "service-account.lost.pub"
}

extension PKIParser {
  /// Returns the public keys that verify tokens in addition to the current key.
  func otherTokenKeys() throws -> [String] {
    let lost: [UInt8]? = try files.read(PKIPath.lostServiceAccountKeys)
    return try [PKIPath.nextServiceAccountKey, PKIPath.oldServiceAccountKey].compactMap {
      try key($0)?.publicKeyPEM
    } + PEMText.blocks("PUBLIC KEY", in: String(decoding: lost ?? [], as: UTF8.self))
  }
}

/// The steps that rotate the service account signing key; each is idempotent.
extension PKIStore {
  /// Returns the rotation's phase: API servers first accept tokens of a new key, then sign all
  /// tokens with it.
  package func tokenKeyRotation() throws -> RotationPhase {
    if try files.read(PKIPath.nextServiceAccountKey) != nil { return .trusted }
    return try files.read(PKIPath.oldServiceAccountKey) == nil ? .none : .signing
  }

  /// Returns the public keys whose tokens are valid.
  package func tokenKeys() throws -> [String] {
    let reading = PKIParser(files: files)
    guard let present = try reading.key(PKIPath.serviceAccountKey) else { return [] }
    return try [present.publicKeyPEM] + reading.otherTokenKeys()
  }

  /// Creates the next signing key, which API servers trust but do not yet sign with.
  package func addTokenKey(in cluster: ClusterSpec) throws {
    let key = try SigningKey.generate(cluster.pki.algorithm)
    try files.commit([.secret(PKIPath.nextServiceAccountKey, key.pem)])
  }

  /// Makes the new key sign all tokens.
  package func signWithNewTokenKey() throws {
    guard let next = try files.read(PKIPath.nextServiceAccountKey),
      let present = try files.read(PKIPath.serviceAccountKey)
    else { return }
    // An interrupted step may have replaced the present key already.
    if try files.read(PKIPath.oldServiceAccountKey) == nil {
      try files.commit([.secret(PKIPath.oldServiceAccountKey, Sensitive(present))])
    }
    try files.commit([.secret(PKIPath.serviceAccountKey, Sensitive(next))])
    try files.remove([PKIPath.nextServiceAccountKey])
  }

  /// Invalidates the old key's tokens.
  package func removeOldTokenKey() throws {
    try files.remove([PKIPath.lostServiceAccountKeys, PKIPath.oldServiceAccountKey])
  }
}
