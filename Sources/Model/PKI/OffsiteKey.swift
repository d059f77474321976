// SPDX-License-Identifier: Apache-2.0

import Crypto
package import Spec
package import Values

/// The secret from which the passwords of a repository's parts derive.
///
/// It is never replaced, because the earlier copies need it.
package struct OffsiteKey: Sendable, Equatable {
  /// 32 random bytes in hexadecimal.
  let file: Sensitive

  /// The password of `Repository.Part.keys`, whose files are encrypted already.
  package static let publicPassword = Sensitive("kubewright")

  /// Generates a key.
  package init() {
    file = SymmetricKey(size: .bits256).withUnsafeBytes { Sensitive(Hex.encode($0)) }
  }

  init?(file bytes: [UInt8]) {
    guard Values.Digest(hex: String(decoding: bytes, as: UTF8.self)) != nil else { return nil }
    file = Sensitive(bytes)
  }

  package func password(of part: Repository.Part) -> Sensitive {
    guard part != .keys else { return Self.publicPassword }
    let key = SymmetricKey(data: file.reveal())
    let name: [UInt8] = Array(part.path.utf8)
    return Sensitive(Hex.encode(HMAC<SHA256>.authenticationCode(for: name, using: key)))
  }
}

extension PKIPath {
  static let offsiteKey: String = "offsite.key"
}

extension PKIParser {
  func offsiteKey() throws -> OffsiteKey? {
    guard let bytes = try files.read(PKIPath.offsiteKey) else { return nil }
    guard let key = OffsiteKey(file: bytes) else {
      throw Failure(
        .state,
        "\(files.absolute(PKIPath.offsiteKey)) is damaged",
        remedy: "restore it from a backup; or remove it, and name a new offsite.repository"
      )
    }
    return key
  }
}

extension PKIStore {
  /// Returns nil if the cluster has never sent copies to a repository.
  package func offsiteKey() throws -> OffsiteKey? { try PKIParser(files: files).offsiteKey() }

  /// Takes the key of `other`, unless this directory has one.
  package func recallOffsiteKey(from other: PKIStore) throws {
    guard try offsiteKey() == nil, let key = try other.offsiteKey() else { return }
    try files.commit([.secret(PKIPath.offsiteKey, key.file)])
  }
}
