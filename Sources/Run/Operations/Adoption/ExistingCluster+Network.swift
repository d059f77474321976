// SPDX-License-Identifier: Apache-2.0

import Components
import Conversion
import Facts
import Manifests
import Spec
import Values

/// The networks of an existing cluster, which stay as they are.
extension ExistingCluster {
  /// The pod network, or one for each IP family; nil if the control plane does not know it.
  private var podNetworks: String? {
    controllers["cluster-cidr"]
      ?? hosts.lazy.compactMap { $0.proxy("cluster-cidr", or: "clusterCIDR") }.first
      ?? configMap("kube-proxy", "config.conf")?["clusterCIDR"]?.string.flatMap {
        $0.isEmpty ? nil : $0
      }
      ?? (pools.isEmpty ? nil : pools.map(usedPart).map(\.description).joined(separator: ","))
  }

  /// The first pool of each IP family, from which Cilium or Calico assigns addresses by itself.
  private var pools: [CIDR] {
    let cilium: JSONValue? = answer("cilium-config")?["data"]
    let texts: [JSONValue?] =
      ["ipv4", "ipv6"].map {
        cilium?["enable-\($0)"] == "true" ? cilium?["cluster-pool-\($0)-cidr"] : nil
      }
      + (answer("calico-pools")?["items"]?.array ?? []).map { $0["spec"]?["cidr"] }
    let all: [CIDR] = texts.compactMap { $0?.string?.split(separator: " ").first }
      .compactMap { CIDR(String($0)) }
    let families: [IPAddress.Family] =
      PerFamily<CIDR>(text: serviceNetworks)?.all.map(\.family) ?? []
    return families.compactMap { family in all.first { $0.family == family } }
  }

  /// Returns the start of a pool that has neither services nor hosts in it.
  ///
  /// Cilium's default is 10.0.0.0/8, and it gives the nodes their subnets from the start.
  private func usedPart(of pool: CIDR) -> CIDR {
    let others: [IPAddress] =
      (PerFamily<CIDR>(text: serviceNetworks)?.all.map(\.base) ?? [])
      + (answer("nodes")?["items"]?.array ?? []).flatMap { $0["status"]?["addresses"]?.array ?? [] }
      .compactMap { $0["address"]?.string.flatMap(IPAddress.init) }
    let used: [CIDR] = (answer("cilium-nodes")?["items"]?.array ?? [])
      .flatMap { $0["spec"]?["ipam"]?["podCIDRs"]?.array ?? [] }
      .compactMap { $0.string.flatMap(CIDR.init) }.filter { pool.contains($0.base) }
    let parts: [CIDR] = (pool.prefix..<pool.family.width).map { CIDR(base: pool.base, prefix: $0) }
    return parts.first { part in
      !others.contains(where: part.contains) && used.allSatisfy { part.contains($0.base) }
    } ?? pool
  }

  /// What changes for the pods of a network that the control plane has not known, and for proxies.
  func networkLosses(_ spec: ClusterSpec) -> [String] {
    let narrowed: [String] = zip(pools, spec.network.podCIDRs.all).filter {
      $0.prefix < $1.prefix && $0.base == $1.base
    }.map {
      "network.podCIDR has only the part \($1) of the pool \($0); pods outside it would count as strangers"
    }
    guard hosts.contains(where: { $0.hasLocalProxy && $0.flags(of: "kube-apiserver") == nil })
    else {
      return narrowed
    }
    return narrowed + [
      spec.balancesLocally
        ? "Kubewright's haproxy takes the place of the workers' own proxy, without its health port"
        : "workers have no proxy at 127.0.0.1 any more, and use \(spec.apiAddress): change the pods "
          + "that name that address first"
    ]
  }

  /// The service network, or one for each IP family.
  private var serviceNetworks: String {
    // Kubernetes' own default. Source: DefaultServiceIPCIDR in pkg/controlplane.
    apiServer["service-cluster-ip-range"] ?? "10.0.0.0/24"
  }

  func network(_ configuration: JSONValue?) -> NetworkSpec {
    var network = NetworkSpec(cni: .none)
    if let ranges = PerFamily<CIDR>(text: serviceNetworks) { network.serviceCIDRs = ranges }
    if let ranges = podNetworks.flatMap({ PerFamily<CIDR>(text: $0) }) {
      network.podCIDRs = ranges
      network.nodePrefixes = ranges.map(nodePrefix)
    }
    let ports = (apiServer["service-node-port-range"] ?? "").split(separator: "-")
      .compactMap { Int($0) }
    if ports.count == 2, ports[0] <= ports[1] { network.nodePorts = ports[0]...ports[1] }
    let domain =
      hosts.lazy.compactMap { $0.kubelet("cluster-domain", or: "clusterDomain") }.first
      ?? configuration?["networking"]?["dnsDomain"]?.string
    if let domain { network.dnsDomain = domain }
    let mode =
      configMap("kube-proxy", "config.conf")?["mode"]?.string
      ?? hosts.lazy.compactMap { $0.proxy("proxy-mode", or: "mode") }.first
    if let mode = mode.flatMap(ProxyMode.init) { network.proxyMode = mode }
    // The hosts count too: the API may have failed to answer.
    let hasProxy = hosts.contains { host in
      host.flags(of: "kube-proxy") != nil
        || host.facts.listening.contains { $0.program == "kube-proxy" }
    }
    if answer("kube-proxy")?["data"] == nil, !hasProxy { network.proxyMode = .none }
    return network
  }

