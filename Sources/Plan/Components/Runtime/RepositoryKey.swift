// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// An OpenPGP public key that signs packages (RFC 9580).
struct RepositoryKey: Sendable, Equatable {
  /// In ASCII armour, as in the spec.
  var text: String
  /// The key's owners, such as `isv:cri-o OBS Project <isv:cri-o@build.opensuse.org>`.
  private(set) var owners: [String] = []
  /// The key's expiry; nil if it never expires, or the expiry is unknown.
  private(set) var expires: Timestamp?

  /// Returns the keys of a text that has one or more of them, each in its own armour.
  static func all(in text: String) -> [Self] {
    let begin = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
    return text.split(separator: begin).map { Self(text: begin + $0) }
  }

  private init(text: String) {
    self.text = text
    // An empty line ends the headers. The checksum begins with `=`.
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
      .map { $0.filter { !$0.isWhitespace } }
    let body = lines.drop { !$0.isEmpty }.prefix { !$0.hasPrefix("-") }
      .filter { !$0.hasPrefix("=") }
    var rest = Array(Data(base64Encoded: body.joined()) ?? Data())[...]
    var created: Int64 = 0
    var lives: [Int64] = []
    while let (kind, packet) = Self.packet(&rest), kind != Self.subkey {
      switch kind {
      case Self.publicKey: created = Self.number(packet.dropFirst().prefix(4))
      case Self.userID: owners.append(String(decoding: packet, as: UTF8.self))
      case Self.signature: lives += Self.life(signedBy: packet).map { [$0] } ?? []
      default: break
      }
    }
    // An owner extends a key's validity by adding a signature.
    if let life = lives.max(), !lives.contains(0) {
      expires = Timestamp(seconds: created + life)
    }
  }

  private static let signature = 2
  private static let publicKey = 6
  private static let userID = 13
  private static let subkey = 14

  /// Takes the next packet from `rest`; returns nil after the last.
  private static func packet(_ rest: inout ArraySlice<UInt8>) -> (Int, ArraySlice<UInt8>)? {
    guard let header = rest.popFirst(), header & 0x80 != 0 else { return nil }
    guard header & 0x40 == 0 else {
      return length(&rest).map { (Int(header & 0x3F), take($0, from: &rest)) }
    }
    let length = number(take(1 << Int(header & 3), from: &rest))
    return (Int(header >> 2 & 0x0F), take(Int(length), from: &rest))
  }

  /// Returns the key's validity period in seconds from a version 4 signature; 0 means no expiry.
  private static func life(signedBy packet: ArraySlice<UInt8>) -> Int64? {
    guard packet.first == 4 else { return nil }
    var fields = packet.dropFirst(4)
    var hashed = take(Int(number(take(2, from: &fields))), from: &fields)
    while let length = length(&hashed), length > 0 {
      let field = take(length, from: &hashed)
      let keyExpiration: UInt8 = 9
      if field.first.map({ $0 & 0x7F }) == keyExpiration {
        return number(field.dropFirst().prefix(4))
      }
    }
    return 0
  }

  private static func length(_ rest: inout ArraySlice<UInt8>) -> Int? {
    guard let first = rest.popFirst() else { return nil }
    switch first {
    case ..<192: return Int(first)
    case 255: return Int(number(take(4, from: &rest)))
    default: return (Int(first) - 192) << 8 + Int(number(take(1, from: &rest))) + 192
    }
  }

  private static func take(_ count: Int, from rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    defer { rest = rest.dropFirst(count) }
    return rest.prefix(count)
  }

  private static func number(_ bytes: ArraySlice<UInt8>) -> Int64 {
    bytes.reduce(0) { $0 << 8 | Int64($1) }
  }
}
