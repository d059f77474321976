// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec
import Values

/// The addresses from which the hosts of a cluster connect to each other.
///
/// All addresses of a host are included, because its routes decide which one is the source. With
/// IPv6 the whole /64 is included, because hosts also use temporary addresses in it. The pod
/// firewall must keep out neighbours, so with it `nodes` has a /64 only for a host that does so.
struct ClusterSourceAddresses: Sendable {
  /// The source addresses of etcd members and API servers.
  let servers: [CIDR]
  /// The source addresses of all hosts and other nodes.
  let nodes: [CIDR]
  /// The hosts that run an API server, or will.
  let apiServers: [HostSpec]

  /// `hosts` includes hosts that have left the spec, because they run until they are removed.
  init(hosts: [HostSpec], facts: [String: HostFacts], others: [OtherNode], network: NetworkSpec) {
    let inner = network.podCIDRs.all + network.serviceCIDRs.all
    func addresses(_ host: HostSpec) -> [IPAddress] {
      let found = facts[host.name]
      return host.nodeIPs.all
        + (found?.addresses ?? []).filter { address in
          found?.subnets?.contains { $0.contains(address) } != false && !address.isLinkLocal
            && !inner.contains { $0.contains(address) } && address != found?.keepalived?.virtualIP
        }
    }
    func wide(_ address: IPAddress) -> CIDR {
      CIDR(base: address, prefix: address.family == .ipv6 ? 64 : 32)
    }
    func narrow(_ address: IPAddress, _ found: HostFacts?) -> CIDR {
      let isTemporary: Bool = found?.temporarySubnets?.contains(wide(address)) == true
      return network.hasPodFirewall && !isTemporary ? CIDR(only: address) : wide(address)
    }
    func sources(_ networks: [CIDR]) -> [CIDR] {
      let families = network.podCIDRs.all.map(\.family)
      return Set(networks).filter { families.contains($0.family) }
        .sorted { $0.base == $1.base ? $0.prefix < $1.prefix : $0.base < $1.base }
    }
    servers = sources(
      hosts.filter { !$0.servedRoles(by: facts[$0.name]).isDisjoint(with: [.etcd, .controlPlane]) }
        .flatMap(addresses).map(wide)
    )
    apiServers = hosts.filter { $0.servedRoles(by: facts[$0.name]).contains(.controlPlane) }
    let ofHosts: [CIDR] = hosts.flatMap { (host: HostSpec) -> [CIDR] in
      addresses(host).map { narrow($0, facts[host.name]) }
    }
    let ofOthers: [CIDR] = others.flatMap(\.address.all).map { narrow($0, nil) }
    nodes = sources(ofHosts + ofOthers)
  }
}

extension HostSpec {
  /// Returns the host's roles, and the roles of any server that it still runs.
  ///
  /// Such a server must stay reachable: firewalls change in the first stage, long before another
  /// host has taken over its role.
  package func servedRoles(by facts: HostFacts?) -> Set<Role> {
    let units = facts?.serverUnits ?? []
    return roles.union(HostService.all().filter { units.contains($0.unit) }.map(\.role))
  }
}

extension ClusterSpec {
  /// Whether the rules of some host name the addresses of the other hosts.
  package func filtersSources(_ facts: [String: HostFacts]) -> Bool {
    closesPorts || limitsPodSources || facts.values.contains(where: \.hasFirewall)
  }

  /// Returns a warning for each host that reports addresses that other hosts' firewalls do not
  /// allow yet.
  package func newSourceWarnings(facts: [String: HostFacts], recorded: [String: HostFacts])
    -> [String]
  {
    guard hosts.count > 1, filtersSources(facts) else { return [] }
    return hosts.compactMap { host -> String? in
      guard facts[host.name]?.manifestCluster == name, recorded[host.name] != nil else {
        return nil
      }
      func sources(_ facts: [String: HostFacts]) -> [CIDR] {
        ClusterSourceAddresses(hosts: [host], facts: facts, others: [], network: network).nodes
      }
      let known: [CIDR] = sources(recorded)
      let new: [String] = sources(facts).filter { !known.contains($0) }.map(\.description)
      guard !new.isEmpty else { return nil }
      return "\(host.name) reports new addresses, and the firewalls of all hosts will admit them: "
        + NameList.of(new)
    }
  }
}
