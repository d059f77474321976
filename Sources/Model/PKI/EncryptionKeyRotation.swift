// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import Spec
import Values

extension PKIPath {
  /// A key that API servers use to decrypt, but not yet to encrypt.
  static func newEncryptionKey(_ number: Int) -> String { "\(encryption)/key\(number).new" }
  static func encryptionKey(_ number: Int) -> String { "\(encryption)/key\(number).key" }
  /// A marker file that exists while Secrets are re-encrypted with the newest key.
  static let changesSecrets = "\(encryption)/rotating"
}

/// The steps that rotate the encryption key for Secrets; each is idempotent.
///
/// Source: kubernetes.io, "Encrypting Confidential Data at Rest", rotating a decryption key.
extension PKIStore {
  /// Returns the rotation's phase: API servers first decrypt with a new key, then also encrypt with
  /// it.
  ///
  /// Old keys alone do not indicate a rotation, because a restore reactivates some old keys.
  package func encryptionKeyRotation() throws -> RotationPhase {
    if try !files.numbers(with: ".new").isEmpty { return .trusted }
    return access(files.absolute(PKIPath.changesSecrets), F_OK) == 0 ? .signing : .none
  }

  /// Creates a key that API servers use only to decrypt.
  ///
  /// Its name has a random suffix, because a state directory restored from an old backup would
  /// reuse key numbers and so give two keys the same name.
  package func addEncryptionKey() throws {
    let number = try (files.numbers(with: ".key") + files.numbers(with: ".new")).max() ?? 0
    let name: String = "key\(number + 1)-\(String(UInt32.random(in: 1 << 28 ... .max), radix: 16))"
    let text = Sensitive("\(name):\(EncryptionKey.randomText().revealText())")
    try files.commit([.secret(PKIPath.newEncryptionKey(number + 1), text)])
  }

  /// Makes API servers encrypt with the new key.
  package func useNewEncryptionKey() throws {
    for number in try files.numbers(with: ".new") {
      guard let bytes = try files.read(PKIPath.newEncryptionKey(number)) else { continue }
      try files.commit([
        .secret(PKIPath.encryptionKey(number), Sensitive(bytes)),
        .open(PKIPath.changesSecrets, ""),
      ])
      try files.remove([PKIPath.newEncryptionKey(number)])
    }
  }

  /// Removes all keys but the newest from the API servers, and keeps them for restores.
  package func removeOldEncryptionKeys() throws {
    for number in try files.numbers(with: ".key").sorted().dropLast() {
      guard let bytes = try files.read(PKIPath.encryptionKey(number)) else { continue }
      try files.commit([.secret(PKIPath.retiredEncryptionKey(number), Sensitive(bytes))])
      try files.remove([PKIPath.encryptionKey(number)])
    }
    try files.remove([PKIPath.changesSecrets])
  }
}

extension EncryptionKey {
  /// Returns the files for keys imported from an existing cluster's API servers.
  ///
  /// The keys keep their names, because each stored Secret names the key that encrypted it. The
  /// first key gets the highest number. Numbers start above any imported `keyN`, so that later keys
  /// never reuse one of these names.
  static func files(of keys: [EncryptionKey]) -> [NewFile] {
    let named = keys.compactMap { $0.name.hasPrefix("key") ? Int($0.name.dropFirst(3)) : nil }
    let first = min(max(0, named.max() ?? 0), 1 << 20)
    return keys.reversed().enumerated().map { index, key in
      .secret(
        PKIPath.encryptionKey(first + index + 1),
        Sensitive("\(key.name):\(key.secret.revealText())\n")
      )
    }
  }

  /// The text of a key file.
  static func randomText() -> Sensitive {
    var generator = SystemRandomNumberGenerator()
    let bytes = (0..<32).map { _ in UInt8.random(in: 0...255, using: &generator) }
    return Sensitive(Data(bytes).base64EncodedString() + "\n")
  }
}

extension PKIFiles {
  /// The numbers of the encryption keys whose files end in `suffix`.
  func numbers(with suffix: String) throws -> [Int] {
    try names(in: PKIPath.encryption).compactMap { name in
      guard name.hasPrefix("key"), name.hasSuffix(suffix) else { return nil }
      return Int(name.dropFirst(3).dropLast(suffix.count))
    }
  }
}
