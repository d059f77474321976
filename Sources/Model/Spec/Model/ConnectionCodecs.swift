// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values
import YAML

extension Codec where Value == String {
  /// An SSH destination: an address, a name, or an ssh_config alias.
  static var sshAddress: Self {
    text(
      "an address, a host name, or an ssh_config alias",
      example: "192.0.2.11",
      pattern: "^[A-Za-z0-9_:][A-Za-z0-9_.:-]*$"
    ) { (text) throws(ParseError) in
      if SSHSyntax.isHost(text) { return text }
      var host = text
      var advice: [String] = []
      if let at = host.lastIndex(of: "@") {
        host = String(host[host.index(after: at)...])
        advice.append("the user in ssh.user")
      }
      if !SSHSyntax.isHost(host), let colon = host.lastIndex(of: ":") {
        host = String(host[..<colon])
        advice.append("the port in ssh.port")
      }
      guard SSHSyntax.isHost(host) else { return nil }
      throw ParseError("set " + advice.joined(separator: " and "), suggestion: host)
    }
  }

  static var sshUser: Self {
    text(
      "a user's name",
      example: "admin",
      pattern: "^[A-Za-z0-9_][A-Za-z0-9_.@\\\\-]*$",
      maximumLength: 64
    ) { SSHSyntax.isUser($0) ? $0 : nil }
  }

  /// A `HostKeyRule`; a public key is kept without its comment.
  static var hostKey: Self {
    text(
      "a public host key, its SHA256 fingerprint, `@cert-authority KEY` or `accept-new`",
      example: SSHSyntax.exampleKey,
      pattern: "^\\S.*\\s*$",
      maximumLength: 4096
    ) { (text) throws(ParseError) in
      if let rule = HostKeyRule(text) { return rule.description }
      try SSHSyntax.explainKey(text)
      if text.contains("SHA256:") || text.contains("MD5:") {
        throw ParseError("is not a valid fingerprint: give SHA256: and exactly 43 characters")
      }
      // A line of known_hosts has a name before the key.
      var words: [Substring] = text.split(separator: " ")
      guard words.count >= 3 else { return nil }
      words.remove(at: text.hasPrefix("@") ? 1 : 0)
      guard HostKeyRule(words.joined(separator: " ")) != nil else { return nil }
      throw ParseError("begins with the host's name: give only the key's type and the key")
    }
  }

  /// Jump hosts, as a comma-separated string or a list.
  static var jump: Self {
    let several = Codec<[String]>.list(of: jumpText, minimum: 1)
    return Self(
      shape: .oneOrList(jumpText.shape),
      read: { node, path, context in
        guard case .sequence = node.content else { return jumpText.read(node, path, &context) }
        return several.read(node, path, &context)?.joined(separator: ",")
      },
      write: jumpText.write
    )
  }

  private static var jumpText: Self {
    text(
      "a list of hosts in ssh -J format",
      example: "admin@bastion.example.com",
      pattern: "^[^\\s-][^\\s]*$",
      maximumLength: 1024
    ) { text in
      text.split(separator: ",", omittingEmptySubsequences: false)
        .allSatisfy { SSHSyntax.isJump(String($0)) } ? text : nil
    }
  }

  /// A path on the operator's machine: absolute, or relative to the home directory or the spec.
  static func path(_ noun: String, example: String) -> Self {
    text(noun, example: example, pattern: "^[^-].*$", maximumLength: 4096) { text in
      !text.isEmpty && !text.hasPrefix("-") && text.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
        ? text : nil
    }
    .asLocalPath
  }

  static func url(example: String = "https://mirror.example.com/kubernetes") -> Self {
    text(
      "an http or https URL",
      example: example,
      pattern: "^https?://[^\\s/@]+(/[^\\s]*)?$",
      maximumLength: 2048
    ) { (text) throws(ParseError) in
      guard let scheme = ["http://", "https://"].first(where: text.hasPrefix) else { return nil }
      let rest = text.dropFirst(scheme.count)
      let authority = rest.prefix { $0 != "/" }
      guard !authority.contains("@") else {
        throw ParseError("a URL with a password in it would be shown in plans: leave it out")
      }
      let isPlain = rest.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
      return !authority.isEmpty && isPlain && URL(string: text)?.host() != nil ? text : nil
    }
  }

  /// A token issuer: API servers accept any name, but a name with a colon must be a URL.
  static var issuer: Self {
    text(
      "a URL, or a name without a colon",
      example: "https://tokens.example.com",
      pattern: "^[!-~]+$",
      maximumLength: 2048
    ) { text in
      let isPlain = text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F }
      return !text.isEmpty && isPlain && (!text.contains(":") || URL(string: text)?.host() != nil)
        ? text : nil
    }
  }
}

/// The parts of an ssh destination; none may begin with a dash, which ssh would parse as an option.
enum SSHSyntax {
  /// The first test key of RFC 8032, section 7.1: well-formed, but not a real host's key.
  static let exampleKey =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINdamAGCsQq31Uv+08lkBzoO4XLz2qYjJa8CGmj3B1Ea"

  /// Throws the cause if `text`, which `HostKeyRule` rejects, looks like a valid key in a message.
  static func explainKey(_ text: String) throws(ParseError) {
    if text.split(whereSeparator: \.isNewline).count > 1 {
      throw ParseError("has several lines: give one key, on one line")
    }
    guard text.starts(with: /(?:@cert-authority )?(?:ssh-(?:ed|rsa)|ecdsa-|sk-)\S* AAAA/) else {
      return
    }
    throw ParseError("is an incomplete or damaged key: copy the whole line of its .pub file")
  }

  /// A name, an IPv4 address, or an IPv6 address with its two colons or more.
  static func isHost(_ text: String) -> Bool {
    let colons = text.utf8.count { $0 == UInt8(ascii: ":") }
    guard colons != 1, let first = text.utf8.first, first != UInt8(ascii: "-"), first != 46 else {
      return false
    }
    return text.utf8.allSatisfy {
      $0.isLetter || $0.isDigit || "._-".utf8.contains($0)
        || (colons > 1 && $0 == UInt8(ascii: ":"))
    }
  }

  static func isUser(_ text: String) -> Bool {
    guard let first = text.utf8.first, first.isLetter || first.isDigit || first == 95 else {
      return false
    }
    return text.utf8.allSatisfy { $0.isLetter || $0.isDigit || "_.@\\-".utf8.contains($0) }
  }

  /// `[user@]host[:port]`, with an IPv6 address in brackets.
  static func isJump(_ text: String) -> Bool {
    var rest = text[...]
    if let at = rest.lastIndex(of: "@") {
      guard isUser(String(rest[..<at])) else { return false }
      rest = rest[rest.index(after: at)...]
    }
    if rest.hasPrefix("[") {
      return SSHSpec(argument: String(rest)).flatMap { IPAddress($0.address) } != nil
    }
    if let colon = rest.firstIndex(of: ":") {
      guard Ports.number(rest[rest.index(after: colon)...]) != nil else { return false }
      rest = rest[..<colon]
    }
    return isHost(String(rest))
  }
}
