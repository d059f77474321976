// SPDX-License-Identifier: Apache-2.0

import Values

extension Codec where Value == Minor {
  /// A component's minor version.
  ///
  /// YAML parses an unquoted version as a number. That is accepted, because the decoder uses the
  /// original text.
  static var minorVersion: Self {
    text(
      "a minor version",
      example: "v1.20",
      pattern: "^v?1\\.[0-9]{1,3}$",
      maximumLength: 8,
      mayBeNumber: true
    ) {
      Minor($0.hasPrefix("v") ? String($0.dropFirst()) : $0)
    } write: {
      "v\($0)"
    }
  }
}

extension Codec where Value == String {
  /// A package repository URL without credentials, which may contain yum variables.
  static var repositoryURL: Self {
    text(
      "an http, https or file URL",
      example: "https://mirror.example.com/cri-o/$basearch/",
      pattern: "^(https?://[^\\s/@]+|file://)(/[^\\s]*)?$",
      maximumLength: 2048
    ) { (text) throws(ParseError) in
      let schemes = ["http://", "https://", "file://"]
      guard let scheme = schemes.first(where: text.hasPrefix) else { return nil }
      let rest = text.dropFirst(scheme.count)
      guard !rest.prefix(while: { $0 != "/" }).contains("@") else {
        throw ParseError("a URL with a password in it would be shown in plans: leave it out")
      }
      let isPlain = rest.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"\"'\\".utf8.contains($0) }
      return !rest.isEmpty && isPlain ? text : nil
    }
  }

  /// An armoured OpenPGP public key (RFC 9580, 6.2).
  static var publicKey: Self {
    let begin = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
    let end = "-----END PGP PUBLIC KEY BLOCK-----"
    return text(
      "a public key in ASCII armour",
      example: begin,
      pattern: "^\(begin)",
      maximumLength: 65536
    ) { (text) throws(ParseError) in
      if text.hasPrefix("-----BEGIN PGP PRIVATE") {
        throw ParseError("is a private key: give the public one")
      }
      let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
      let isPlain = text.utf8.allSatisfy { $0 == 0x0A || ($0 >= 0x20 && $0 < 0x7F) }
      guard lines.first == begin[...], isPlain else { return nil }
      guard lines.last(where: { !$0.isEmpty }) == end[...] else {
        throw ParseError("is truncated: it does not end with \(end)")
      }
      return text.hasSuffix("\n") ? text : text + "\n"
    }
  }

  static var handlerName: Self {
    word(
      "a name of lower-case letters, digits and dashes",
      example: "untrusted",
      pattern: "^\(TextFormat.labelPattern)$",
      maximumLength: 63
    )
  }

  static var packageName: Self {
    word(
      "a package's name",
      example: "cri-o",
      pattern: "^[A-Za-z0-9][A-Za-z0-9.+_-]*$",
      maximumLength: 128
    )
  }

  /// A registry: a host, perhaps with a port and a directory.
  static var registry: Self {
    text("a registry", example: "docker.io", pattern: "^[A-Za-z0-9][A-Za-z0-9.:_/-]*$") {
      (text) throws(ParseError) in
      if text.contains("://") { throw ParseError("is a URL: give only the host") }
      guard let first = text.utf8.first, first.isLetter || first.isDigit,
        !text.hasSuffix("/")
      else { return nil }
      return text.utf8.allSatisfy { $0.isLetter || $0.isDigit || ".:_/-".utf8.contains($0) }
        ? text : nil
    }
  }

  /// An absolute path on the host; it appears in configuration files and command lines.
  static func hostPath(example: String) -> Self {
    text("an absolute path", example: example, pattern: "^/[A-Za-z0-9._/+-]+$", maximumLength: 1024)
    {
      (text) throws(ParseError) in
      guard text.utf8.count > 1, text.hasPrefix("/"),
        text.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "._/+-".utf8.contains($0) })
      else { return nil }
      let parts: [Substring] = text.split(separator: "/").filter { $0 != "." }
      guard !parts.contains("..") else { throw ParseError("has `..`: write the path without it") }
      // Kubewright sets the mode of a directory that the spec names.
      guard !systemDirectories.contains(parts.joined(separator: "/")) else {
        throw ParseError("is a system directory: choose another path, such as \(example)")
      }
      return text
    }
  }

  private static var systemDirectories: [String] {
    [
      "", "bin", "boot", "dev", "etc", "etc/cni", "etc/etcd", "etc/ssh", "etc/ssl", "etc/systemd",
      "etc/systemd/system", "usr/share", "var/cache", "etc/kubernetes", "etc/kubernetes/pki",
      "home", "lib",
      "lib64",
      "opt", "proc", "root", "run", "sbin", "sys", "tmp", "usr", "usr/bin", "usr/lib", "usr/local",
      "usr/local/bin", "usr/sbin", "var", "var/lib", "var/lib/etcd", "var/lib/kubelet", "var/log",
      "var/run", "var/tmp",
    ]
  }

  /// A quantity without a sign (apimachinery/pkg/api/resource).
  static func quantity(example: String) -> Self {
    word(
      "a quantity",
      example: example,
      pattern: "^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$",
      maximumLength: 32
    )
  }
}
