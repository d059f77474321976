// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
import Platform
import SystemPackage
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

  /// The size of a chunk of the payload in bytes; each chunk is authenticated on its own.
  private static let chunkSize = 1 << 16
  private static let tagSize = 16
  private static let nonceSize = 16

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
    let header = key.header
    let fileKey = SymmetricKey(data: key.bytes)
    let nonce = SymmetricKey(size: .bits128).data
    let key = AgeHeader.key(from: fileKey, salt: nonce, info: "payload")
    try copy(from: source, to: path) { input, output in
      try output.writeAll(header.utf8)
      try output.writeAll(nonce)
      try Self.transform(input, output, chunk: Self.chunkSize) { chunk, position in
        let box = try ChaChaPoly.seal(chunk, using: key, nonce: position)
        return box.ciphertext + box.tag
      }
    }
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

  private static func fileKey(in header: AgeHeader, passphrase: Sensitive) throws -> SymmetricKey {
    for form in forms(of: passphrase) {
      if let key = try header.fileKey(passphrase: form) { return key }
    }
    let hint: String? =
      passphrase.reveal().last == UInt8(ascii: " ")
      ? "it ends with a space, which is part of the passphrase" : nil
    throw Failure(.invalidInput, "the passphrase is wrong", why: hint)
  }

  private func read(to target: String, open: (AgeHeader) throws -> SymmetricKey) throws -> Key {
    try copy(from: path, to: target) { input, output in
      let start = try input.read(upTo: AgeHeader.largest)
      guard let header = AgeHeader(start) else {
        throw Failure(
          .invalidInput,
          "\(path) is not a backup",
          why: "it does not have the header of a passphrase-encrypted age file"
        )
      }
      let fileKey: SymmetricKey = try open(header)
      try input.seek(offset: Int64(header.size), from: .start)
      let nonce = Data(try input.read(upTo: Self.nonceSize))
      let key = AgeHeader.key(from: fileKey, salt: nonce, info: "payload")
      do {
        try Self.transform(input, output, chunk: Self.chunkSize + Self.tagSize) { chunk, position in
          let box = try ChaChaPoly.SealedBox(
            nonce: position,
            ciphertext: chunk.dropLast(Self.tagSize),
            tag: chunk.suffix(Self.tagSize)
          )
          return try ChaChaPoly.open(box, using: key)
        }
      } catch is CryptoKitError {
        throw Failure(
          .invalidInput,
          "\(path) is damaged",
          remedy: "use another copy of the backup"
        )
      }
      return Key(header: header.text, fileKey)
    }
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

  /// Passes the rest of `input` through `change`, in chunks whose nonces encode their position.
  private static func transform(
    _ input: FileDescriptor,
    _ output: FileDescriptor,
    chunk size: Int,
    _ change: (Data, ChaChaPoly.Nonce) throws -> Data
  ) throws {
    var counter: UInt64 = 0
    var chunk = try input.read(upTo: size)
    while true {
      let next = chunk.count == size ? try input.read(upTo: size) : []
      // An 11-byte chunk counter, followed by one byte that marks the last chunk.
      let nonce =
        [0, 0, 0] + (0..<8).reversed().map { UInt8(truncatingIfNeeded: counter >> ($0 * 8)) }
        + [next.isEmpty ? 1 : 0]
      try output.writeAll(try change(Data(chunk), ChaChaPoly.Nonce(data: nonce)))
      if next.isEmpty { return }
      chunk = next
      counter += 1
    }
  }

  /// Runs `body` with `source` and a temporary output file, which is renamed to `target` on
  /// success.
  private func copy<Result>(
    from source: String,
    to target: String,
    _ body: (FileDescriptor, FileDescriptor) throws -> Result
  ) throws -> Result {
    let part = target + ".part"
    do {
      let input = try FileDescriptor.open(source, .readOnly, options: .closeOnExec)
      let result = try input.closeAfter {
        let output = try FileDescriptor.open(
          part,
          .writeOnly,
          options: [.create, .truncate, .closeOnExec],
          permissions: .ownerReadWrite
        )
        return try output.closeAfter { try body(input, output) }
      }
      try Disk.settle(part, at: target)
      return result
    } catch {
      try? FileManager.default.removeItem(atPath: part)
      if error is Failure { throw error }
      throw Failure(
        .state,
        "cannot copy \(source) to \(target)",
        why: "\(error)",
        remedy: "check the path, its permissions and the free space"
      )
    }
  }
}

extension FileDescriptor {
  /// Reads `count` bytes, or fewer at the end of the file.
  fileprivate func read(upTo count: Int) throws -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while filled < count {
        let rest = UnsafeMutableRawBufferPointer(
          rebasing: UnsafeMutableRawBufferPointer(buffer)[filled..<count]
        )
        let read = try read(into: rest)
        if read == 0 { break }
        filled += read
      }
    }
  }
}

extension SymmetricKey {
  var data: Data { withUnsafeBytes { Data($0) } }
}
