// SPDX-License-Identifier: Apache-2.0

import Crypto

/// A SHA-256 digest, written as 64 lower-case hexadecimal digits.
package struct Digest: Sendable, Hashable, TextCodable {
  package static let noun = "SHA-256 digest"

  package let hex: String

  /// The digest of `bytes`.
  package init(of bytes: some Sequence<UInt8>) {
    self.init(finished: SHA256.hash(data: Array(bytes)))
  }

  /// The digest of the UTF-8 form of `text`.
  package init(of text: String) {
    self.init(of: text.utf8)
  }

  /// The digest of all pieces that `next` returns; an empty piece ends the input.
  package init(pieces next: () throws -> [UInt8]) rethrows {
    var hash = SHA256()
    while true {
      let piece = try next()
      if piece.isEmpty { break }
      hash.update(data: piece)
    }
    self.init(finished: hash.finalize())
  }

  /// Parses 64 hexadecimal digits; returns nil for anything else.
  package init?(hex: String) {
    guard hex.utf8.count == 64, hex.allSatisfy({ $0.isHexDigit && $0.isASCII }) else { return nil }
    self.hex = hex.lowercased()
  }

  package init?(text: String) { self.init(hex: text) }

  /// Splits `PATH@sha256:HEX`; any other text is treated as a plain path.
  package static func split(from text: String) -> (path: String, digest: Digest?) {
    guard let mark = text.ranges(of: "@sha256:").last,
      let digest = Digest(hex: String(text[mark.upperBound...]))
    else { return (text, nil) }
    return (String(text[..<mark.lowerBound]), digest)
  }

  private init(finished: SHA256.Digest) {
    hex = finished.withUnsafeBytes { Hex.encode($0) }
  }

  package var description: String { hex }

  /// The first 12 digits, enough for people to compare.
  package var short: String { String(hex.prefix(12)) }
}
