// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// Explains which firewall a host has, and how Kubewright opens ports in it.
enum FirewallExplanation {
  /// The arguments of `explain` that select this explanation.
  static let subjects = ["firewall", "iptables", "nftables"]

  static func lines(_ context: HostContext) -> [String] {
    let name = context.host.name
    let ports = context.cluster.openPorts(of: context.host).map {
      "    \($0.transport) \($0.range()): \($0.use)"
    }
    let peers = VirtualIP.peers(context).map {
      "    VRRP (IP protocol 112): keepalived, from \($0)"
    }
    return verdict(context, name) + ["  Its services accept connections at:"] + ports + peers
  }

  private static func verdict(_ context: HostContext, _ name: String) -> [String] {
    let facts = context.facts
    let chains = (facts.filterChains ?? []).filter { chain in
      context.host.nodeIPs.all.contains { chain.filters($0.family) }
    }
    if !chains.isEmpty {
      return [
        "\(name) has your own nftables filters: "
          + chains.map(\.place).joined(separator: ", ") + ".",
        "  No other rule can accept what they block. `kubewright plan` reports missing rules.",
      ]
    }
    guard facts.filtersInput else {
      return ["\(name) does not filter incoming traffic, so Kubewright opens no ports there."]
        + context.portsToOpen.filter(context.cluster.closes).map {
          "  Only the cluster reaches \($0.transport) \($0.range())."
        }
    }
    let version = facts.firewalld.map { "firewalld \($0.version)" } ?? ""
    switch Firewalld.method(facts) {
    case .policies:
      return [
        "\(version) filters on \(name): Kubewright adds policies in \(Firewalld.directory).",
        "  An iptables rule would not be enough: firewalld has its own table, and every table must accept",
        "  a packet. Policies (firewalld 0.9) apply before zones, so interfaces stay in their zones, and",
        "  your zones do not change.",
        "  A reload of firewalld also clears iptables, so the policies repeat the network script's rules.",
      ]
    case .direct:
      return [
        "\(version) filters on \(name) with iptables: Kubewright adds direct rules with the comment "
          + "'\(NetworkScript.mark)'.",
        "  The network script's chains do the same, but a reload of firewalld deletes them.",
      ]
    case nil:
      return [
        "\(name) filters with iptables: the network script opens ports in the chain KUBEWRIGHT-INPUT."
      ]
    }
  }
}

/// Explains how kube-proxy uses the kernel's connection tracking table, and how that crashed a
/// switch.
enum ConntrackExplanation {
  static func lines(_ context: HostContext) -> [String] {
    let verdict =
      if let reason = Conntrack.reason(context) {
        "kube-proxy leaves the kernel's conntrack table alone on \(context.host.name): "
          + "\(reason.rawValue)."
      } else {
        "kube-proxy sizes the kernel's conntrack table on \(context.host.name): "
          + "spec.network.proxy.conntrack is 'proxy', and its kernel is 4.0 or newer."
      }
    return [
      verdict,
      "  With a maximum per core (32768 by default, 131072 at least in all) kube-proxy sets",
      "  net.netfilter.nf_conntrack_max, and then writes a quarter of it to",
      "  /sys/module/nf_conntrack/parameters/hashsize",
      "  (cmd/kube-proxy/app/server_others.go getConntrackMax, conntrack.go SetMax).",
      "  On Arista EOS that write made the kernel panic right after 'Setting conntrack hashsize to 32768':",
      "  BUG: sleeping function called from invalid context ... param_attr_store.",
      "  conntrack.maxPerCore: 0 and min: 0 (--conntrack-max-per-core=0 --conntrack-min=0) leave both",
      "  unchanged. The flags have no effect with a configuration file, so the file sets the fields.",
      "  To set the size when the kernel module loads, use",
      "  spec.network.proxy.conntrackBuckets, which writes \(Layout.conntrackOptions)"
        + (context.cluster.network.conntrackBuckets.map { " (hashsize=\($0))." } ?? " (not set)."),
    ]
  }
}
