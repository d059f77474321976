// SPDX-License-Identifier: Apache-2.0

import Platform
import Spec
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

extension PKIPath {
  /// A key that API servers read, and do not write with yet.
  static func newEncryptionKey(_ number: Int) -> String { "\(encryption)/key\(number).new" }
  static func encryptionKey(_ number: Int) -> String { "\(encryption)/key\(number).key" }
  /// Exists while secrets change to the newest key.
  static let changesSecrets = "\(encryption)/rotating"
}

/// The steps in which API servers get another key for secrets; each is safe to repeat.
///
/// Source: kubernetes.io, "Encrypting Confidential Data at Rest", rotating a decryption key.
extension PKIStore {
  /// How far a replacement has come: servers read with a new key, then they write with it.
  ///
  /// Old keys alone tell nothing, because a restore brings some back.
  package func encryptionKeyRotation() throws -> RotationPhase {
    if try !files.numbers(with: ".new").isEmpty { return .trusted }
    return access(files.absolute(PKIPath.changesSecrets), F_OK) == 0 ? .signing : .none
  }

  /// Makes a key that servers only read with.
  ///
  /// Its name is unique, because a directory from an old backup counts the same numbers again.
  package func addEncryptionKey() throws {
    let number = try (files.numbers(with: ".key") + files.numbers(with: ".new")).max() ?? 0
    let name: String = "key\(number + 1)-\(String(UInt32.random(in: 1 << 28 ... .max), radix: 16))"
    let text = Sensitive("\(name):\(EncryptionKey.randomText().revealText())")
    try files.commit([.secret(PKIPath.newEncryptionKey(number + 1), text)])
  }

  /// Makes the new key the one that servers write with.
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

  /// Takes all keys but the newest from the API servers, and keeps them for restores.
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
  /// The files of keys that another cluster's API servers use, whose names are part of each stored
  /// secret.
  ///
  /// The highest number has the first key. No later key gets the name of one of them.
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
  /// The numbers of the encryption keys whose files end so.
  func numbers(with suffix: String) throws -> [Int] {
    try names(in: PKIPath.encryption).compactMap { name in
      guard name.hasPrefix("key"), name.hasSuffix(suffix) else { return nil }
      return Int(name.dropFirst(3).dropLast(suffix.count))
    }
  }
}
