// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Manifests
import Spec
import Values

/// The networks of an existing cluster, which stay as they are.
struct ExistingNetwork {
  let cluster: ExistingCluster

  /// The pod network, or one for each IP family; nil if the control plane is not configured with
  /// it.
  var podNetworks: String? {
    cluster.controllers["cluster-cidr"]
      ?? cluster.hosts.lazy.compactMap { $0.proxy("cluster-cidr", or: "clusterCIDR") }.first
      ?? cluster.configMap("kube-proxy", "config.conf")?["clusterCIDR"]?.string.flatMap {
        $0.isEmpty ? nil : $0
      }
      ?? (pools.isEmpty ? nil : pools.map(usedPart).map(\.description).joined(separator: ","))
  }

  /// The first pool of each IP family, from which Cilium or Calico assigns addresses by itself.
  var pools: [CIDR] {
    let cilium: JSONValue? = cluster.answer("cilium-config")?["data"]
    let texts: [JSONValue?] =
      ["ipv4", "ipv6"].map {
        cilium?["enable-\($0)"] == "true" ? cilium?["cluster-pool-\($0)-cidr"] : nil
      }
      + (cluster.answer("calico-pools")?["items"]?.array ?? []).map { $0["spec"]?["cidr"] }
    let all: [CIDR] = texts.compactMap { $0?.string?.split(separator: " ").first }
      .compactMap { CIDR(String($0)) }
    let families: [IPAddress.Family] =
      PerFamily<CIDR>(text: serviceNetworks)?.all.map(\.family) ?? []
    return families.compactMap { family in all.first { $0.family == family } }
  }

  /// Returns the largest leading part of `pool` that contains no Service or node address.
  ///
  /// Cilium's default pool is all of 10.0.0.0/8, and it allocates node subnets from the beginning
  /// of it.
  private func usedPart(of pool: CIDR) -> CIDR {
    let others: [IPAddress] =
      (PerFamily<CIDR>(text: serviceNetworks)?.all.map(\.base) ?? [])
      + cluster.nodeObjects.flatMap(\.addresses).compactMap { IPAddress($0.address) }
    let used: [CIDR] = (cluster.answer("cilium-nodes")?["items"]?.array ?? [])
      .flatMap { $0["spec"]?["ipam"]?["podCIDRs"]?.array ?? [] }
      .compactMap { $0.string.flatMap(CIDR.init) }.filter { pool.contains($0.base) }
    let parts: [CIDR] = (pool.prefix..<pool.family.width).map { CIDR(base: pool.base, prefix: $0) }
    return parts.first { part in
      !others.contains(where: part.contains) && used.allSatisfy { part.contains($0.base) }
    } ?? pool
  }

  /// The service network, or one for each IP family.
  var serviceNetworks: String {
    // Kubernetes' own default. Source: DefaultServiceIPCIDR in pkg/controlplane.
    cluster.apiServer["service-cluster-ip-range"] ?? "10.0.0.0/24"
  }

  func spec(_ configuration: JSONValue?) -> NetworkSpec {
    var network = NetworkSpec(cni: .none)
    if let ranges = PerFamily<CIDR>(text: serviceNetworks) { network.serviceCIDRs = ranges }
    if let ranges = podNetworks.flatMap({ PerFamily<CIDR>(text: $0) }) {
      network.podCIDRs = ranges
      network.nodePrefixes = ranges.map(nodePrefix)
    }
    let ports = (cluster.apiServer["service-node-port-range"] ?? "").split(separator: "-")
      .compactMap { Int($0) }
    if ports.count == 2, ports[0] <= ports[1] { network.nodePorts = ports[0]...ports[1] }
    let domain =
      cluster.hosts.lazy.compactMap { $0.kubelet("cluster-domain", or: "clusterDomain") }.first
      ?? configuration?["networking"]?["dnsDomain"]?.string
    if let domain { network.dnsDomain = domain }
    let mode =
      cluster.configMap("kube-proxy", "config.conf")?["mode"]?.string
      ?? cluster.hosts.lazy.compactMap { $0.proxy("proxy-mode", or: "mode") }.first
    if let mode = mode.flatMap(ProxyMode.init) { network.proxyMode = mode }
    // Also look for kube-proxy on the hosts, because the request for its ConfigMap may have failed.
    let hasProxy = cluster.hosts.contains { host in
      host.flags(of: "kube-proxy") != nil
        || host.facts.listening.contains { $0.binary == "kube-proxy" }
    }
    if cluster.answer("kube-proxy")?["data"] == nil, !hasProxy { network.proxyMode = .none }
    return network
  }

  /// The prefix length of the nodes' subnets in a pod network.
  private func nodePrefix(_ network: CIDR) -> Int {
    let subnets =
      cluster.nodeObjects.flatMap(\.podCIDRs).compactMap { CIDR($0) }.filter {
        network.contains($0.base)
      }
      + cluster.hosts.compactMap { subnet(of: $0, in: network) }
    let usual = network.family == .ipv6 ? NetworkSpec.ipv6 : NetworkSpec()
    return subnets.first?.prefix ?? usual.nodePrefix
  }

  /// Returns the pod subnets found in the hosts' CNI settings, by host name in `spec`.
  ///
  /// Node objects lack these subnets if the controller manager did not allocate them.
  func podSubnets(_ spec: ClusterSpec) -> [String: PerFamily<CIDR>] {
    Dictionary(
      zip(cluster.hosts, spec.hosts).compactMap { host, node in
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

  private func subnet(of host: ExistingHost, in network: CIDR) -> CIDR? {
    (host.files["subnets"]?.revealText() ?? "").split(separator: " ")
      .compactMap { CIDR(String($0)) }
      .first { $0.prefix > network.prefix && network.contains($0.base) }
  }
}