  /// The length of the nodes' subnets of a pod network.
  private func nodePrefix(_ network: CIDR) -> Int {
    let subnets =
      (answer("nodes")?["items"]?.array ?? []).flatMap { node in
        [node["spec"]?["podCIDR"]].compactMap(\.self) + (node["spec"]?["podCIDRs"]?.array ?? [])
      }.compactMap { $0.string.flatMap(CIDR.init) }.filter { network.contains($0.base) }
      + hosts.compactMap { subnet(of: $0, in: network) }
    let usual = network.family == .ipv6 ? NetworkSpec.ipv6 : NetworkSpec()
    return subnets.first?.prefix ?? usual.nodePrefix
  }

  /// The subnets of the nodes' pods, by the names of `spec`, as far as the network plugins have
  /// them.
  ///
  /// The API does not know those of a cluster whose control plane assigned none.
  func podSubnets(_ spec: ClusterSpec) -> [String: PerFamily<CIDR>] {
    Dictionary(
      zip(hosts, spec.hosts).compactMap { host, node in
        let found = spec.network.byFamily.compactMap { network in
          subnet(of: host, in: network.podCIDR).flatMap {
            $0.prefix == network.nodePrefix ? $0 : nil
          }
        }
        guard found.count == spec.network.podCIDRs.all.count else { return nil }
        return (node.name, PerFamily(found[0], found.dropFirst().first))
      }
    ) { $1 }
  }

  private func subnet(of host: Host, in network: CIDR) -> CIDR? {
    (host.files["subnets"]?.revealText() ?? "").split(separator: " ")
      .compactMap { CIDR(String($0)) }
      .first { $0.prefix > network.prefix && network.contains($0.base) }
  }

  var apiPort: Int { apiServer["secure-port"].flatMap { Int($0) } ?? Endpoint.defaultPort }

  /// The load balancer in front of the API servers; nil if clients use the servers directly.
  func endpoint(_ configuration: JSONValue?, _ spec: ClusterSpec) -> Endpoint? {
    let own = spec.hosts(with: .controlPlane).map(\.nodeIP.description)
    // Nodes that cannot have a load balancer of their own stay with the server that they use.
    let cannotBalance = zip(hosts, spec.hosts).contains { host, node in
      LocalLoadBalancer.fault(of: node, in: spec, facts: host.facts) != nil
    }
    let used = (configuration?["controlPlaneEndpoint"]?.string).map { [$0] } ?? servers
    if let other = used.compactMap(HostAndPort.init)
      .first(where: { !$0.host.isEmpty && (cannotBalance || !own.contains($0.host)) })
    {
      return Endpoint(host: other.host, port: other.port.flatMap { Int($0) } ?? apiPort)
    }
    return nil
  }

  // MARK: Faults

  func networkFaults(_ spec: ClusterSpec) -> [Failure] {
    guard let podNetworks else {
      return [
        fault(
          nil,
          "the control plane does not know the cluster's pod network",
          isByHand
            ? "set --cluster-cidr of kube-controller-manager first"
            : "set it first, as `networking` in kubeadm's configuration"
        )
      ]
    }
    var faults: [Failure] = []
    if spec.network.proxyMode != .none, configMap("kube-proxy", "config.conf") == nil,
      zip(hosts, spec.hosts).contains(where: { host, node in
        node.roles.contains(.worker) && host.flags(of: "kube-proxy") == nil
      })
    {
      faults.append(
        fault(nil, "some nodes run without kube-proxy", "run it on all nodes first, or on none")
      )
    }
    for (key, text) in [("service", serviceNetworks), ("pod", podNetworks)]
    where PerFamily<CIDR>(text: text) == nil {
      faults.append(
        fault(
          nil,
          "the \(key) network \(TerminalText.escape(text)) is neither a network nor a pair",
          "write it as an address and a prefix, with a comma before the one of the other IP family"
        )
      )
    }
    return faults.isEmpty ? familyFaults(spec) : faults
  }

  /// A spec has one order of IP families for nodes, pods and services.
  private func familyFaults(_ spec: ClusterSpec) -> [Failure] {
    let pods = spec.network.podCIDRs.all.map(\.family)
    let services = spec.network.serviceCIDRs.all.map(\.family)
    guard pods == services else {
      return [
        fault(
          nil,
          "its pods have \(Self.names(pods)) addresses, and its services \(Self.names(services))",
          pods.count > services.count && pods.first == services.first
            ? "add a second network to --service-cluster-ip-range of all API servers and controller "
              + "managers first; services that exist keep their addresses"
            : "Kubewright only manages clusters where pods and services have the same IP families, in "
              + "the same order"
        )
      ]
    }
    return zip(hosts, spec.hosts).compactMap { host, node in
      let found = node.nodeIPs.all.map(\.family)
      guard found != pods else { return nil }
      return fault(
        host,
        "its node has \(Self.names(found)) addresses, and its pods \(Self.names(pods))",
        "start its kubelet with --node-ip and an address of each family, in the order of the pod "
          + "networks"
      )
    }
  }

  private static func names(_ families: [IPAddress.Family]) -> String {
    families.map { $0 == .ipv4 ? "IPv4" : "IPv6" }.joined(separator: " and ")
  }
}
