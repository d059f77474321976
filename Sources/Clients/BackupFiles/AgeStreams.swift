// SPDX-License-Identifier: Apache-2.0

import Crypto
import Essentials
import Platform
import SystemPackage
import Values

/// The payload of an age file: chunks that are authenticated on their own.
private struct Chunks {
  static let size: Int = 1 << 16
  static let tagSize: Int = 16
  static let saltSize: Int = 16

  let key: SymmetricKey
  private var counter: UInt64 = 0

  init(fileKey: SymmetricKey, salt: Data) {
    key = AgeHeader.key(from: fileKey, salt: salt, info: "payload")
  }

  /// Returns an 11-byte chunk counter, followed by one byte that marks the last chunk.
  mutating func nextNonce(isLast: Bool) throws -> ChaChaPoly.Nonce {
    defer { counter += 1 }
    let number: [UInt8] = withUnsafeBytes(of: counter.bigEndian) { Array($0) }
    return try ChaChaPoly.Nonce(data: [0, 0, 0] + number + [isLast ? 1 : 0])
  }
}

/// A file with mode 0600 that gets its name only when it is complete.
final class PendingFile {
  private let path: String
  private let file: FileDescriptor
  private var isPending: Bool = true
  private var unflushed: Int = 0

  init(_ path: String) throws {
    self.path = path
    file = try Self.writing(path) {
      try .open(
        path + ".part",
        .writeOnly,
        options: [.create, .truncate, .closeOnExec],
        permissions: .ownerReadWrite
      )
    }
  }

  deinit {
    try? file.close()
    discard()
  }

  func discard() {
    if isPending { unlink(path + ".part") }
    isPending = false
  }

  func write(_ bytes: some Sequence<UInt8>) throws {
    unflushed += try Self.writing(path) { try file.writeAll(bytes) }
    guard unflushed >= 32 << 20 else { return }
    unflushed = 0
    Disk.startFlush(of: file.rawValue)
  }

  func finish() throws {
    try Self.writing(path) { try Disk.settle(path + ".part", at: path) }
    isPending = false
  }

  private static func writing<Result>(_ path: String, _ body: () throws -> Result) throws -> Result
  {
    do { return try body() } catch {
      throw Failure(
        .state,
        "cannot write \(path)",
        why: "\(error)",
        remedy: "check the path, its permissions and the free space"
      )
    }
  }
}

/// A file that is read from its start to its end.
final class SourceFile {
  let path: String
  private let file: FileDescriptor

  init(_ path: String) throws {
    self.path = path
    file = try Self.reading(path) { try .open(path, .readOnly, options: .closeOnExec) }
  }

  deinit { try? file.close() }

  func seek(to offset: Int) throws {
    try Self.reading(path) { _ = try file.seek(offset: Int64(offset), from: .start) }
  }

  /// Reads `count` bytes, or fewer at the end of the file.
  func read(upTo count: Int) throws -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while filled < count {
        let rest = UnsafeMutableRawBufferPointer(
          rebasing: UnsafeMutableRawBufferPointer(buffer)[filled..<count]
        )
        let read: Int = try Self.reading(path) { try file.read(into: rest) }
        if read == 0 { break }
        filled += read
      }
    }
  }

  private static func reading<Result>(_ path: String, _ body: () throws -> Result) throws -> Result
  {
    do { return try body() } catch {
      throw Failure(
        .state,
        "cannot read \(path)",
        why: "\(error)",
        remedy: "check the path and its permissions"
      )
    }
  }
}

/// Encrypts a stream into a file.
final class AgeWriter {
  let file: PendingFile
  private var chunks: Chunks
  /// The next chunk, which may turn out to be the last.
  private var held: [UInt8] = []

  init(_ path: String, key: EncryptedFile.Key) throws {
    let salt: Data = SymmetricKey(size: .bits128).data
    file = try PendingFile(path)
    chunks = Chunks(fileKey: SymmetricKey(data: key.bytes), salt: salt)
    try file.write(key.header.utf8)
    try file.write(salt)
  }

  func write(_ bytes: [UInt8]) throws {
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty {
      if held.count == Chunks.size { try seal(isLast: false) }
      let part: ArraySlice<UInt8> = rest.prefix(Chunks.size - held.count)
      held.append(contentsOf: part)
      rest = rest[part.endIndex...]
    }
  }

  func finish() throws {
    try seal(isLast: true)
    try file.finish()
  }

  private func seal(isLast: Bool) throws {
    let nonce: ChaChaPoly.Nonce = try chunks.nextNonce(isLast: isLast)
    let box: ChaChaPoly.SealedBox = try ChaChaPoly.seal(held, using: chunks.key, nonce: nonce)
    // The combined form begins with the nonce, which age does not store.
    try box.combined.withUnsafeBytes {
      try file.write(UnsafeRawBufferPointer(rebasing: $0.suffix(held.count + Chunks.tagSize)))
    }
    held.removeAll(keepingCapacity: true)
  }
}

/// Decrypts a file into a stream.
final class AgeReader {
  let key: EncryptedFile.Key
  private let file: SourceFile
  private var chunks: Chunks
  /// The next chunk; nil after the last.
  private var ahead: [UInt8]?

  private static let sealedSize: Int = Chunks.size + Chunks.tagSize

  /// - Throws: `Failure` (`invalidInput`) if the file has another format, and the errors of `open`.
  init(_ path: String, open: (AgeHeader) throws -> SymmetricKey) throws {
    file = try SourceFile(path)
    guard let header = AgeHeader(try file.read(upTo: AgeHeader.largest)) else {
      throw Failure(
        .invalidInput,
        "\(path) is not a backup",
        why: "it does not have the header of a passphrase-encrypted age file"
      )
    }
    let fileKey: SymmetricKey = try open(header)
    key = EncryptedFile.Key(header: header.text, fileKey)
    try file.seek(to: header.size)
    chunks = Chunks(fileKey: fileKey, salt: Data(try file.read(upTo: Chunks.saltSize)))
    ahead = try file.read(upTo: Self.sealedSize)
  }

  var damage: Failure {
    Failure(.invalidInput, "\(file.path) is damaged", remedy: "use another copy of the backup")
  }

  /// Returns the next piece; nil at the end.
  func read() throws -> [UInt8]? {
    guard let chunk = ahead else { return nil }
    let next: [UInt8] = chunk.count == Self.sealedSize ? try file.read(upTo: Self.sealedSize) : []
    ahead = next.isEmpty ? nil : next
    do {
      let nonce: [UInt8] = Array(try chunks.nextNonce(isLast: next.isEmpty))
      let box = try ChaChaPoly.SealedBox(combined: nonce + chunk)
      return try ChaChaPoly.open(box, using: chunks.key).withUnsafeBytes { Array($0) }
    } catch is CryptoKitError {
      throw damage
    }
  }
}
