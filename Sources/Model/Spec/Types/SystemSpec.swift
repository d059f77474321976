// SPDX-License-Identifier: Apache-2.0

package import Values

/// The user's configuration of a host, apart from Kubernetes.
package struct SystemSpec: Sendable, Equatable {
  package var packages: [String] = []
  package var kernelModules: [String] = []
  package var sysctls: [String: String] = [:]
  package var files: [HostFileSpec] = []
  package var hostAliases: [HostAlias] = []
  package var swap = SwapPolicy.disable
  package var hasKubectl: Bool = false

  package init() {}
}

/// How to handle swap on a node.
package enum SwapPolicy: String, Sendable, CaseIterable {
  case disable
  case keep
}

/// A line of /etc/hosts.
package struct HostAlias: Sendable, Equatable {
  package var ip: IPAddress
  package var hostnames: [String]
}

/// A user-defined file on a host; it has either `from` or `content`.
package struct HostFileSpec: Sendable, Equatable {
  package var path: String
  /// A file on the operator's machine, absolute or relative to the spec.
  package var from: String?
  package var content: String?
  /// nil: 0644, or 0600 for a secret.
  package var mode: FileMode?
  package var isSecret: Bool
  /// Whether the host gets the plaintext if `from` is encrypted with SOPS.
  package var decrypts = true

  package init(
    path: String,
    from: String? = nil,
    content: String? = nil,
    mode: FileMode? = nil,
    isSecret: Bool = false
  ) {
    self.path = path
    self.from = from
    self.content = content
    self.mode = mode
    self.isSecret = isSecret
  }
}

/// A file beside the spec that is copied to hosts.
package struct NamedFile: Sendable, Hashable {
  package let path: String
  /// The key that names it, for messages.
  package let key: String
  package var use = Use.read

  package enum Use: Sendable {
    case read
    case copied
    /// Hosts get the file without decryption.
    case copiedAsItIs
  }
}

extension ClusterSpec {
  /// The local files that are copied to hosts, without duplicates.
  package var namedFiles: [NamedFile] {
    let files = (listedHosts + openGroups.map(\.template)).flatMap { host in
      host.system.files.compactMap { file in
        file.from.map {
          NamedFile(
            path: $0,
            key: host.source(of: ["system", "files"]),
            use: file.decrypts ? .copied : .copiedAsItIs
          )
        }
      }
    }
    let authorities = controlPlane.oidc.compactMap(\.caFile).map {
      NamedFile(path: $0, key: "spec.controlPlane.oidc.caFile")
    }
    let others = [
      (audit.policyFile, "spec.audit.policyFile"),
      (network.httpProxy?.login?.passwordFile, "spec.network.httpProxy.login.passwordFile"),
      (maintenance.service?.identityFile, "spec.maintenance.service.identityFile"),
      (maintenance.service?.passphraseFile, "spec.maintenance.service.passphraseFile"),
      (offsite?.credentialsFile, "spec.offsite.credentialsFile"),
    ].compactMap { path, key in path.map { NamedFile(path: $0, key: key) } }
    var seen: Set<String> = []
    return (files + authorities + others).filter {
      seen.insert("\($0.use == .copiedAsItIs) \($0.path)").inserted
    }
  }
}
