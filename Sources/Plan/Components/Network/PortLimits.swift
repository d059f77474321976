// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec
import Values

/// Limits the ports that Kubewright opens to their clients.
///
/// For a port without authentication, Kubewright's chain drops all other sources, on every host.
/// For other ports, it leaves those sources to the user's own rules. The exception is firewalld,
/// where ports are opened to all sources, to avoid a reload for each new node. There, Kubewright's
/// chain drops the other sources, which works because a packet must pass both.
enum PortLimits {
  /// Returns the rules that take the place of `rule`, for the one IP family of `context`.
  static func rules(for rule: FilterRule, _ context: HostContext) -> [FilterRule] {
    guard let port = rule.opened else { return [rule] }
    let pods = context.cluster.network.podCIDR
    let trusted = context.cluster.network.trustedSources
    func accepting(_ sources: [CIDR]) -> [FilterRule] {
      // The operator's port forwards arrive on the loopback interface.
      [FilterRule(interface: "lo", port: port, verdict: .accept)]
        + sources.filter { $0.family == pods.family }
        .map { FilterRule(source: $0, port: port, verdict: .accept) }
    }
    let nodes = FilterRule(port: port, verdict: .acceptNodes)
    let drop = FilterRule(port: port, verdict: .drop)
    let others = context.facts.firewalld == nil ? [] : [drop]
    switch context.clients(of: port) {
    case .anyone: return [rule]
    case .servers: return accepting(context.shared.sources.servers + trusted) + others
    case .cluster: return accepting([pods] + trusted) + [nodes] + others
    case .members where context.cluster.isEKS: return accepting(trusted) + [nodes] + others
    case .members:
      // Replies are not dropped, because the host's own connections may get ephemeral ports in this
      // range.
      let replies = FilterRule(port: port, isReply: true, verdict: .leave)
      return accepting([pods] + trusted) + [nodes, replies, drop]
    case .clusterAlone: return accepting([pods] + trusted) + [nodes, drop]
    case .tunnelEnds:
      // On a host with a firewall, users set `trustedSources` to give access to etcd. That must not
      // also open the tunnel port.
      return (context.facts.filtersInput ? [] : accepting(trusted)) + [nodes, drop]
    }
  }

  /// Returns the rules that block this node's pods from reaching other nodes' tunnel ports.
  ///
  /// The other nodes cannot filter this traffic themselves: masquerading gives the packets this
  /// node's address.
  static func forwardingRules(_ context: HostContext) -> [FilterRule] {
    let pods: CIDR = context.cluster.network.podCIDR
    return context.portsToOpen.filter { $0.clients == .tunnelEnds }
      .map { FilterRule(source: pods, spared: pods, port: $0, verdict: .drop) }
  }

  /// Returns the network script's functions for the IP family that the cluster does not use.
  static func otherFamilyFunctions(_ context: HostContext) -> String {
    let network: NetworkSpec = context.cluster.network
    let trusted: [CIDR] = network.trustedSources.filter { $0.family != network.podCIDR.family }
    let closed: [OpenPort] = context.closedWildcardPorts
    var rules: [FilterRule] = []
    for port in context.portsToOpen where closed.contains(where: port.overlaps) {
      rules.append(FilterRule(port: port, verdict: closed.contains(port) ? .drop : .leave))
    }
    if !rules.isEmpty {
      let exempt: [FilterRule] = trusted.map { FilterRule(source: $0, verdict: .leave) }
      let own: [FilterRule] = [
        FilterRule(interface: "lo", verdict: .leave), FilterRule(isReply: true, verdict: .leave),
      ]
      rules = own + exempt + rules
    }
    let lines: String = rules.map { "\($0.iptables)\n" }.joined()
    return """
      other_iptables=\(network.isIPv6 ? "iptables" : "ip6tables")

      other_rules() {
        cat <<'EOF'
      \(lines)EOF
      }

      \(Shell.library(PackageResources.other_family_sh))

      """
  }
}

extension ClusterSpec {
  /// Whether some host blocks traffic from outside the cluster even without a firewall.
  package var closesPorts: Bool {
    hosts.contains { openPorts(of: $0).contains(where: closes) }
  }

  /// Whether only the cluster reaches `port`, with or without a firewall.
  func closes(_ port: OpenPort) -> Bool {
    switch port.clients {
    case .anyone, .servers, .cluster: false
    case .members: !isEKS
    case .clusterAlone, .tunnelEnds: true
    }
  }

  /// Returns the ports that clients outside the cluster can no longer reach when `host` gets new
  /// rules.
  ///
  /// `script` is its current network script. Metrics ports are omitted, because they never listened
  /// without their rules.
  package func newlyClosedPorts(of host: HostSpec, after script: String) -> [OpenPort] {
    openPorts(of: host).filter { port in
      closes(port) && port.clients != .clusterAlone
        && !script.contains("INPUT \(FilterRule(port: port, verdict: .drop).iptables)")
    }
  }

  /// Returns the metrics and tunnel ports that were removed from the spec but are still listening.
  ///
  /// They keep their rules until a later plan finds them closed.
  package func closingPorts(of host: HostSpec, _ facts: HostFacts?) -> [OpenPort] {
    guard !isEKS, let guarded = facts?.guardedPorts else { return [] }
    let wanted = openPorts(of: host)
    return (HostService.metricsPorts + OpenPort.previousTunnels).filter { port in
      guarded.contains(port.ports.lowerBound)
        && !wanted.contains { $0.ports == port.ports && $0.isUDP == port.isUDP }
    }
  }
}

extension HostContext {
  /// The ports for which Kubewright has rules on this host.
  ///
  /// If the host does not filter incoming traffic, these are only the ports that must be closed to
  /// outside clients.
  var portsToOpen: [OpenPort] {
    var serving = host
    serving.roles = host.servedRoles(by: facts)
    let all: [OpenPort] = cluster.openPorts(of: serving)
    let closed: [OpenPort] = all.filter(cluster.closes)
    // Ports that overlap a closed range get rules too, so that a `clusterPorts` range cannot block
    // the API.
    let ports: [OpenPort] = all.filter { facts.filtersInput || closed.contains(where: $0.overlaps) }
    return ports + closingPorts.filter { !ports.contains($0) }
  }

  /// The ports that only the cluster reaches, and that may listen at all addresses of the host.
  var closedWildcardPorts: [OpenPort] {
    portsToOpen.filter { cluster.closes($0) && $0.clients != .clusterAlone }
  }

  var closingPorts: [OpenPort] { cluster.closingPorts(of: host, facts) }

  /// The address at which the services of this host serve their metrics.
  ///
  /// It is never a wildcard address, which would also listen on an IP family that has no firewall
  /// rules.
  var metricsAddress: IPAddress { cluster.showsMetrics ? host.nodeIP : IPAddress(raw: 0x7F00_0001) }

  /// Whether the network script reads the addresses of all nodes.
  ///
  /// It stays true once a host has the list. A script without the node chain would never flush or
  /// remove that chain.
  var needsNodeList: Bool {
    facts.paths.contains(Layout.nodeList) || PodFirewall.limitsSources(self)
      || portsToOpen.contains { ![.anyone, .servers].contains(clients(of: $0)) }
  }

  /// Returns the clients that may reach `port`.
  ///
  /// A cluster port is open to anyone if its clients' addresses are unknown: those of EKS's control
  /// plane, or of the pods in a pod network that the user installs.
  fileprivate func clients(of port: OpenPort) -> OpenPort.Clients {
    port.clients == .cluster && (cluster.isEKS || cluster.network.cni == .none)
      ? .anyone : port.clients
  }
}
