// SPDX-License-Identifier: Apache-2.0

import Essentials

/// The SSH host keys that `ssh.hostKey` accepts.
package enum HostKeyRule: Sendable, Equatable, CustomStringConvertible {
  /// `ssh-ed25519 AAAA…`.
  case key(String)
  /// `SHA256:…`.
  case fingerprint(String)
  /// The public key that signs the host's certificate.
  case authority(String)
  /// Trust on first use: the first key that a new host presents.
  case firstUse

  private static let authorityMark: String = "@cert-authority"

  /// Returns nil for any other text; a comment after a key and a final line break are dropped.
  package init?(_ line: String) {
    var text: Substring = line[...]
    while text.last?.isWhitespace == true { text.removeLast() }
    let words: [String] = text.split { $0 == " " || $0 == "\t" }.map(String.init)
    guard text.utf8.allSatisfy({ $0 >= 0x20 || $0 == 0x09 }) else { return nil }
    if words == [Self.firstUse.description] {
      self = .firstUse
    } else if let word = words.prefix(2).compactMap({
      $0.wholeMatch(of: #/(SHA256:[A-Za-z0-9+/]{43})=?\.?/#)?.1
    }).first {
      // ssh prints the key's type before the fingerprint and a full stop after it, ssh-keygen
      // prints the key's size, and other tools pad the base64.
      self = .fingerprint(String(word))
    } else if words.first == Self.authorityMark, let key = Self.key(in: words.dropFirst()) {
      self = .authority(key)
    } else if let key = Self.key(in: words[...]) {
      self = .key(key)
    } else {
      return nil
    }
  }

  /// Returns the public key in `words`, whose bytes must be the name of its type and that type's
  /// fields, each after its length (RFC 4253, 5656 and 8709; OpenSSH's PROTOCOL.u2f).
  private static func key(in words: ArraySlice<String>) -> String? {
    guard let type = words.first, type != "ssh-dss", let base64 = words.dropFirst().first,
      let bytes = Data(base64Encoded: base64)
    else { return nil }
    var fields: [Data] = []
    var rest: Data = bytes
    while !rest.isEmpty {
      let length: Int = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      guard rest.count >= 4 + length else { return nil }
      fields.append(rest.dropFirst(4).prefix(length))
      rest = rest.dropFirst(4 + length)
    }
    let numbers: Int = type == "ssh-rsa" || type.contains("ecdsa") ? 2 : 1
    let isComplete: Bool = fields.count > numbers + (type.hasPrefix("sk-") ? 1 : 0)
    return isComplete && fields[0].elementsEqual(type.utf8) ? "\(type) \(base64)" : nil
  }

  package var description: String {
    switch self {
    case .key(let text), .fingerprint(let text): text
    case .authority(let key): "\(Self.authorityMark) \(key)"
    case .firstUse: "accept-new"
    }
  }

  /// The known_hosts line for any name and port; nil until the host has presented its key.
  package var knownHostsLine: String? {
    switch self {
    case .key(let key): "* \(key)\n"
    case .authority(let key): "\(Self.authorityMark) * \(key)\n"
    case .fingerprint, .firstUse: nil
    }
  }

  /// Returns the fingerprint of `ssh-ed25519 AAAA…` as ssh prints it.
  package static func fingerprint(ofKey key: String) -> String? {
    guard let bytes = Data(base64Encoded: String(key.split(separator: " ").last ?? "")),
      let digest = Hex.decode(Digest(of: bytes).hex.utf8)
    else { return nil }
    return "SHA256:" + Data(digest).base64EncodedString().filter { $0 != "=" }
  }
}
