// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec
import Values

/// The lines of a switch's control-plane ACL that admit the cluster's traffic.
///
/// Kubewright does not change the configuration of EOS. With these lines, EOS's own rules keep the
/// ports open while it rewrites iptables.
///
/// Source of the syntax: aristanetworks/eossdkrpc, docs/guides/aclrules.md.
package enum ControlPlaneACL {
  package static func lines(
    for host: HostSpec,
    in cluster: ClusterSpec,
    facts: [String: HostFacts]
  ) -> [String] {
    let network: NetworkSpec = cluster.network
    let sources = ClusterSourceAddresses(
      hosts: cluster.hosts,
      facts: facts,
      others: [],
      network: network
    )
    return cluster.openPorts(of: host).flatMap { (port: OpenPort) -> [String] in
      let clients: [CIDR]? =
        switch port.clients {
        case .anyone: nil
        case .servers: sources.servers + network.trustedSources
        case .cluster, .members, .clusterAlone:
          sources.nodes + [network.podCIDR] + network.trustedSources
        // The tunnels of `vxlan` send from the nodes' own addresses.
        case .tunnelEnds where network.cni == .vxlan:
          cluster.hosts(with: .worker).map { CIDR(only: $0.nodeIP) }
        case .tunnelEnds: sources.nodes
        }
      let ports: String = port.ports.count == 1 ? "eq \(port.range())" : "range \(port.range(" "))"
      return (clients?.map(source) ?? ["any"]).map { "permit \(port.transport) \($0) any \(ports)" }
    }
  }

  private static func source(_ network: CIDR) -> String {
    network == CIDR(only: network.base) ? "host \(network.base)" : network.description
  }
}
