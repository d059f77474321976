// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Values

/// Checks that the hosts' firewalls can allow cluster traffic.
enum FilterChecks {
  /// Returns errors for firewalls that block the cluster and that Kubewright cannot configure.
  ///
  /// Every base chain of a hook must accept a packet, so no rule of ours can override a chain that
  /// drops it. That chain belongs to the user, and Kubewright does not edit it. A host fails only
  /// if no readable rule of its chain might accept a port. A warning would not be enough: `up`
  /// would then wait for minutes and fail without a reason.
  static func filterFaults(
    of host: HostSpec,
    in cluster: ClusterSpec,
    facts: HostFacts
  ) -> [Failure] {
    firewalldFaults(of: host, facts: facts) + mangleFaults(of: host, in: cluster, facts: facts)
      + (facts.filterChains ?? []).compactMap { chain in
        fault(of: chain, host, in: cluster)
      }
  }

  /// Returns an error if a worker's kernel lacks the table for the rules that protect pods.
  private static func mangleFaults(of host: HostSpec, in cluster: ClusterSpec, facts: HostFacts)
    -> [Failure]
  {
    let modules: [String] = cluster.network.podCIDRs.all.map {
      $0.family == .ipv6 ? "ip6table_mangle" : "iptable_mangle"
    }
    let settings: [String] = cluster.settingsWithoutMangle(for: host, facts)
    guard !settings.isEmpty, !facts.awaitsExtraModules,
      let module = modules.first(where: facts.lacksForProxy.contains)
    else { return [] }
    return [
      Failure(
        .preflight,
        host: host.name,
        "its kernel lacks the iptables table mangle",
        why: "the rules that protect pods are in that table",
        remedy: "install the kernel module \(module), or accept the risk and set "
          + settings.map { "`\($0)`" }.joined(separator: " and ")
      )
    ]
  }

  private static func firewalldFaults(of host: HostSpec, facts: HostFacts) -> [Failure] {
    guard let firewalld = facts.firewalld, Firewalld.method(facts) == nil else { return [] }
    let version = firewalld.version.isEmpty ? "of an unknown version" : firewalld.version
    return [
      Failure(
        .preflight,
        host: host.name,
        "its firewalld cannot be configured for the cluster",
        why: "it is firewalld \(version) with the nftables backend, which needs 0.9 or later",
        remedy:
          "update firewalld, or set FirewallBackend=iptables in /etc/firewalld/firewalld.conf "
          + "and restart it"
      )
    ]
  }

  private static func fault(
    of chain: FilterChain,
    _ host: HostSpec,
    in cluster: ClusterSpec
  ) -> Failure? {
    let missing =
      chain.hook == .input
      ? ports(chain, host, in: cluster) + vrrp(chain, host, in: cluster)
      : pods(chain, host, in: cluster)
    guard !missing.isEmpty else { return nil }
    // Rules after a final drop or reject have no effect.
    let verb = chain.endsByRule ? "insert" : "add"
    let lines = missing.map { "nft \(verb) rule \(chain.place) \($0.match) accept  # \($0.use)" }
    return Failure(
      .preflight,
      host: host.name,
      "the nftables chain \(chain.place) blocks "
        + (chain.hook == .input ? "the cluster's ports" : "pod traffic"),
      why: "no other chain can accept what it blocks; these rules are missing:\n"
        + lines.joined(separator: "\n"),
      remedy: "add these rules, also to the file that defines the chain (/etc/nftables.conf)"
    )
  }

  private static func ports(
    _ chain: FilterChain,
    _ host: HostSpec,
    in cluster: ClusterSpec
  ) -> [(match: String, use: String)] {
    // The hosts reach each other at their primary addresses.
    let family = host.nodeIP.family
    guard chain.filters(family) else { return [] }
    return cluster.openPorts(of: host).filter {
      !chain.mayAccept(ports: $0.ports, isUDP: $0.isUDP, family: family)
    }.map { ("\($0.transport) dport \($0.range())", $0.use) }
  }

  private static func vrrp(
    _ chain: FilterChain,
    _ host: HostSpec,
    in cluster: ClusterSpec
  ) -> [(match: String, use: String)] {
    guard let family = cluster.controlPlane.virtualIP?.family, host.roles.contains(.controlPlane),
      chain.filters(family), !chain.mayAcceptVRRP(family)
    else { return [] }
    return [("meta l4proto 112", "VRRP for the virtual IP, from other control-plane hosts")]
  }

  private static func pods(
    _ chain: FilterChain,
    _ host: HostSpec,
    in cluster: ClusterSpec
  ) -> [(match: String, use: String)] {
    // Kubewright does not know the pod addresses of a pod network that the user installs.
    guard host.roles.contains(.worker), cluster.network.cni != .none else { return [] }
    let networks = cluster.network.podCIDRs.all.filter { chain.filters($0.family) }
    return networks.flatMap { pods in
      [("saddr", "from pods"), ("daddr", "to pods")].filter { !chain.mayForward(pods, $0.0) }
        .map { ("\(pods.family == .ipv6 ? "ip6" : "ip") \($0.0) \(pods)", $0.1) }
    }
  }
}
