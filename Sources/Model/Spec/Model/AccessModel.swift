// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// The spec keys for user access and monitoring access.
enum AccessModel {
  static let virtualIP: Field<ClusterSpec> = .optional(
    "virtualIP",
    \.controlPlane.virtualIP,
    .text("an IP address", example: "192.0.2.10", pattern: "^\(TextFormat.addressPattern)$") {
      (text) throws(ParseError) in
      if let address = IPAddress(text) { return address }
      let bare =
        IPAddress(String(text.prefix { $0 != "/" }))?.description ?? HostAndPort(text)?.host
      guard let bare, IPAddress(bare) != nil else { return nil }
      throw ParseError("give only the address", suggestion: bare)
    },
    absent: "kubeconfigs name the endpoint, or the first control-plane host",
    change: .keptByKubeconfigs
  ) {
    "A free address in the subnet of the control-plane hosts, for kubeconfigs. keepalived keeps "
      + "it on a host whose API server is ready. For a load balancer, set `endpoint` instead."
  }

  static let oidc: Field<ClusterSpec> = .conditional(
    "oidc",
    \.controlPlane.oidc,
    .oneOrList(of: .record(start: OIDCSpec(), provider)),
    none: [],
    absent: "people log in with certificates",
    change: .applied
  ) { "An OpenID Connect provider with which people log in, or a list of them." }

  static let requestSigner: Field<ClusterSpec> = .defaulted(
    "requestSigner",
    \.pki.requestSigner,
    .choice(of: "a signer") { (signer: RequestSigner) in
      switch signer {
      case .operator: "You run `kubewright certs sign`. The key of the CA stays on your machine."
      case .controllerManager:
        """
        The cluster signs requests immediately. Every control-plane host gets the key of the \
        cluster's CA.
        """
      }
    },
    change: .applied
  ) { "Who signs approved certificate signing requests." }

  static let componentMetrics: Field<ClusterSpec> = .optional(
    "componentMetrics",
    \.addons.componentMetrics,
    .record(
      start: ComponentMetricsSpec(),
      [
        .defaulted("release", \.release, .label, change: .applied) {
          "The name of your Helm release of kube-prometheus-stack."
        }
      ]
    ),
    absent: "only the host itself can read these metrics",
    change: .applied
  ) {
    "Lets Prometheus in the cluster find and read the metrics of etcd, the scheduler, the "
      + "controller manager and kube-proxy."
  }

  private static let provider: [Field<OIDCSpec>] = [
    .required("issuerURL", \.issuerURL, .issuerURL, change: .applied) {
      "The provider's URL, exactly as in the claim `iss` of its tokens."
    },
    .required(
      "clientID",
      \.clientID,
      .visible("a client's ID", example: "kubernetes"),
      change: .applied
    ) {
      "The client for which the tokens are issued."
    },
    .optional(
      "caFile",
      \.caFile,
      .path("a file", example: "oidc-ca.crt"),
      absent: "the certificate authorities that the hosts trust",
      change: .applied
    ) { "The provider's certificate authority: a file in PEM, relative to this file." },
    .defaulted("usernameClaim", \.usernameClaim, .claim, change: .applied) {
      "The claim with the user's name."
    },
    .defaulted("usernamePrefix", \.usernamePrefix, .prefix, change: .applied) {
      "A prefix for each user name; `\"\"` for none."
    },
    .defaulted("groupsClaim", \.groupsClaim, .claim, change: .applied) {
      "The claim with the user's groups."
    },
    .defaulted("groupsPrefix", \.groupsPrefix, .prefix, change: .applied) {
      "A prefix for each group name. With `\"\"`, the provider can name any group, also "
        + "`system:masters`."
    },
    .defaulted(
      "requiredClaims",
      \.requiredClaims,
      .map(keys: .claim, values: .visible("a claim's value", example: "example.com")),
      change: .applied
    ) { "Claims that a token must have, with their values." },
  ]
}

extension Codec where Value == String {
  /// Source: validateURL in k8s.io/apiserver, pkg/apis/apiserver/validation.
  fileprivate static var issuerURL: Self {
    text(
      "an https URL",
      example: "https://id.example.com",
      pattern: "^https://[^\\s/@?#]+(/[^\\s?#]*)?$",
      maximumLength: 2048
    ) { (text) throws(ParseError) in
      guard text.hasPrefix("https://"), text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
        let url = URL(string: text), url.host()?.isEmpty == false
      else { return nil }
      guard url.user() == nil, !text.contains("?"), !text.contains("#") else {
        throw ParseError("an issuer URL must not have a user, query or fragment")
      }
      let document = "/.well-known/openid-configuration"
      guard text.hasSuffix(document) else { return text }
      throw ParseError(
        "is the issuer's discovery URL",
        suggestion: String(text.dropLast(document.count))
      )
    }
  }

  fileprivate static var claim: Self {
    word("a claim's name", example: "email", pattern: "^[!-<>-~]+$")
  }

  fileprivate static func visible(_ noun: String, example: String) -> Self {
    word(noun, example: example, pattern: "^[!-~]([ -~]*[!-~])?$")
  }

  fileprivate static var prefix: Self {
    text("a prefix without spaces", example: "oidc:", pattern: "^[!-~]*$") {
      (text) throws(ParseError) in
      if text == "-" { throw ParseError("write \"\" for no prefix") }
      if text.hasPrefix("system:") {
        throw ParseError("names with 'system:' are reserved by Kubernetes")
      }
      return text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } ? text : nil
    }
  }
}
