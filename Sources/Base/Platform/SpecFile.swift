// SPDX-License-Identifier: Apache-2.0

package import Values

/// A file that a spec references, decrypted if it is SOPS-encrypted.
package struct SpecFile: Sendable {
  /// The bytes on the disk.
  package let stored: [UInt8]
  /// The plaintext; nil if the file is not encrypted.
  package let decrypted: Sensitive?
  private let path: String
  private let what: String

  /// Whether `sops` may run; if not, a file that is still encrypted fails with the kind `locked`.
  @TaskLocal package static var mayDecrypt: Bool = true

  /// Reads a file like `UserFile.bytes`.
  /// - Throws: `Failure` (`invalidInput`), which never quotes the file.
  package init(_ path: String, limit: Limit, what: String, remedy: String) throws(Failure) {
    let stored = try UserFile.bytes(path, limit: limit, what: what, remedy: remedy)
    try self.init(stored: stored, path: path, what: what)
  }

  /// Takes the bytes that were read from `path`.
  package init(stored: [UInt8], path: String, what: String) throws(Failure) {
    var decrypted: Sensitive?
    if let text = Self.markedText(stored), let format = SOPSFormat(of: text) {
      decrypted = try SOPS(path: path, format: format).decrypt(text)
    }
    if let text = Self.markedText(decrypted?.reveal() ?? stored),
      let line = SOPSFormat.strayLine(in: text)
    {
      throw Failure(
        .invalidInput,
        "cannot decrypt \(path)",
        why: "line \(line) has a value ENC[…] without the metadata of SOPS",
        remedy: "restore the whole encrypted file; a value cannot be copied between files"
      )
    }
    self.stored = stored
    self.decrypted = decrypted
    self.path = path
    self.what = what
  }

  package var isEncrypted: Bool { decrypted != nil }

  package var bytes: [UInt8] { decrypted?.reveal() ?? stored }

  /// Returns the text like `UserFile.text`.
  package func text() throws(Failure) -> String {
    try UserFile.text(of: bytes, path: path, what: what)
  }

  /// Whether SOPS has encrypted these bytes; the answer needs no key.
  package static func isEncrypted(_ bytes: [UInt8]) -> Bool {
    markedText(bytes).flatMap { SOPSFormat(of: $0) } != nil
  }

  /// Whether a regular file is encrypted; pipes are skipped, because reading consumes their data.
  package static func isEncrypted(at path: String) -> Bool {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG,
      let bytes = try? UserFile.bytes(path, limit: .spec, what: "file", remedy: "")
    else { return false }
    return isEncrypted(bytes)
  }

  /// Returns the text if it has an encrypted value; the C library searches large files quickly.
  private static func markedText(_ bytes: [UInt8]) -> String? {
    let utf8 = UserText.utf8(bytes)
    guard memchr(utf8, 0, utf8.count) == nil else { return nil }
    let text = String(decoding: utf8, as: UTF8.self)
    return strstr(text, SOPSFormat.marker) == nil ? nil : text
  }
}
