// SPDX-License-Identifier: Apache-2.0

import Values

/// The keys under `spec.registries`.
enum RegistryModel {
  static let registries: Field<ClusterSpec> = .defaulted(
    "registries",
    \.registries,
    .list(of: .record(start: RegistrySpec(name: ""), fields), identity: \.name),
    change: .applied
  ) {
    "Image registries that need a login, a certificate authority or mirrors. Others need no entry."
  }

  private static let fields: [Field<RegistrySpec>] = [
    .required("name", \.name, .registryName, change: .applied) {
      "The registry, as in the names of its images: `docker.io` for Docker Hub."
    },
    .defaulted("mirrors", \.mirrors, .distinct(.registryMirror), change: .applied) {
      "Mirrors to try first, in this order. The registry itself is last. To log in to a mirror, "
        + "add an entry for the mirror's own registry."
    },
    .optional(
      "caFile",
      \.caFile,
      .path("a file", example: "registry-ca.crt"),
      absent: "the certificate authorities that the hosts trust",
      change: .applied
    ) { "The registry's certificate authority: a file in PEM, relative to this file." },
    .optional(
      "login",
      \.login,
      .record(start: RegistryCredentials(), login),
      absent: "none",
      change: .applied
    ) {
      "How nodes log in to the registry."
    },
    .defaulted("protocol", \.protocol, Choices.registryProtocol, change: .applied) {
      "The protocol of the registry."
    },
  ]

  private static let login: [Field<RegistryCredentials>] = [
    .required("username", \.username, .registryUser, change: .applied) {
      "The user, or the name of the token."
    },
    .required(
      "passwordFile",
      \.passwordFile,
      .path("a file", example: "registry.password"),
      change: .applied
    ) {
      "A file that holds only the password or token, relative to this file."
    },
  ]
}

extension Codec where Value == String {
  /// A registry name, as it appears at the start of image names.
  static var registryName: Self {
    text(
      "a registry host with an optional port",
      example: "registry.example.com:5000",
      pattern: "^\(TextFormat.subdomainPattern)(:[0-9]{1,5})?$",
      maximumLength: 259
    ) { (text) throws(ParseError) in
      let host = try RegistrySyntax.parts(of: text).host
      guard host == text else {
        throw ParseError("has a path: an entry is for a whole registry", suggestion: host)
      }
      return RegistrySyntax.isRegistry(host) ? host : nil
    }
  }

  static var registryUser: Self {
    word(
      "a user's name without a colon",
      example: "puller",
      pattern: "^[^:\\u0000-\\u001f\\u007f]+$"
    )
  }
}

extension Codec where Value == RegistryMirror {
  static var registryMirror: Self {
    text(
      "a registry with an optional path",
      example: "registry.example.com:5000/docker-hub",
      pattern: "^\(TextFormat.subdomainPattern)(:[0-9]{1,5})?(/[a-z0-9._/-]+)?$",
      maximumLength: 512
    ) { (text) throws(ParseError) in
      let (host, path) = try RegistrySyntax.parts(of: text)
      if path == "v2" || path.hasPrefix("v2/") {
        throw ParseError(
          "omit the API prefix v2 from the path",
          suggestion: RegistryMirror(registry: host, path: String(path.dropFirst(3))).description
        )
      }
      let mirror = RegistryMirror(registry: host, path: path)
      let isRight = RegistrySyntax.isRegistry(host) && RegistrySyntax.isPath(path)
      return isRight && mirror.description == text ? mirror : nil
    }
  }
}

/// The syntax of registry names and repository paths (distribution/reference).
private enum RegistrySyntax {
  /// Docker Hub host names that are never used as an image name prefix.
  private static let hubs: Set = [
    "hub.docker.com", "index.docker.io", "registry-1.docker.io", "registry.hub.docker.com",
  ]

  /// The host with its port, and the path after the first slash.
  static func parts(of text: String) throws(ParseError) -> (host: String, path: String) {
    // Check for credentials first, because other errors quote the text.
    if text.contains("@") {
      throw ParseError("has a login or a digest: give only the host, and set `login` in its entry")
    }
    if let end = text.firstRange(of: "://") {
      throw ParseError(
        text.hasPrefix("http://")
          ? "is a URL: give only the host, and set `protocol: http` in the registry's own entry"
          : "is a URL: give only the host and the path",
        suggestion: String(text[end.upperBound...])
      )
    }
    let slash = text.firstIndex(of: "/") ?? text.endIndex
    let host = String(text[..<slash])
    if hubs.contains(host) {
      throw ParseError("Docker Hub images use the name docker.io", suggestion: "docker.io")
    }
    return (host, String(text[slash...].dropFirst()))
  }

  /// A host name or IPv4 address, with an optional port.
  ///
  /// In an image name, a first part without a dot or a port is read as a Docker Hub namespace.
  static func isRegistry(_ text: String) -> Bool {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count <= 2, parts.count == 1 || Ports.number(parts[1]) != nil else { return false }
    let host = String(parts[0])
    guard IPAddress(host) != nil || NameSyntax.isHostName(host) else { return false }
    return parts.count == 2 || host.contains(".") || host == "localhost"
  }

  /// Components of lower-case letters and digits, with dots, dashes and underscores inside.
  static func isPath(_ text: String) -> Bool {
    text.isEmpty
      || text.split(separator: "/", omittingEmptySubsequences: false).allSatisfy { part in
        guard let first = part.utf8.first, let last = part.utf8.last else { return false }
        return [first, last].allSatisfy { $0.isLowercaseLetter || $0.isDigit }
          && part.utf8.allSatisfy { $0.isLowercaseLetter || $0.isDigit || "._-".utf8.contains($0) }
      }
  }
}
