// SPDX-License-Identifier: Apache-2.0

package import Values

package struct NetworkSpec: Sendable, Equatable {
  package var podCIDRs: PerFamily<CIDR>
  package var serviceCIDRs: PerFamily<CIDR>
  /// The prefix length of each node's subnet of `podCIDRs`.
  package var nodePrefixes: PerFamily<Int>
  package var nodePorts: ClosedRange<Int>
  package var dnsDomain: String
  package var cni: CNIType
  package var proxyMode: ProxyMode
  /// How flannel connects nodes; other pod networks ignore it.
  package var flannelBackend: FlannelBackend
  package var policy = PolicyEngine.none
  package var conntrack: ConntrackOwner
  /// Buckets of the kernel's connection tracking table, set when its module loads; nil: the
  /// kernel's default.
  package var conntrackBuckets: Int?
  /// External networks that firewalls allow to reach the etcd and kubelet ports.
  package var trustedSources: [CIDR] = []
  /// Further ports that firewalls open for hosts and pods.
  package var clusterPorts: [ClusterPort] = []
  /// Whether nodes drop new connections from outside the cluster to pods and cluster IPs.
  package var hasPodFirewall: Bool = true
  /// Whether pods may reach the metadata service of a cloud.
  package var allowsCloudMetadata: Bool = false
  /// The MTU of pods; nil to derive it from each node's interface.
  package var mtu: Int?
  /// A patch for kube-proxy's configuration.
  package var proxyConfig: JSONValue = [:]
  package var httpProxy: HTTPProxySpec?

  package init(
    podCIDR: CIDR = CIDR(base: IPAddress(raw: 0x0AF4_0000), prefix: 16),
    serviceCIDR: CIDR = CIDR(base: IPAddress(raw: 0x0A60_0000), prefix: 16),
    nodePrefix: Int = 24,
    nodePorts: ClosedRange<Int> = 30000...32767,
    dnsDomain: String = "cluster.local",
    cni: CNIType = .bridge,
    proxyMode: ProxyMode = .iptables,
    flannelBackend: FlannelBackend = .vxlan,
    conntrack: ConntrackOwner = .kernel,
    conntrackBuckets: Int? = nil
  ) {
    podCIDRs = PerFamily(podCIDR)
    serviceCIDRs = PerFamily(serviceCIDR)
    nodePrefixes = PerFamily(nodePrefix)
    self.nodePorts = nodePorts
    self.dnsDomain = dnsDomain
    self.cni = cni
    self.proxyMode = proxyMode
    self.flannelBackend = flannelBackend
    self.conntrack = conntrack
    self.conntrackBuckets = conntrackBuckets
  }

  /// The networks of a cluster with IPv6 addresses.
  package static let ipv6 = NetworkSpec(
    podCIDR: CIDR(base: IPAddress(groups: [0xFD00, 0x10, 0x244]), prefix: 48),
    serviceCIDR: CIDR(base: IPAddress(groups: [0xFD00, 0x10, 0x96]), prefix: 112),
    nodePrefix: 64
  )

  /// The network of the first IP family.
  package var podCIDR: CIDR {
    get { podCIDRs.first }
    set { podCIDRs.first = newValue }
  }
  package var serviceCIDR: CIDR {
    get { serviceCIDRs.first }
    set { serviceCIDRs.first = newValue }
  }
  package var nodePrefix: Int {
    get { nodePrefixes.first }
    set { nodePrefixes.first = newValue }
  }

  /// Whether IPv6 is the primary IP family of nodes, pods and services.
  package var isIPv6: Bool { podCIDR.family == .ipv6 }
  /// Whether nodes, pods and services have IPv6 addresses.
  package var hasIPv6: Bool { podCIDRs.all.contains { $0.family == .ipv6 } }
  /// Whether nodes, pods and services have IPv4 and IPv6 addresses.
  package var isDualStack: Bool { podCIDRs.second != nil }

  /// One single-stack spec for each IP family.
  package var byFamily: [Self] {
    guard let pods = podCIDRs.second, let services = serviceCIDRs.second,
      let prefix = nodePrefixes.second
    else { return [self] }
    var one = self
    var other = self
    one.podCIDRs = PerFamily(podCIDR)
    other.podCIDRs = PerFamily(pods)
    one.serviceCIDRs = PerFamily(serviceCIDR)
    other.serviceCIDRs = PerFamily(services)
    one.nodePrefixes = PerFamily(nodePrefix)
    other.nodePrefixes = PerFamily(prefix)
    return [one, other]
  }

  /// The first service address: `kubernetes.default`.
  package var apiServiceAddress: IPAddress { serviceCIDR.base.advanced(by: 1) }
  /// The tenth service address, which the cluster's DNS uses by convention.
  package var dnsServiceAddress: IPAddress { serviceCIDR.base.advanced(by: 10) }
}

package enum FlannelBackend: String, Sendable, CaseIterable, Codable {
  case vxlan
  case hostGateway = "host-gw"
  case wireguard

  /// Returns the UDP port of WireGuard for an IP family.
  ///
  /// flannel defaults to port 51820, which many hosts already use for a VPN.
  package static func wireGuardPort(for family: IPAddress.Family) -> Int {
    family == .ipv6 ? 51831 : 51830
  }
}

/// The component that enforces NetworkPolicy if the pod network does not.
package enum PolicyEngine: String, Sendable, CaseIterable, Codable {
  case none
  case kubeRouter = "kube-router"

  /// Its service, which authenticates to the API with a certificate named after its binary.
  package var daemon: HostService? {
    self == .none ? nil : HostService(role: .worker, binary: rawValue)
  }
}

/// The component that sets the size of the kernel's connection tracking table.
package enum ConntrackOwner: String, Sendable, CaseIterable, Codable {
  case kernel
  case proxy
}

package enum ProxyMode: String, Sendable, CaseIterable, Codable {
  case userspace
  case iptables
  case ipvs
  case nftables
  /// No kube-proxy runs, because the pod network implements services.
  case none
}
