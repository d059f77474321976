// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// Rules for the virtual IP, OIDC and the metrics of components.
enum AccessRules {
  static let all = [endpoint, address, issuer, issuers, tokenIssuers, metrics]

  static let virtualIP = SpecPath("spec", "controlPlane", "virtualIP")

  private static let endpoint = SpecRule(
    "`controlPlane.virtualIP` and `controlPlane.endpoint` are not given together."
  ) { spec, context in
    guard !spec.isEKS, context.isWritten(virtualIP), context.isWritten(NetworkRules.endpoint)
    else { return }
    context.error(
      virtualIP,
      "cannot be combined with controlPlane.endpoint: remove endpoint, because nodes find the "
        + "control planes by themselves; a DNS name of the address belongs in extraSANs"
    )
  }

  private static let address = SpecRule(
    "The virtual IP is of an IP family of the hosts. It is not the address of a host, and is "
      + "outside of the pod network, the service network and the reserved ranges."
  ) { spec, context in
    guard !spec.isEKS, context.isSound(virtualIP), let address = spec.controlPlane.virtualIP
    else { return }
    let hosts = context.hosts(of: spec, with: "nodeIP").map(\.host)
    let owner = hosts.first { host in
      host.nodeIPs.all.contains(address) || host.ssh.flatMap { IPAddress($0.address) } == address
    }
    if let owner {
      context.error(virtualIP, "\(address) is the address of \(owner.name): choose a free one")
    } else if let host = hosts.first(where: { $0.nodeIP(address.family) == nil }) {
      context.error(virtualIP, "\(address) and the address of \(host.name) differ in IP family")
    } else if let range = NetworkRules.reserved.first(where: { $0.contains(address) }) {
      context.error(virtualIP, "\(address) is in the reserved range \(range)")
    }
    for network in NetworkRules.networks(spec, context) where network.cidr.contains(address) {
      context.error(virtualIP, "\(address) is inside \(network.path) \(network.cidr)")
    }
  }

  private static let oidc = SpecPath("spec", "controlPlane", "oidc")

  /// Whether a name can match both prefixes.
  private static func overlap(_ one: String, _ other: String) -> Bool {
    one.hasPrefix(other) || other.hasPrefix(one)
  }

  private static let issuer = SpecRule(
    "Each OIDC issuer is named once, and is not the issuer of service accounts' tokens. Two with "
      + "prefixes that overlap cause a warning."
  ) { spec, context in
    for (index, provider) in spec.controlPlane.oidc.enumerated() {
      let path = context.isWritten(oidc[index]) ? oidc[index] : oidc
      let url = path["issuerURL"]
      let earlier = spec.controlPlane.oidc[..<index]
      guard context.isSound(url) else { continue }
      let twin = earlier.first {
        overlap($0.usernamePrefix, provider.usernamePrefix)
          || overlap($0.groupsPrefix, provider.groupsPrefix)
      }
      if spec.tokenIssuers.contains(provider.issuerURL) {
        context.error(url, "is the issuer of service accounts' tokens: the two must differ")
      } else if earlier.contains(where: { $0.issuerURL == provider.issuerURL }) {
        context.error(url, "is named twice: the API server accepts each issuer once")
      } else if let twin {
        context.warning(
          path,
          "can name the same users or groups as \(twin.issuerURL): give each its own "
            + "usernamePrefix and groupsPrefix, so that no prefix starts with another"
        )
      }
    }
  }

  private static let firstWithIssuers =
    Catalog.standard.minors.first { Catalog.standard.has(.severalIssuers, at: $0) }?.description
    ?? "none"

  private static let issuers = SpecRule(
    "Several OIDC issuers need Kubernetes \(firstWithIssuers) or newer, which accepts 64."
  ) { spec, context in
    let count = spec.controlPlane.oidc.count
    guard !spec.isEKS, count > 1, let minor = context.minor(of: spec) else { return }
    if !Catalog.standard.has(.severalIssuers, at: minor) {
      context.error(oidc, "several issuers need Kubernetes \(firstWithIssuers), not \(minor)")
    } else if count > 64 {
      context.error(oidc, "has \(count) issuers: the API server accepts 64 at most")
    }
  }

  private static let firstWithTokenIssuers: String =
    Catalog.standard.record(of: .severalTokenIssuers)?.first?.description ?? "none"

  private static let tokenIssuers = SpecRule(
    "A list in `tokenIssuer` needs Kubernetes \(firstWithTokenIssuers) or newer."
  ) { spec, context in
    guard !spec.isEKS, spec.tokenIssuers.count > 1, let minor = context.minor(of: spec),
      !Catalog.standard.has(.severalTokenIssuers, at: minor)
    else { return }
    context.error(
      SpecPath("spec", "controlPlane", "tokenIssuer"),
      "several issuers need Kubernetes \(firstWithTokenIssuers), not \(minor)"
    )
  }

  private static let firstWithSlices =
    Catalog.standard.minors.first { Catalog.standard.has(.endpointSlices, at: $0) }?.description
    ?? "none"

  private static let metrics = SpecRule(
    "`addons.componentMetrics` needs Kubernetes \(firstWithSlices) or newer."
  ) { spec, context in
    let minor = spec.kubernetes.version.minor
    guard !spec.isEKS, spec.addons.componentMetrics != nil, context.isSound(VersionRules.version),
      !Catalog.standard.has(.endpointSlices, at: minor)
    else { return }
    context.error(
      SpecPath("spec", "addons", "componentMetrics"),
      "needs Kubernetes \(firstWithSlices) or newer, not \(minor)"
    )
  }
}
