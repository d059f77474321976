// SPDX-License-Identifier: Apache-2.0

/// Redacts known secrets from text, and anything that looks like a secret.
package struct Redactor: Sendable {
  package static let mark = "[redacted]"

  private let known: KnownSecrets

  package init(_ secrets: [Sensitive]) {
    known = KnownSecrets(secrets)
  }

  package func redact(_ text: String) -> String {
    let bytes = Array(text.utf8)
    let ranges = known.ranges(in: bytes) + SecretPatterns.ranges(in: bytes)
    var kept: [UInt8] = []
    var end = 0
    for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if range.lowerBound > end || kept.isEmpty {
        kept += bytes[end..<range.lowerBound] + Self.mark.utf8
      }
      end = max(end, range.upperBound)
    }
    return String(decoding: kept + bytes[end...], as: UTF8.self)
  }

  /// Whether a file has a password or a token outside its comments.
  package static func findsCredential(in file: [UInt8]) -> Bool {
    !file.contains(0)
      && file.split(separator: 0x0A).contains { line in
        line.first { $0 > 0x20 } != UInt8(ascii: "#") && SecretPatterns.hasCredential(Array(line))
      }
  }

  /// Whether a field or variable name indicates a secret value, such as `DB_PASSWORD`.
  package static func namesSecret(_ name: String) -> Bool { SecretPatterns.namesSecret(name) }
}
