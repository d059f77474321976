// SPDX-License-Identifier: Apache-2.0

import Values

/// The keys `spec.addons` and `spec.manifests`.
enum AddonsModel {
  static let addons: Field<ClusterSpec> = .group(
    "addons",
    "Add-ons to install into the cluster.",
    .group(
      "dns",
      "The cluster's DNS, which resolves the names of services.",
      .optional(
        "type",
        \.addons.dns.type,
        dnsType,
        absent: "`coredns`, unless the cluster has another DNS already",
        change: .applied
      ) { "The DNS server to install." },
      .defaulted("upstreams", \.addons.dns.upstreams, .distinct(.dnsServer), change: .applied) {
        "Name servers for names outside the cluster, instead of the nodes' own."
      },
      .defaulted(
        "stubDomains",
        \.addons.dns.stubDomains,
        .list(of: .record(start: StubDomain(), stubDomain), identity: \.domain),
        change: .applied
      ) { "Domains with their own name servers." },
      .optional(
        "plugins",
        \.addons.dns.plugins,
        .corefile(example: "log"),
        absent: "nothing is added",
        change: .applied
      ) { "Lines of a Corefile to add to the server block that answers for the cluster." },
      .optional(
        "serverBlocks",
        \.addons.dns.serverBlocks,
        .corefile(example: "example.org { whoami }"),
        absent: "nothing is added",
        change: .applied
      ) { "Server blocks to add to the Corefile." }
    ),
    .defaulted("metrics", \.addons.metrics, metricsType, change: .applied) {
      "The source of CPU and memory metrics."
    },
    AccessModel.componentMetrics,
    .defaulted("storage", \.addons.storage, storageType, change: .applied) {
      "The default StorageClass, for claims that name no other."
    },
    loadBalancer,
    .defaulted("ingress", \.addons.ingress, ingressType, change: .applied) {
      "The controller for Ingress objects and the Gateway API."
    },
    PinModel.images
  )

  private static let loadBalancer: Field<ClusterSpec> = .optional(
    "loadBalancer",
    \.addons.loadBalancer,
    .record(start: LoadBalancerSpec(), [addresses]),
    absent: "Kubewright gives such services no address",
    change: .applied
  ) { "MetalLB, which gives services of the type LoadBalancer an address." }

  private static let addresses: Field<LoadBalancerSpec> = .required(
    "addresses",
    \.addresses,
    .list(of: Codec<ClosedRange<IPAddress>>.addressRange, minimum: 1),
    change: .applied
  ) { "Addresses in the workers' subnet that nothing else uses." }

  private static let ingressType = Codec.choice(of: "an ingress controller") {
    (type: IngressType) in
    switch type {
    case .none: "Ingress objects have no effect until you install a controller."
    case .traefik: "Traefik, from its chart."
    case .traefikOnHostPorts: "Traefik on the ports 80 and 443 of each worker, open to everybody."
    }
  }

  static let manifests: Field<ClusterSpec> = .defaulted(
    "manifests",
    \.manifests,
    .distinct(Codec<ManifestSource>.manifestSource.asLocalPath),
    change: .limited("An immutable field; delete that object first.")
  ) {
    "Kubernetes objects to apply: YAML or JSON files, directories of them, or https URLs with a "
      + "digest. Objects that you remove here are deleted from the cluster."
  }

  private static let dnsType = Codec.choice(of: "a kind of DNS") { (type: DNSType) in
    switch type {
    case .coredns: "CoreDNS, at the tenth address of the service network."
    case .none: "You install a DNS server. Pods use the tenth address of the service network."
    }
  }

  private static let metricsType = Codec.choice(of: "a source of metrics") { (type: MetricsType) in
    switch type {
    case .none: "`kubectl top` and autoscaling by CPU or memory do not work."
    case .metricsServer: "metrics-server, for `kubectl top` and autoscalers."
    }
  }

  private static let storageType = Codec.choice(of: "a kind of storage") { (type: StorageType) in
    switch type {
    case .none: "Pods with such a claim wait until you install a default StorageClass."
    case .localPath: "A directory on the node where the claim's first pod runs."
    }
  }

  private static let stubDomain: [Field<StubDomain>] = [
    .required("domain", \.domain, .dnsDomain, change: .applied) { "The domain." },
    .required("servers", \.servers, .distinct(.dnsServer, minimum: 1), change: .applied) {
      "Its name servers."
    },
  ]
}

extension Codec where Value == DNSServer {
  fileprivate static var dnsServer: Self {
    text(
      "the address of a name server",
      example: "192.0.2.53",
      pattern: "^(\(TextFormat.addressPattern)|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?$"
    ) { text in
      if let address = IPAddress(text) { return DNSServer(address: address) }
      guard let parts = HostAndPort(text), let address = IPAddress(parts.host) else { return nil }
      return parts.port.flatMap { Ports.number($0) }.map { DNSServer(address: address, port: $0) }
    }
  }
}

extension Codec where Value == String {
  /// A Corefile fragment with balanced braces, so that it cannot close the enclosing block.
  fileprivate static func corefile(example: String) -> Self {
    text("text of a Corefile", example: example, pattern: "\\S", maximumLength: 65536) {
      (text) throws(ParseError) in
      var depth = 0
      for character in text where character == "{" || character == "}" {
        depth += character == "{" ? 1 : -1
        guard depth >= 0 else { throw ParseError("has an unmatched '}'") }
      }
      guard depth == 0 else { throw ParseError("has an unclosed '{'") }
      return text.contains { !$0.isWhitespace } ? text : nil
    }
  }
}

extension Codec where Value == ManifestSource {
  fileprivate static var manifestSource: Self {
    text(
      "a file, a directory, or an https URL with its digest",
      example: "manifests/",
      pattern: "^[^-].*$",
      maximumLength: 4096
    ) { (text) throws(ParseError) in
      guard text.contains("://") else {
        let isPath =
          !text.isEmpty && !text.hasPrefix("-")
          && text.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F }
        return isPath ? .path(text) : nil
      }
      let parts = text.split(separator: "@sha256:", omittingEmptySubsequences: false)
      guard parts[0].hasPrefix("https://") else {
        throw ParseError(
          "must be an https URL: content served over \(parts[0].prefix(7)) can be tampered with"
        )
      }
      guard parts.count == 2, let digest = Digest(hex: String(parts[1])) else {
        throw ParseError(
          "has no digest; append the file's digest to the URL: URL@sha256:… (curl -L URL | sha256sum)"
        )
      }
      return .url(String(parts[0]), digest)
    }
  }
}
