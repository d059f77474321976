// SPDX-License-Identifier: Apache-2.0

package import Values

package struct AddonsSpec: Sendable, Equatable {
  package var dns: DNSSpec
  package var metrics: MetricsType
  package var storage: StorageType
  /// If nil, the services on hosts do not expose their metrics.
  package var componentMetrics: ComponentMetricsSpec?
  /// nil: Kubewright gives LoadBalancer services no address.
  package var loadBalancer: LoadBalancerSpec?
  package var ingress = IngressType.none
  /// The images that replace the catalog's, by `Addon.name`.
  package var images: [String: String] = [:]

  package init(
    dns: DNSSpec = DNSSpec(),
    metrics: MetricsType = .none,
    storage: StorageType = .none
  ) {
    self.dns = dns
    self.metrics = metrics
    self.storage = storage
  }
}

package struct LoadBalancerSpec: Sendable, Equatable {
  package var addresses: [ClosedRange<IPAddress>] = []

  /// Parses `FIRST-LAST`, a network, or one address.
  package static func range(_ text: String) -> ClosedRange<IPAddress>? {
    if let network = CIDR(text) { return network.base...network.last }
    let ends = text.split(separator: "-", omittingEmptySubsequences: false).map { String($0) }
    guard ends.count <= 2, let first = IPAddress(ends[0]),
      let last = IPAddress(ends[ends.count - 1]), first.family == last.family, first <= last
    else { return nil }
    return first...last
  }

  package static func text(of range: ClosedRange<IPAddress>) -> String {
    "\(range.lowerBound)-\(range.upperBound)"
  }
}

package enum IngressType: String, Sendable, CaseIterable, Codable {
  case none
  case traefik
  case traefikOnHostPorts = "traefik-host-ports"
}

/// The source of CPU and memory metrics of nodes and pods.
package enum MetricsType: String, Sendable, CaseIterable, Codable {
  case none
  case metricsServer = "metrics-server"
}

/// The provisioner of volumes for claims that name no StorageClass.
package enum StorageType: String, Sendable, CaseIterable, Codable {
  case none
  case localPath = "local-path"
}

package struct DNSSpec: Sendable, Equatable {
  /// How long CoreDNS caches responses, including negative ones.
  package static let cacheSeconds: Int = 30

  /// nil: CoreDNS, unless the cluster already has another DNS.
  package var type: DNSType?
  /// Upstream servers for names outside the cluster; if empty, the node's name servers.
  package var upstreams: [DNSServer]
  package var stubDomains: [StubDomain]
  /// Corefile lines for the cluster's own server block.
  package var plugins: String?
  /// Additional Corefile server blocks.
  package var serverBlocks: String?

  package init(
    type: DNSType? = nil,
    upstreams: [DNSServer] = [],
    stubDomains: [StubDomain] = [],
    plugins: String? = nil,
    serverBlocks: String? = nil
  ) {
    self.type = type
    self.upstreams = upstreams
    self.stubDomains = stubDomains
    self.plugins = plugins
    self.serverBlocks = serverBlocks
  }
}

package enum DNSType: String, Sendable, CaseIterable, Codable {
  case coredns
  case none
}

package struct StubDomain: Sendable, Equatable {
  package var domain: String = ""
  package var servers: [DNSServer] = []
}

/// A name server: `192.0.2.53`, `192.0.2.53:5353`.
package struct DNSServer: Sendable, Hashable, CustomStringConvertible {
  package var address: IPAddress
  package var port: Int = 53

  package var description: String { port == 53 ? "\(address)" : "\(address.host):\(port)" }
}

/// A source of manifests to apply.
package enum ManifestSource: Sendable, Equatable, CustomStringConvertible {
  /// A file, or a directory whose files are read in the order of their names.
  case path(String)
  /// A download, which must match the digest.
  case url(String, Digest)

  package var description: String {
    switch self {
    case .path(let path): path
    case .url(let url, let digest): "\(url)@sha256:\(digest)"
    }
  }
}
