// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
import Values
import _CryptoExtras

/// The header of an age file, which holds the file key, encrypted with a passphrase.
///
///     age-encryption.org/v1
///     -> scrypt SALT WORK-FACTOR
///     KEY
///     --- MAC
struct AgeHeader {
  private static let version = "age-encryption.org/v1"
  /// The maximum header size in bytes.
  static let largest = 1024
  /// The base-2 logarithm of scrypt's cost: 128 MiB of memory, and less than a second.
  static let workFactor = 17
  /// The highest accepted work factor, so that a file cannot keep this machine busy for minutes.
  private static let mostWork = 20

  private let salt: Data
  private let work: Int
  private let wrapped: Data
  private let mac: Data
  /// The part of the header that the MAC covers.
  private let covered: String
  let text: String

  /// The header's size in bytes.
  var size: Int { text.utf8.count }

  /// Returns nil if `bytes` do not begin with such a header.
  init?(_ bytes: [UInt8]) {
    let lines = bytes.split(separator: 10, maxSplits: 4, omittingEmptySubsequences: false)
      .map { String(decoding: $0, as: UTF8.self) }
    guard lines.count == 5, lines[0] == Self.version, lines[3].hasPrefix("--- ") else { return nil }
    let words = lines[1].split(separator: " ", omittingEmptySubsequences: false)
    guard words.count == 4, words[0] == "->", words[1] == "scrypt",
      let salt = Data(unpadded: String(words[2])), salt.count == 16,
      let work = Int(words[3]), (1...Self.mostWork).contains(work), words[3] == "\(work)",
      let wrapped = Data(unpadded: lines[2]), wrapped.count == 32,
      let mac = Data(unpadded: String(lines[3].dropFirst(4))), mac.count == 32
    else { return nil }
    self.salt = salt
    self.work = work
    self.wrapped = wrapped
    self.mac = mac
    covered = lines[0...2].joined(separator: "\n") + "\n---"
    text = lines[0...3].joined(separator: "\n") + "\n"
  }

  /// Returns the key of the file; nil if the passphrase is wrong.
  func fileKey(passphrase: Sensitive) throws -> SymmetricKey? {
    let key = try Self.wrappingKey(passphrase, salt, work)
    guard let nonce = try? ChaChaPoly.Nonce(data: Self.zeros),
      let box = try? ChaChaPoly.SealedBox(
        nonce: nonce,
        ciphertext: wrapped.dropLast(16),
        tag: wrapped.suffix(16)
      ),
      let opened = try? ChaChaPoly.open(box, using: key)
    else { return nil }
    let fileKey = SymmetricKey(data: opened)
    guard
      HMAC<SHA256>.isValidAuthenticationCode(
        mac,
        authenticating: Data(covered.utf8),
        using: Self.key(from: fileKey, salt: Data(), info: "header")
      )
    else { return nil }
    return fileKey
  }

  /// Returns the header of a new file.
  static func text(
    for fileKey: SymmetricKey,
    passphrase: Sensitive,
    work: Int
  ) throws -> String {
    let salt = SymmetricKey(size: .bits128).data
    let box = try ChaChaPoly.seal(
      fileKey.data,
      using: wrappingKey(passphrase, salt, work),
      nonce: ChaChaPoly.Nonce(data: zeros)
    )
    let covered = """
      \(version)
      -> scrypt \(salt.unpaddedBase64) \(work)
      \((box.ciphertext + box.tag).unpaddedBase64)
      ---
      """
    let mac = HMAC<SHA256>.authenticationCode(
      for: Data(covered.utf8),
      using: key(from: fileKey, salt: Data(), info: "header")
    )
    return "\(covered) \(Data(mac).unpaddedBase64)\n"
  }

  static func key(from fileKey: SymmetricKey, salt: Data, info: String) -> SymmetricKey {
    HKDF<SHA256>.deriveKey(
      inputKeyMaterial: fileKey,
      salt: salt,
      info: Data(info.utf8),
      outputByteCount: 32
    )
  }

  private static let zeros = Data(repeating: 0, count: 12)

  static func wrappingKey(
    _ passphrase: Sensitive,
    _ salt: Data,
    _ work: Int
  ) throws -> SymmetricKey {
    try KDF.Scrypt.deriveKey(
      from: passphrase.reveal(),
      salt: Data("\(version)/scrypt".utf8) + salt,
      outputByteCount: 32,
      rounds: 1 << work,
      blockSize: 8,
      parallelism: 1
    )
  }
}

extension Data {
  /// Decodes unpadded Base64; age accepts only the canonical encoding.
  fileprivate init?(unpadded text: String) {
    self.init(base64Encoded: text + String(repeating: "=", count: (4 - text.utf8.count % 4) % 4))
    guard unpaddedBase64 == text else { return nil }
  }

  fileprivate var unpaddedBase64: String {
    base64EncodedString().replacing("=", with: "")
  }
}
