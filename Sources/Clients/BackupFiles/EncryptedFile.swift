// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
package import Values
import _CryptoExtras

/// A file that is encrypted with a passphrase, in the format of age.
///
/// `age --decrypt FILE` reads it too, so nobody depends on Kubewright to get their data back.
/// Source: age-encryption.org/v1, C2SP/age.md.
package struct EncryptedFile: Sendable {
  package let path: String

  package init(_ path: String) {
    self.path = path
  }

  /// A file key, which can encrypt further files without the passphrase.
  package struct Key: Sendable, Codable {
    /// The header of each file, which holds the key, encrypted with the passphrase.
    var header: String
    var bytes: [UInt8]

    /// Creates a key; tests pass a lower `work`, the base-2 logarithm of scrypt's cost: without
    /// optimization, the usual value takes seconds.
    package init(passphrase: Sensitive, work: Int? = nil) throws {
      let key = SymmetricKey(size: .bits128)
      let header = try AgeHeader.text(
        for: key,
        passphrase: passphrase,
        work: work ?? AgeHeader.workFactor
      )
      self.init(header: header, key)
    }

    init(header: String, _ key: SymmetricKey) {
      self.header = header
      bytes = Array(key.data)
    }

    /// Whether a file with this content was written with this key, according to its header.
    package func fits(_ content: some Sequence<UInt8>) -> Bool { content.starts(with: header.utf8) }

    package func opens(with passphrase: Sensitive) throws -> Bool {
      try AgeHeader(Array(header.utf8))?.fileKey(passphrase: passphrase) != nil
    }
  }

  /// Encrypts the file `source` to this path, with mode 0600.
  /// - Throws: `Failure` (`state`) if a file cannot be read or written.
  package func write(_ source: String, passphrase: Sensitive) throws {
    try write(source, key: Key(passphrase: passphrase))
  }

  /// Encrypts the file `source` to this path, so that the passphrase of `key` decrypts it.
  /// - Throws: `Failure` (`state`) if a file cannot be read or written.
  package func write(_ source: String, key: Key) throws {
    let input: SourceFile = try SourceFile(source)
    let output: AgeWriter = try AgeWriter(path, key: key)
    while case let bytes = try input.read(upTo: 1 << 20), !bytes.isEmpty { try output.write(bytes) }
    try output.finish()
  }

  /// Writes the decrypted content to `target`, with mode 0600, and returns the file's key.
  /// - Throws: `Failure`: `invalidInput` if the passphrase is wrong or the file is damaged, `state` if
  ///   a file cannot be read or written.
  @discardableResult
  package func read(to target: String, passphrase: Sensitive) throws -> Key {
    try read(to: target) { try Self.fileKey(in: $0, passphrase: passphrase) }
  }

  /// Writes the decrypted content to `target`, without a passphrase.
  /// - Throws: `Failure`: `invalidInput` if the file is damaged or has another key, `state` if a file
  ///   cannot be read or written.
  package func read(to target: String, key: Key) throws {
    _ = try read(to: target) { _ in SymmetricKey(data: key.bytes) }
  }

  static func fileKey(in header: AgeHeader, passphrase: Sensitive) throws -> SymmetricKey {
    for form in forms(of: passphrase) {
      if let key = try header.fileKey(passphrase: form) { return key }
    }
    let hint: String? =
      passphrase.reveal().last == UInt8(ascii: " ")
      ? "it ends with a space, which is part of the passphrase" : nil
    throw Failure(.invalidInput, "the passphrase is wrong", why: hint)
  }

  private func read(to target: String, open: (AgeHeader) throws -> SymmetricKey) throws -> Key {
    let input: AgeReader = try AgeReader(path, open: open)
    let output: PendingFile = try PendingFile(target)
    while let bytes = try input.read() { try output.write(bytes) }
    try output.finish()
    return input.key
  }

  /// Returns the passphrase, and the variants that previous releases read from files with a byte
  /// order mark.
  ///
  /// Those releases read every file as UTF-8, so the mark and the encoding became part of the
  /// passphrase.
  private static func forms(of passphrase: Sensitive) -> [Sensitive] {
    let text = "\u{FEFF}" + passphrase.revealText()
    let littleEndian = text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let bigEndian = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xFF)] }
    // In UTF-16BE, a newline starts with a zero byte, which those releases kept in the passphrase.
    let files = [Array(text.utf8), littleEndian, bigEndian + [0], bigEndian]
    return [passphrase]
      + files.map {
        Sensitive(String(String(decoding: $0, as: UTF8.self).prefix { !$0.isNewline }))
      }
  }
}

extension SymmetricKey {
  var data: Data { withUnsafeBytes { Data($0) } }
}
