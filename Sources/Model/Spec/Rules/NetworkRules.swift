// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum NetworkRules {
  static let all = [
    families, dualStack, overlaps, special, serviceSize, podSubnets, tunnels, policy,
  ]

  static let podCIDR = SpecPath("spec", "network", "podCIDR")
  static let serviceCIDR = SpecPath("spec", "network", "serviceCIDR")
  static let endpoint = SpecPath("spec", "controlPlane", "endpoint")
  private static let nodePrefix = SpecPath("spec", "network", "nodePrefix")

  private static let unusable = ["0.0.0.0/8", "224.0.0.0/3", "::/8", "ff00::/8"].compactMap {
    CIDR($0)
  }
  static let reserved =
    unusable + ["127.0.0.0/8", "169.254.0.0/16", "fe80::/10"].compactMap { CIDR($0) }

  /// Whether a host can have the address.
  static func isUsable(_ address: IPAddress) -> Bool {
    !unusable.contains { $0.contains(address) }
  }

  /// Returns the IP families of the first address or network in the spec.
  static func statedFamilies(_ spec: ClusterSpec, _ context: DecodingContext) -> [IPAddress.Family]?
  {
    if let host = spec.hosts.first(where: { $0.nodeIP != .unspecified }) {
      return host.nodeIPs.all.map(\.family)
    }
    return pairs(spec, context).first { context.isWritten($0.path) }?.cidrs.all.map(\.family)
  }

  /// Returns the spec with the networks that follow from the IP families of the nodes.
  static func completed(_ spec: ClusterSpec, _ context: DecodingContext) -> ClusterSpec {
    var spec = spec
    func usual(_ family: IPAddress.Family) -> NetworkSpec {
      family == .ipv6 ? .ipv6 : NetworkSpec()
    }
    if let stated = statedFamilies(spec, context), !spec.isEKS {
      let first = usual(stated[0])
      let second = stated.dropFirst().first.map(usual)
      if !context.isWritten(podCIDR) {
        spec.network.podCIDRs = PerFamily(first.podCIDR, second?.podCIDR)
      }
      if !context.isWritten(serviceCIDR) {
        spec.network.serviceCIDRs = PerFamily(first.serviceCIDR, second?.serviceCIDR)
      }
    }
    let prefixes = spec.network.podCIDRs.map { usual($0.family).nodePrefix }
    if !context.isWritten(nodePrefix) { spec.network.nodePrefix = prefixes.first }
    if spec.network.nodePrefixes.second == nil {
      spec.network.nodePrefixes.second = prefixes.second
    }
    return spec
  }

  /// The pod and the service network of each IP family.
  static func networks(
    _ spec: ClusterSpec,
    _ context: DecodingContext
  ) -> [(path: SpecPath, cidr: CIDR)] {
    pairs(spec, context).flatMap { path, pair in pair.all.map { (path, $0) } }
  }

  private static func pairs(
    _ spec: ClusterSpec,
    _ context: DecodingContext
  ) -> [(path: SpecPath, cidrs: PerFamily<CIDR>)] {
    [(podCIDR, spec.network.podCIDRs), (serviceCIDR, spec.network.serviceCIDRs)]
      .filter { context.isSound($0.0) }
  }

  private static let families = SpecRule(
    "Nodes, pods and services have addresses of the same IP families, in the same order: IPv4, IPv6 "
      + "or both."
  ) { spec, context in
    let hosts = context.hosts(of: spec, with: "nodeIP")
    for (path, host) in hosts where spec.isEKS {
      if host.nodeIPs.second != nil {
        context.error(path, "nodes of an EKS cluster have one address: give one")
      } else if spec.isHybrid, host.nodeIP.family == .ipv6 {
        context.error(path, "EKS accepts hybrid nodes with IPv4 addresses only")
      }
    }
    guard let first = hosts.first?.host.nodeIPs, !spec.isEKS else { return }
    let families = first.all.map(\.family)
    guard Set(families).count == families.count else {
      context.error(
        hosts[0].path,
        "\(first) are of one IP family: give one IPv4 and one IPv6 address"
      )
      return
    }
    let written: [PerFamily<CIDR>] = pairs(spec, context).filter { context.isWritten($0.path) }.map(
      \.cidrs
    )
    if let pair = written.first, first.second == nil, written.allSatisfy({ $0.second != nil }) {
      let form: String = pair.first.family == .ipv6 ? "IPV6,IPV4" : "IPV4,IPV6"
      for (path, host) in hosts where host.nodeIPs.second == nil {
        context.error(
          path,
          "is one address, but the networks have both IP families: write `nodeIP: \(form)`"
        )
      }
      return
    }
    for (path, networks) in pairs(spec, context) where networks.all.map(\.family) != families {
      context.error(
        path,
        "\(networks) and the address \(first) of a host differ in their IP families or their order"
      )
      context.markBroken(path)
    }
    for (path, host) in hosts where host.nodeIPs.all.map(\.family) != families {
      context.error(path, "\(host.nodeIPs) and \(first) differ in their IP families or their order")
    }
  }

  private static let dualStack = SpecRule("Addresses of both IP families need Kubernetes 1.20.") {
    spec,
    context in
    let minor = spec.kubernetes.version.minor
    guard let host = context.hosts(of: spec, with: "nodeIP").first, host.host.nodeIPs.second != nil,
      context.isSound(VersionRules.version), !Catalog.standard.has(.dualStack, at: minor)
    else { return }
    context.error(
      host.path,
      "Kubernetes \(minor) does not support IPv4 and IPv6 together: give one address, or use 1.20 or "
        + "later"
    )
  }

  private static let spareServiceNetworks =
    [NetworkSpec().serviceCIDR, NetworkSpec.ipv6.serviceCIDR]
    + ["172.24.0.0/16", "fd6b:7562:6500::/112"].compactMap { CIDR($0) }

  private static let overlaps = SpecRule(
    "The pod and the service network do not overlap, and neither contains a host's address or "
      + "the endpoint."
  ) { spec, context in
    for network in spec.network.byFamily
    where context.isSound(podCIDR) && context.isSound(serviceCIDR)
      && network.podCIDR.overlaps(network.serviceCIDR)
    {
      let free = spareServiceNetworks.first { spare in
        spare.family == network.podCIDR.family && !spare.overlaps(network.podCIDR)
          && !spec.hosts.flatMap(\.nodeIPs.all).contains { spare.contains($0) }
      }
      let advice = free.map { ": use a free network, such as \($0)" } ?? ""
      context.error(
        serviceCIDR,
        "\(network.serviceCIDR) overlaps the pod network \(network.podCIDR)\(advice)"
      )
    }
    for network in networks(spec, context) {
      for (path, host) in context.hosts(of: spec, with: "nodeIP") {
        for address in host.nodeIPs.all where network.cidr.contains(address) {
          context.error(path, "\(address) is inside \(network.path) \(network.cidr)")
        }
      }
      if context.isSound(endpoint), let address = spec.controlPlane.endpoint?.address,
        network.cidr.contains(address)
      {
        context.error(endpoint, "\(address) is inside \(network.path) \(network.cidr)")
      }
    }
  }

  private static let special = SpecRule(
    "Networks and hosts' addresses are outside of reserved ranges (0.0.0.0/8, 127.0.0.0/8, "
      + "169.254.0.0/16, 224.0.0.0/3, ::/8, fe80::/10, ff00::/8)."
  ) { spec, context in
    for (path, cidr) in networks(spec, context) {
      guard let range = reserved.first(where: { $0.overlaps(cidr) }) else { continue }
      context.error(path, "\(cidr) overlaps \(range), which is reserved")
    }
    for (path, host) in context.hosts(of: spec, with: "nodeIP") {
      for address in host.nodeIPs.all {
        guard let range = reserved.first(where: { $0.contains(address) }) else { continue }
        context.error(
          path,
          "other hosts cannot reach \(address): it is in the reserved range \(range)"
        )
      }
    }
  }

  private static let serviceSize = SpecRule(
    "The service network's prefix is 12 to 28, or 108 to 124 with IPv6: the API server accepts no "
      + "larger network, and a smaller one has no tenth address for the DNS server."
  ) { spec, context in
    for network in spec.network.serviceCIDRs.all
    where context.isSound(serviceCIDR) && !(4...20).contains(network.hostBits) {
      let width = network.family.width
      context.error(
        serviceCIDR,
        network.hostBits > 20
          ? "\(network) is too large: the API server supports a /\(width - 20) at most"
          : "\(network) is too small: use a /\(width - 4) or larger"
      )
    }
  }

  private static let podSubnets = SpecRule(
    "The pod network has a subnet of `nodePrefix` for every host, and at most 65536 "
      + "subnets, the limit of the controller manager."
  ) { spec, context in
    guard context.isSound(podCIDR), context.isSound(nodePrefix) else { return }
    if spec.network.nodePrefixes.second != nil, !spec.network.isDualStack {
      context.error(nodePrefix, "two lengths need two pod networks: give one, or a pair as podCIDR")
    }
    let count: Int = spec.hosts.count + spec.openGroups.reduce(0) { $0 + $1.maximum }
    for network in spec.network.byFamily { checkSubnets(network, count, &context) }
  }

  private static let tunnels = SpecRule("The pod network `vxlan` carries only IPv4.") {
    spec,
    context in
    guard spec.network.cni == .vxlan, spec.network.hasIPv6 else { return }
    context.error(
      SpecPath("spec", "network", "cni", "type"),
      "vxlan carries only IPv4, and this cluster has IPv6",
      allowed: [CNIType.bridge.rawValue, CNIType.flannel.rawValue]
    )
  }

  private static let policy = SpecRule(
    "`network.policy` needs Kubernetes 1.21, the pod network `bridge` or `flannel`, and a"
      + " kube-proxy mode other than `userspace`."
  ) { spec, context in
    guard spec.network.policy != .none, context.isSound(VersionRules.version),
      let blocker = spec.policyBlocker
    else { return }
    context.error(SpecPath("spec", "network", "policy"), blocker, allowed: ["none"])
  }

  private static func checkSubnets(
    _ network: NetworkSpec,
    _ hosts: Int,
    _ context: inout DecodingContext
  ) {
    let path = nodePrefix
    let bits = network.nodePrefix - network.podCIDR.prefix
    guard bits >= 0 else {
      context.error(
        path,
        "a /\(network.nodePrefix) for each node is larger than the pod network "
          + "\(network.podCIDR)"
      )
      return
    }
    guard network.podCIDR.family.width - network.nodePrefix >= 2 else {
      context.error(path, "a /\(network.nodePrefix) has no address for pods", allowed: ["8 to 30"])
      return
    }
    guard bits <= 16 else {
      context.error(
        path,
        "\(network.podCIDR) contains more than 65536 subnets of /\(network.nodePrefix)",
        allowed: [
          "\(network.podCIDR.prefix) to \(min(network.podCIDR.family.width - 2, network.podCIDR.prefix + 16))"
        ]
      )
      return
    }
    guard hosts > 1 << bits else { return }
    context.error(
      podCIDR,
      "\(network.podCIDR) is too small for \(hosts) hosts, each with a subnet of "
        + "/\(network.nodePrefix)"
    )
  }
}

extension ClusterSpec {
  /// Why kube-router cannot run in this cluster, whatever its hosts are; nil if it can.
  package var policyBlocker: String? {
    let minor = kubernetes.version.minor
    if isEKS { return "on EKS, the cluster's pod network enforces NetworkPolicy" }
    guard network.cni == .bridge || network.cni == .flannel else {
      return
        "kube-router needs cni.type bridge or flannel; other pod networks bring their own rules"
    }
    guard Catalog.standard.has(.endpointSlices, at: minor) else {
      return "kube-router needs Kubernetes 1.21 or newer, not \(minor)"
    }
    return network.proxyMode == .userspace
      ? "kube-proxy's userspace mode hides client addresses from kube-router" : nil
  }
}
