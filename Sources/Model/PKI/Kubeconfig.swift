// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Spec
package import Values

/// Writes kubeconfigs, whose format is the same since Kubernetes 1.0.
///
/// Source: https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/
package enum Kubeconfig {
  /// Returns a kubeconfig with one cluster, one user and the user's credentials.
  /// - Parameters:
  ///   - cluster: the cluster's name in the file.
  ///   - server: `https://HOST:PORT`.
  ///   - authority: the CA certificate for the API server, in PEM.
  ///   - user: the user's name in the file; the API server uses the name in the certificate.
  ///   - credential: the user's certificate and key.
  ///   - base: the path of `base.crt` and `base.key`, which the kubeconfig then names instead of
  ///     containing `credential`.
  /// - Returns: YAML.
  package static func render(
    cluster: String,
    server: String,
    authority: String,
    user: String,
    credential: Credential,
    inFiles base: String? = nil
  ) -> Sensitive {
    let login =
      if let base {
        "client-certificate: \(quoted("\(base).crt"))\n    client-key: \(quoted("\(base).key"))"
      } else {
        "client-certificate-data: \(base64(Array(credential.certificate.utf8)))"
          + (credential.key.map { "\n    client-key-data: \(base64($0.reveal()))" } ?? "")
      }
    return render(cluster: cluster, server: server, authority: authority, user: user, login: login)
  }

  /// Returns a kubeconfig without credentials, whose user logs in at an OIDC provider.
  ///
  /// kubectl gets the token from the plugin oidc-login. Source: int128/kubelogin, docs/usage.md.
  package static func render(
    cluster: String,
    server: String,
    authority: String,
    provider: OIDCSpec,
    providerAuthority: String?,
    scopes: [String]
  ) -> Sensitive {
    // The scopes of standard claims. Source: OpenID Connect Core 1.0, 5.4.
    let scopeOfClaim = ["email": "email", "name": "profile", "preferred_username": "profile"]
    let scopes = Set(scopes + [scopeOfClaim[provider.usernameClaim]].compactMap(\.self))
    var arguments = [
      "oidc-login", "get-token", "--oidc-issuer-url=\(provider.issuerURL)",
      "--oidc-client-id=\(provider.clientID)",
    ]
    arguments += scopes.sorted().map { "--oidc-extra-scope=\($0)" }
    if let providerAuthority {
      arguments.append("--certificate-authority-data=\(base64(Array(providerAuthority.utf8)))")
    }
    // Every client from 1.11 on reads this version.
    let lines =
      ["exec:", "apiVersion: client.authentication.k8s.io/v1beta1", "command: kubectl", "args:"]
      + arguments.map { "- \(quoted($0))" }
    let login = lines.joined(separator: "\n      ")
    return render(
      cluster: cluster,
      server: server,
      authority: authority,
      user: "oidc",
      login: login
    )
  }

  private static func render(
    cluster: String,
    server: String,
    authority: String,
    user: String,
    login: String
  ) -> Sensitive {
    let context = quoted("\(user)@\(cluster)")
    return Sensitive(
      """
      apiVersion: v1
      kind: Config
      clusters:
      - name: \(quoted(cluster))
        cluster:
          server: \(quoted(server))
          certificate-authority-data: \(base64(Array(authority.utf8)))
      contexts:
      - name: \(context)
        context:
          cluster: \(quoted(cluster))
          user: \(quoted(user))
      current-context: \(context)
      preferences: {}
      users:
      - name: \(quoted(user))
        user:
          \(login)

      """
    )
  }

  private static func base64(_ bytes: [UInt8]) -> String {
    Data(bytes).base64EncodedString()
  }

  /// Returns a double-quoted YAML scalar, because a name can look like a number or a boolean.
  private static func quoted(_ text: String) -> String {
    var quoted = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": quoted += "\\\""
      case "\\": quoted += "\\\\"
      case "\n": quoted += "\\n"
      default: quoted.unicodeScalars.append(scalar)
      }
    }
    return quoted + "\""
  }
}
