// SPDX-License-Identifier: Apache-2.0

/// An image registry, with its mirrors and how nodes connect and log in to it.
package struct RegistrySpec: Sendable, Equatable {
  /// The first part of its images' names: `docker.io`, `registry.example.com:5000`.
  package var name: String
  /// Mirrors to try, in this order, before the registry itself.
  package var mirrors: [RegistryMirror]
  /// The CA file for the registry's certificate, absolute or relative to the spec; nil if the host
  /// already trusts the CA.
  package var caFile: String?
  /// The registry credentials; nil for anonymous access.
  package var login: RegistryCredentials?
  package var `protocol`: RegistryProtocol

  package init(
    name: String,
    mirrors: [RegistryMirror] = [],
    caFile: String? = nil,
    login: RegistryCredentials? = nil,
    protocol: RegistryProtocol = .https
  ) {
    self.name = name
    self.mirrors = mirrors
    self.caFile = caFile
    self.login = login
    self.protocol = `protocol`
  }

  /// The default registry for unqualified image names.
  package static let dockerHub = "docker.io"
}

/// A registry, or a path in a registry, that mirrors another registry's images.
package struct RegistryMirror: Sendable, Hashable, CustomStringConvertible {
  /// The registry of the mirror.
  ///
  /// Its connection and login settings come from its own entry in the spec.
  package var registry: String
  /// The path prefix for the mirrored registry's images; may be empty.
  package var path: String = ""

  package var description: String { path.isEmpty ? registry : "\(registry)/\(path)" }
}

package struct RegistryCredentials: Sendable, Equatable {
  package var username: String = ""
  /// A file with the password or token, absolute or relative to the spec.
  package var passwordFile: String = ""
}

package enum RegistryProtocol: String, Sendable, CaseIterable, Codable {
  case https
  case http
}
