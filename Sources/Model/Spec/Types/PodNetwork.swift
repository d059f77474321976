// SPDX-License-Identifier: Apache-2.0

import Values

/// The pod networks that `network.cni.type` offers.
package enum CNIType: String, Sendable, CaseIterable, Codable {
  case bridge
  case none
  case flannel
  case cilium
  case calico
}

/// The parts of a pod network.
///
/// `Components/Network` has a file that renders each.
package struct PodNetwork: Sendable {
  /// Its line in the reference of cluster.yaml.
  let summary: String
  /// Connects the pod subnets of the workers; nil: Kubewright sets routes between the hosts.
  ///
  /// It authenticates to the API as its node.
  package var daemon: HostService?
  /// CNI plugins in addition to the reference plugins.
  package var plugins: [String] = []
  /// The bridge on each node that pods are connected to.
  package var bridge = "cni0"
  /// Other interfaces and chains of iptables that `reset` removes.
  package var interfaces: [String] = []
  package var chainPrefixes: [String] = []

  /// The binaries that it needs besides the reference plugins.
  package var binaries: [String] { [daemon?.program].compactMap(\.self) + plugins }
}

extension NetworkSpec {
  /// The pod network that Kubewright puts on the hosts; nil: a preset or the user brings one.
  package var podNetwork: PodNetwork? {
    switch cni {
    case .none, .cilium, .calico: nil
    case .bridge:
      PodNetwork(summary: "A bridge on each node, and routes between the nodes; nothing else runs.")
    case .flannel:
      PodNetwork(
        summary: "flannel on each node; with VXLAN it works in clouds and across subnets.",
        daemon: HostService(role: .worker, program: "flanneld", open: flannelPorts),
        plugins: ["flannel"],
        interfaces: flannelInterfaces,
        chainPrefixes: ["FLANNEL-"]
      )
    }
  }

  private var flannelPorts: [OpenPort] {
    switch flannelBackend {
    case .hostGateway: return []
    case .vxlan:
      let use = "VXLAN, from other workers"
      return [OpenPort(ports: 8472...8472, isUDP: true, clients: .tunnelEnds, use: use)]
    case .wireguard:
      // It answers only peers with a known key, so any source may send.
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

  /// Whether Kubewright sets the routes between the hosts and the pods of others.
  package var routesPods: Bool { podNetwork.map { $0.daemon == nil } ?? false }
}

extension CNIType {
  /// The networks whose daemon connects only workers.
  static let withDaemon = allCases.filter { NetworkSpec(cni: $0).podNetwork?.daemon != nil }
}
