// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
package import Spec
import Values

/// How the API server treats clients without a certificate or a service account's token.
///
/// Anonymous clients can read only the health endpoints, so load balancers need no credentials.
/// Before Kubernetes 1.32, anonymous access cannot be limited to those endpoints, so it is
/// disabled. That limit needs an AuthenticationConfiguration file, and so do several OIDC issuers.
/// With the file, the API server rejects the `--oidc-*` flags.
enum Authentication {
  private static let providerCA = "\(Layout.pki)/oidc-ca.crt"

  /// The OIDC signing algorithms that the API server accepts with a configuration file.
  ///
  /// With flags they must be listed, because the default is only RS256.
  private static let algorithms = "RS256,RS384,RS512,ES256,ES384,ES512,PS256,PS384,PS512"

  private static func showsHealth(_ context: HostContext) -> Bool {
    Catalog.standard.has(.anonymousPaths, at: context.minor)
  }

  static func flags(_ context: HostContext) -> [Flag] {
    let anonymous: [Flag] = showsHealth(context) ? [] : [.set("anonymous-auth", "false")]
    guard context.cluster.hasAuthenticationFile else {
      return anonymous + (context.cluster.controlPlane.oidc.first.map(flags) ?? [])
    }
    return anonymous + [.set("authentication-config", Layout.authentication)]
  }

  static func files(_ context: HostContext) throws -> [Resource] {
    let providers = context.cluster.controlPlane.oidc
    guard context.cluster.hasAuthenticationFile else {
      let authority = try context.userFiles.authority(of: providers.first)
      let reason = "The CA of the OIDC provider."
      return authority.map { [.file(File(path: providerCA, text: $0, reason: reason))] } ?? []
    }
    let version = Catalog.standard.fact(.authenticationConfigAPIVersion, at: context.minor)
    var document: JSONValue = [
      "apiVersion": .string(version), "kind": "AuthenticationConfiguration",
    ]
    var reasons: [String] = []
    if showsHealth(context) {
      let paths: JSONValue = [["path": "/livez"], ["path": "/readyz"], ["path": "/healthz"]]
      document = document.merging(["anonymous": ["enabled": true, "conditions": paths]])
      reasons = [
        "Lets load balancers read the API server's health without credentials, and nothing else."
      ]
    }
    if !providers.isEmpty {
      let all = try providers.map { authenticator($0, try context.userFiles.authority(of: $0)) }
      document = document.merging(["jwt": .array(all)])
      reasons.insert("Accepts the tokens of each OIDC provider.", at: 0)
    }
    return [
      .file(
        File(
          path: Layout.authentication,
          text: document.yaml,
          mode: 0o600,
          reason: reasons.joined(separator: " ")
        )
      )
    ]
  }

  private static func flags(_ oidc: OIDCSpec) -> [Flag] {
    [
      .set("oidc-issuer-url", oidc.issuerURL),
      .set("oidc-client-id", oidc.clientID),
      .set("oidc-signing-algs", algorithms),
      .set("oidc-username-claim", oidc.usernameClaim),
      // "-" disables the prefix; an empty value would make the issuer's URL the prefix.
      .set("oidc-username-prefix", oidc.usernamePrefix.isEmpty ? "-" : oidc.usernamePrefix),
      .set("oidc-groups-claim", oidc.groupsClaim),
      .set("oidc-groups-prefix", oidc.groupsPrefix),
    ] + (oidc.caFile == nil ? [] : [.set("oidc-ca-file", providerCA)])
      + requiredClaims(oidc).map { .repeated("oidc-required-claim", "\($0.key)=\($0.value)") }
  }

  private static func authenticator(_ oidc: OIDCSpec, _ authority: String?) -> JSONValue {
    let issuer: JSONValue = ["url": .string(oidc.issuerURL), "audiences": [.string(oidc.clientID)]]
    return [
      "issuer": issuer.merging(["certificateAuthority": authority.map { .string($0) } ?? .null]),
      "claimMappings": [
        "username": ["claim": .string(oidc.usernameClaim), "prefix": .string(oidc.usernamePrefix)],
        "groups": ["claim": .string(oidc.groupsClaim), "prefix": .string(oidc.groupsPrefix)],
      ],
      "claimValidationRules": .array(
        requiredClaims(oidc).map { ["claim": .string($0.key), "requiredValue": .string($0.value)] }
      ),
    ]
  }

  private static func requiredClaims(_ oidc: OIDCSpec) -> [(key: String, value: String)] {
    oidc.requiredClaims.sorted { $0.key < $1.key }
  }
}

extension UserFiles {
  /// Returns the CA certificates of an OIDC provider in PEM; nil if the spec names none.
  /// - Throws: `Failure` (`invalidInput`) if the file contains anything but certificates.
  package func authority(of provider: OIDCSpec?) throws -> String? {
    try provider?.caFile.map { try AuthorityBundle.read(UserText.utf8(bytes(of: $0)), path: $0) }
  }
}
