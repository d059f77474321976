// SPDX-License-Identifier: Apache-2.0

import Values

/// The pod networks that `network.cni.type` offers.
package enum CNIType: String, Sendable, CaseIterable, Codable {
  case bridge
  case vxlan
  case none
  case flannel
  case cilium
  case calico
}

/// The parts of a pod network.
///
/// `Components/Network` has a file that renders each.
package struct PodNetwork: Sendable {
  /// Its description in the cluster.yaml reference.
  let summary: String
  /// Connects the pod subnets of the workers; nil: Kubewright sets routes or tunnels.
  ///
  /// It authenticates to the API as its node.
  package var daemon: HostService?
  /// The port of the tunnels that Kubewright sets up between the workers; nil if there are none.
  package var tunnel: OpenPort?
  /// CNI plugins in addition to the reference plugins.
  package var plugins: [String] = []
  /// The bridge on each node that pods are connected to.
  package var bridge = "cni0"
  /// Other interfaces and iptables chains that `reset` removes.
  package var interfaces: [String] = []
  package var chainPrefixes: [String] = []

  /// The ports that carry pod traffic between workers.
  package var ports: [OpenPort] { (daemon?.open ?? []) + [tunnel].compactMap(\.self) }

  /// The binaries that it needs besides the reference plugins.
  package var binaries: [String] { [daemon?.binary].compactMap(\.self) + plugins }
}

extension NetworkSpec {
  /// The pod network that Kubewright puts on the hosts; nil: a preset or the user provides one.
  package var podNetwork: PodNetwork? {
    switch cni {
    case .none, .cilium, .calico: nil
    case .bridge:
      PodNetwork(summary: "A bridge on each node, and routes between the nodes; nothing else runs.")
    case .vxlan:
      PodNetwork(
        summary: "A bridge on each node, and VXLAN tunnels between the workers; nothing else runs. "
          + "For IPv4 on switches.",
        tunnel: Self.vxlanPort,
        interfaces: [Self.tunnelInterface]
      )
    case .flannel:
      PodNetwork(
        summary: "flannel on each node; with VXLAN it works in clouds and across subnets.",
        daemon: HostService(role: .worker, binary: "flanneld", open: flannelPorts),
        plugins: ["flannel"],
        interfaces: flannelInterfaces,
        chainPrefixes: ["FLANNEL-"]
      )
    }
  }

  /// The interface of the pod network `vxlan`.
  package static let tunnelInterface: String = "kubewright0"

  /// Linux's default VXLAN port; EOS uses 4789 for its own VXLAN.
  private static let vxlanPort: OpenPort = OpenPort(
    ports: 8472...8472,
    isUDP: true,
    clients: .tunnelEnds,
    use: "VXLAN, from other workers"
  )

  private var flannelPorts: [OpenPort] {
    switch flannelBackend {
    case .hostGateway: return []
    case .vxlan: return [Self.vxlanPort]
    case .wireguard:
      // WireGuard answers only peers with a known key, so any source may send.
      return podCIDRs.all.map { network in
        let port = FlannelBackend.wireGuardPort(for: network.family)
        return OpenPort(ports: port...port, isUDP: true, use: "WireGuard, from other workers")
      }
    }
  }

  private var flannelInterfaces: [String] {
    let (ipv4, ipv6) =
      flannelBackend == .wireguard ? ("flannel-wg", "flannel-wg-v6") : ("flannel.1", "flannel-v6.1")
    return hasIPv6 ? [ipv4, ipv6] : [ipv4]
  }

  /// Whether the pod network is Kubewright's, and has no engine for NetworkPolicy.
  package var ignoresPolicies: Bool { podNetwork != nil && policy == .none }

  /// Whether Kubewright sets the routes between the hosts and the pods of other hosts.
  package var routesPods: Bool { cni == .bridge }

  /// Whether Kubewright's pod network excludes hosts that are not workers.
  var connectsOnlyWorkers: Bool { podNetwork != nil && !routesPods }
}

extension CNIType {
  /// The networks that connect only workers.
  static let forWorkers: [Self] = allCases.filter { NetworkSpec(cni: $0).connectsOnlyWorkers }
}

extension ClusterSpec {
  /// Whether workers admit only the cluster to pods and cluster IPs.
  ///
  /// On EKS, load balancers and other machines of the VPC connect to pods. Without kube-proxy, the
  /// pod network may translate published ports before iptables sees their packets.
  package var limitsPodSources: Bool {
    network.hasPodFirewall && !isEKS && network.proxyMode != .none
  }
}
