// SPDX-License-Identifier: Apache-2.0

package import Values

/// The encryption keys and CAs available to recognize and decrypt current or old etcd snapshots.
package struct AvailableKeys: Sendable, Equatable {
  /// The names of the encryption keys that API servers currently have.
  package var active: Set<String>
  /// The names of the keys that a rotation has retired, or that only the backup has.
  package var retired: Set<String>
  /// The certificate digests of current and previous CAs.
  package var authorities: Set<Digest>

  package init(active: Set<String>, retired: Set<String> = [], authorities: Set<Digest> = []) {
    self.active = active
    self.retired = retired
    self.authorities = authorities
  }
}

extension PKIPath {
  static func retiredEncryptionKey(_ number: Int) -> String { "\(encryption)/key\(number).retired" }

  /// The certificate of a CA that is no longer trusted.
  static func retired(_ name: AuthorityName, _ certificate: Digest) -> String {
    "authorities/\(name.rawValue).retired-\(certificate.short).crt"
  }
}

/// Keeps the retired keys and CAs that older snapshots need.
extension PKIStore {
  private struct StoredKey {
    let number: Int
    let key: EncryptionKey
  }

  package func heldKeys(withBackup directory: String?) throws -> AvailableKeys? {
    let backup: PKIStore? = directory.map { PKIStore(directory: "\($0)/pki") }
    if let backup, try backup.owner() != owner() { return nil }
    let reading = PKIParser(files: files)
    let active: [EncryptionKey] = try reading.encryptionKeys()
    let others: [EncryptionKey] = try (storedKeys() + (backup?.storedKeys() ?? [])).map(\.key)
    // Exclude names that belong to two different keys: earlier versions of Kubewright reused a name
    // after a restore from an old backup.
    let ambiguous: [String] = others.filter { key in
      (active + others).contains { $0.name == key.name && $0 != key }
    }.map(\.name)
    let certificates: [Digest] = try files.names(in: "authorities").filter { $0.hasSuffix(".crt") }
      .compactMap { try reading.certificate("authorities/\($0)") }.map { Digest(of: $0.pem) }
    return AvailableKeys(
      active: Set(active.map(\.name)).subtracting(ambiguous),
      retired: Set(others.map(\.name)).subtracting(active.map(\.name) + ambiguous),
      authorities: Set(certificates + [try owner()].compactMap(\.self))
    )
  }

  package func recallEncryptionKeys(named names: Set<String>, withBackup directory: String?) throws
  {
    let backup: PKIStore? = directory.map { PKIStore(directory: "\($0)/pki") }
    let active: [String] = try PKIParser(files: files).encryptionKeys().map(\.name)
    for name in names.subtracting(active).sorted() {
      let own: [StoredKey] = try storedKeys()
      let retired: StoredKey? = own.first { $0.key.name == name }
      guard let key = try (retired ?? backup?.storedKeys().first { $0.key.name == name })?.key
      else { continue }
      // Give the recalled key a low number so that it only decrypts: API servers encrypt with the
      // highest-numbered key.
      let number: Int = retired?.number ?? (own.map(\.number).min() ?? 2) - 1
      let text = Sensitive("\(name):\(key.secret.revealText())\n")
      try files.commit([.secret(PKIPath.encryptionKey(number), text)])
    }
  }

  /// The keys that API servers have ever encrypted with.
  private func storedKeys() throws -> [StoredKey] {
    let paths: [(Int, String)] =
      try files.numbers(with: ".key").map { ($0, PKIPath.encryptionKey($0)) }
      + files.numbers(with: ".retired").map { ($0, PKIPath.retiredEncryptionKey($0)) }
    return try paths.map { number, path in
      let key: EncryptionKey = try PKIParser(files: files).encryptionKey(number, at: path)
      return StoredKey(number: number, key: key)
    }
  }
}
