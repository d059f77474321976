// SPDX-License-Identifier: Apache-2.0

import Essentials

/// Finds known secrets in text, including fragments and the encoded forms that programs log.
struct KnownSecrets: Sendable {
  /// Fragments of the secrets, indexed by their first four bytes.
  private var pieces: [UInt32: Set<[UInt8]>] = [:]

  /// Longer secrets are split into overlapping fragments, because logs truncate and wrap lines.
  private static let pieceSize = 16

  /// A secret of less than four bytes is ignored: it would match everywhere.
  init(_ secrets: [Sensitive]) {
    for secret in Set(secrets) {
      let bytes = secret.reveal()
      // Runs of spaces in a secret file are not secret.
      let lines = bytes.split { $0 == 0x0A || $0 == 0x0D }.map { Array($0.drop { $0 <= 0x20 }) }
      for line in lines where lines.count == 1 || line.count >= 8 {
        for form in Set([line, Self.quoted(line), Array(line.percentEncoded().utf8)]) { add(form) }
      }
      for form in Self.base64Forms(bytes) where form.count >= 6 { add(form) }
    }
  }

  private mutating func add(_ form: [UInt8]) {
    guard form.count >= 4 else { return }
    let last = max(0, form.count - Self.pieceSize)
    for start in Array(stride(from: 0, to: last, by: 4)) + [last] {
      let piece = Array(form[start...].prefix(Self.pieceSize))
      pieces[piece.prefix(4).reduce(0) { $0 << 8 | UInt32($1) }, default: []].insert(piece)
    }
  }

  /// Returns the ranges of all matching fragments; they may overlap.
  func ranges(in text: [UInt8]) -> [Range<Int>] {
    var found: [Range<Int>] = []
    var head = UInt32(0)
    var end = 0
    while end < text.count {
      head = head << 8 | UInt32(text[end])
      end += 1
      guard end >= 4, let candidates = pieces[head] else { continue }
      for piece in candidates where text[(end - 4)...].starts(with: piece) {
        found.append((end - 4)..<(end - 4 + piece.count))
      }
    }
    return found
  }

  /// Escapes the bytes as in a JSON or Go string.
  private static func quoted(_ bytes: [UInt8]) -> [UInt8] {
    bytes.flatMap { $0 == 0x22 || $0 == 0x5C ? [0x5C, $0] : [$0] }
  }

  /// The base64 of a secret inside a longer text, such as `user:password`, at each alignment.
  private static func base64Forms(_ bytes: [UInt8]) -> [[UInt8]] {
    (0..<3).map { offset in
      let encoded = Data([UInt8](repeating: 0, count: offset) + bytes).base64EncodedData()
      // The characters at both ends also depend on the text around the secret.
      return Array(encoded.prefix((offset + bytes.count) * 8 / 6).dropFirst((offset * 8 + 5) / 6))
    }
  }
}
