// SPDX-License-Identifier: Apache-2.0

import Essentials
import Resources
import Spec
package import Values

/// The contents of the files that the spec's registries name.
package struct RegistryFiles: Sendable, Equatable {
  /// CA certificates in PEM, by the registry's name.
  package var authorities: [String: String]
  /// Passwords, by the registry's name.
  package var passwords: [String: Sensitive]

  package init(authorities: [String: String] = [:], passwords: [String: Sensitive] = [:]) {
    self.authorities = authorities
    self.passwords = passwords
  }

  /// Whether a host path holds registry settings, which the runtime reads at each pull.
  package static func includes(_ path: String) -> Bool {
    [
      Layout.containerdRegistries, Layout.crioAuthorities, Layout.crioRegistries,
      Layout.dockerAuthorities, Layout.registryLogins,
    ].contains { "\(path.trimmingPrefix(Layout.flash))/".hasPrefix($0 + "/") }
  }
}

extension HostContext {
  /// Returns the CA certificates of registries at `FOLDER/REGISTRY/ca.crt`, where every runtime
  /// expects them.
  ///
  /// Runtimes read them at each pull.
  func registryAuthorities(in directory: String) -> [Resource] {
    cluster.registries.compactMap { registry in
      registryFiles.authorities[registry.name].map { certificates in
        .file(
          File(
            path: Self.authorityPath(of: registry.name, in: directory),
            text: certificates,
            reason: "The CA of \(registry.name)."
          )
        )
      }
    }
  }

  static func authorityPath(of registry: String, in directory: String) -> String {
    "\(directory)/\(registry)/ca.crt"
  }

  /// Returns `USER:PASSWORD` in base64; nil if the registry has no credentials.
  func login(to registry: String) -> String? {
    guard let login = cluster.registry(named: registry)?.login,
      let password = registryFiles.passwords[registry]
    else { return nil }
    return Data("\(login.username):".utf8 + password.reveal()).base64EncodedString()
  }

  /// The credentials of the registries, except those that containerd keeps; empty if there are none.
  ///
  /// The kubelet passes them to every runtime with each pull.
  ///
  /// Source: kubernetes/kubernetes pkg/credentialprovider of 1.11 to 1.36.
  var registryLogins: [Resource] {
    let passed: [RegistrySpec] = cluster.registries.filter {
      !ContainerdRegistries.keepsLogin(of: $0, self)
    }
    let logins = passed.compactMap { registry in
      login(to: registry.name).map {
        (key: registry.name, value: ["auth": .string($0)] as JSONValue)
      }
    }
    guard !logins.isEmpty else { return [] }
    return [
      .file(
        File(
          path: Layout.registryLogins,
          content: .secret(Sensitive((["auths": .ordered(logins)] as JSONValue).json)),
          mode: 0o600,
          reason: "The logins of this host to registries; the kubelet caches them for minutes."
        )
      )
    ]
  }
}
