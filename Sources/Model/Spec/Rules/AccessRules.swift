// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// Rules for the virtual IP, OIDC and the metrics of components.
enum AccessRules {
  static let all = [endpoint, address, issuer, issuers, tokenIssuers, metrics]

  static let virtualIP = SpecPath("spec", "controlPlane", "virtualIP")

  private static let endpoint = Rule(
    "`controlPlane.virtualIP` and `controlPlane.endpoint` are not given together."
  ) { spec, reading in
    guard !spec.isEKS, reading.isWritten(virtualIP), reading.isWritten(NetworkRules.endpoint)
    else { return }
    reading.error(
      virtualIP,
      "cannot be combined with controlPlane.endpoint: remove endpoint, because nodes find the "
        + "control planes by themselves; a DNS name of the address belongs in extraSANs"
    )
  }

  private static let address = Rule(
    "The virtual IP is of an IP family of the hosts. It is not the address of a host, and is "
      + "outside of the pod network, the service network and the reserved ranges."
  ) { spec, reading in
    guard !spec.isEKS, reading.isSound(virtualIP), let address = spec.controlPlane.virtualIP
    else { return }
    let hosts = reading.hosts(of: spec, with: "nodeIP").map(\.host)
    let owner = hosts.first { host in
      host.nodeIPs.all.contains(address) || host.ssh.flatMap { IPAddress($0.address) } == address
    }
    if let owner {
      reading.error(virtualIP, "\(address) is the address of \(owner.name): choose a free one")
    } else if let host = hosts.first(where: { $0.nodeIP(address.family) == nil }) {
      reading.error(virtualIP, "\(address) and the address of \(host.name) differ in IP family")
    } else if let range = NetworkRules.reserved.first(where: { $0.contains(address) }) {
      reading.error(virtualIP, "\(address) is in the reserved range \(range)")
    }
    for network in NetworkRules.networks(spec, reading) where network.cidr.contains(address) {
      reading.error(virtualIP, "\(address) is inside \(network.path) \(network.cidr)")
    }
  }

  private static let oidc = SpecPath("spec", "controlPlane", "oidc")

  /// Whether one name can have both prefixes.
  private static func overlap(_ one: String, _ other: String) -> Bool {
    one.hasPrefix(other) || other.hasPrefix(one)
  }

  private static let issuer = Rule(
    "Each OIDC issuer is named once, and is not the issuer of service accounts' tokens. Two with "
      + "prefixes that overlap cause a warning."
  ) { spec, reading in
    for (index, provider) in spec.controlPlane.oidc.enumerated() {
      let path = reading.isWritten(oidc[index]) ? oidc[index] : oidc
      let (url, earlier) = (path["issuerURL"], spec.controlPlane.oidc[..<index])
      guard reading.isSound(url) else { continue }
      let twin = earlier.first {
        overlap($0.usernamePrefix, provider.usernamePrefix)
          || overlap($0.groupsPrefix, provider.groupsPrefix)
      }
      if spec.tokenIssuers.contains(provider.issuerURL) {
        reading.error(url, "is the issuer of service accounts' tokens: the two must differ")
      } else if earlier.contains(where: { $0.issuerURL == provider.issuerURL }) {
        reading.error(url, "is named twice: the API server accepts each issuer once")
      } else if let twin {
        reading.warning(
          path,
          "can name the same users or groups as \(twin.issuerURL): give each its own "
            + "usernamePrefix and groupsPrefix, so that none begins with that of the other"
        )
      }
    }
  }

  private static let firstWithIssuers =
    Catalog.standard.minors.first { Catalog.standard.has(.severalIssuers, at: $0) }?.description
    ?? "none"

  private static let issuers = Rule(
    "Several OIDC issuers need Kubernetes \(firstWithIssuers) or newer, which accepts 64."
  ) { spec, reading in
    let count = spec.controlPlane.oidc.count
    guard !spec.isEKS, count > 1, let minor = reading.minor(of: spec) else { return }
    if !Catalog.standard.has(.severalIssuers, at: minor) {
      reading.error(oidc, "several issuers need Kubernetes \(firstWithIssuers), not \(minor)")
    } else if count > 64 {
      reading.error(oidc, "has \(count) issuers: the API server accepts 64 at most")
    }
  }

  private static let firstWithTokenIssuers: String =
    Catalog.standard.record(of: .severalTokenIssuers)?.first?.description ?? "none"

  private static let tokenIssuers = Rule(
    "A list in `tokenIssuer` needs Kubernetes \(firstWithTokenIssuers) or newer."
  ) { spec, reading in
    guard !spec.isEKS, spec.tokenIssuers.count > 1, let minor = reading.minor(of: spec),
      !Catalog.standard.has(.severalTokenIssuers, at: minor)
    else { return }
    reading.error(
      SpecPath("spec", "controlPlane", "tokenIssuer"),
      "several issuers need Kubernetes \(firstWithTokenIssuers), not \(minor)"
    )
  }

  private static let firstWithSlices =
    Catalog.standard.minors.first { Catalog.standard.has(.endpointSlices, at: $0) }?.description
    ?? "none"

  private static let metrics = Rule(
    "`addons.componentMetrics` needs Kubernetes \(firstWithSlices) or newer."
  ) { spec, reading in
    let minor = spec.kubernetes.version.minor
    guard !spec.isEKS, spec.addons.componentMetrics != nil, reading.isSound(VersionRules.version),
      !Catalog.standard.has(.endpointSlices, at: minor)
    else { return }
    reading.error(
      SpecPath("spec", "addons", "componentMetrics"),
      "needs Kubernetes \(firstWithSlices) or newer, not \(minor)"
    )
  }
}
