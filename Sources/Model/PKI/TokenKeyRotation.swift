// SPDX-License-Identifier: Apache-2.0

package import Spec
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

extension PKIPath {
  /// The key that will sign tokens next.
  static let nextServiceAccountKey = "service-account.next.key"
  /// The key that signed tokens before, which are still valid.
  static let oldServiceAccountKey = "service-account.old.key"
  /// The other public keys that servers accepted when the state directory was lost.
  static let lostServiceAccountKeys: String = "service-account.lost.pub"
}

extension PKIReading {
  /// The public keys of tokens that are valid beside those of the present key.
  func otherTokenKeys() throws -> [String] {
    let lost: [UInt8]? = try files.read(PKIPath.lostServiceAccountKeys)
    return try [PKIPath.nextServiceAccountKey, PKIPath.oldServiceAccountKey].compactMap {
      try key($0)?.publicKeyPEM
    } + PEMText.blocks("PUBLIC KEY", in: String(decoding: lost ?? [], as: UTF8.self))
  }
}

/// The steps in which the tokens of service accounts get another key; each is safe to repeat.
extension PKIStore {
  /// How far a replacement has come: servers accept tokens of a new key, then it signs all tokens.
  package func tokenKeyRotation() throws -> RotationPhase {
    if try files.read(PKIPath.nextServiceAccountKey) != nil { return .trusted }
    return try files.read(PKIPath.oldServiceAccountKey) == nil ? .none : .signing
  }

  /// Returns the public keys whose tokens are valid.
  package func tokenKeys() throws -> [String] {
    let reading = PKIReading(files: files)
    guard let present = try reading.key(PKIPath.serviceAccountKey) else { return [] }
    return try [present.publicKeyPEM] + reading.otherTokenKeys()
  }

  /// Makes a key whose tokens servers accept.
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

  /// Ends the validity of the old key's tokens.
  package func removeOldTokenKey() throws {
    try files.remove([PKIPath.lostServiceAccountKeys, PKIPath.oldServiceAccountKey])
  }
}
