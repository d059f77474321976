// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// Compares the addresses, routes and name servers of hosts with the pod and service networks.
struct NetworkConflicts {
  /// The cluster's networks, with their keys in the spec.
  private let networks: [(key: String, network: CIDR)]
  private let cluster: ClusterSpec
  private let nodeAddresses: Set<IPAddress>
  private let isRunning: Bool
  /// Whether routes into the pod network are expected, for example from routers or other software.
  private let expectsRoutes: Bool

  init(cluster: ClusterSpec, hosts: [ProbedHost]) {
    let spec = cluster.network
    self.cluster = cluster
    // The spec's pod and service networks apply only if the spec has its own control plane.
    networks =
      cluster.hosts(with: .controlPlane).isEmpty
      ? []
      : spec.podCIDRs.all.map { ("network.podCIDR", $0) }
        + spec.serviceCIDRs.all.map { ("network.serviceCIDR", $0) }
    nodeAddresses = Set(cluster.hosts.flatMap(\.nodeIPs.all))
    isRunning = hosts.contains { !$0.isNew }
    let subnets = hosts.first?.facts.subnets ?? []
    let isOneLink = hosts.allSatisfy { host in subnets.contains { $0.contains(host.spec.nodeIP) } }
    expectsRoutes = isRunning || spec.podNetwork == nil || spec.routesPods && !isOneLink
  }

  func conflicts(on host: ProbedHost) -> [Conflict] {
    // A pod network that the user installs may have any interface.
    guard host.isNew || cluster.network.cni != .none else { return [] }
    let uses = host.setup.networks.filter { !ForeignLeftovers.isOfPodNetwork($0.interface) }
    return networks.flatMap { key, network in
      let overlapping = uses.filter { $0.network.overlaps(network) }
      return [
        overlap(overlapping, with: network, key, on: host), server(in: network, key, on: host),
      ]
      .compactMap(\.self)
    }
  }

  private func overlap(
    _ uses: [AddressOrRoute],
    with network: CIDR,
    _ key: String,
    on host: ProbedHost
  ) -> Conflict? {
    let fatal = uses.filter { collides($0, with: network, on: host) }
    guard let use = fatal.first ?? (host.isNew ? uses.first : nil) else { return nil }
    let more = uses.count > 1 ? " (and \(uses.count - 1) more)" : ""
    let what = "its \(use)\(more) overlaps \(key) \(network)"
    let remedy = remedy(key, or: "remove it from the host")
    if !fatal.isEmpty {
      let why = "the host cannot distinguish these addresses from the cluster's"
      return Conflict(.fatal, what, why: why, remedy: remedy)
    }
    guard use.network.prefix < network.prefix else {
      let why = "Kubewright keeps the route, and adds no route for that subnet"
      return Conflict(.doubtful, what, why: why, remedy: "if that is not intended, \(remedy)")
    }
    guard !isRunning else { return nil }
    let why = "the cluster cannot reach other machines in \(network)"
    return Conflict(
      .doubtful,
      what,
      why: why,
      remedy: "if such machines exist, set \(key) to other addresses"
    )
  }

  /// Whether the overlap cannot be intended.
  ///
  /// Some overlaps are harmless: the cluster's network may be an unused part of a wider network,
  /// and a route may exist to reach pods.
  private func collides(_ use: AddressOrRoute, with network: CIDR, on host: ProbedHost) -> Bool {
    switch use.kind {
    case .address(let address):
      return network.contains(address)
    case .route(let gateway):
      guard use.network.prefix > network.prefix, !expectsRoutes else { return false }
      if let gateway { return !nodeAddresses.contains(gateway) }
      // A route without a gateway is accepted on the interface that has the node IP, because
      // WireGuard routes to the pods of its peers that way.
      return !host.setup.networks.contains {
        $0.kind == .address(host.spec.nodeIP) && $0.interface == use.interface
      }
    }
  }

  private func server(in network: CIDR, _ key: String, on host: ProbedHost) -> Conflict? {
    let servers = (host.setup.hostResolvers + host.setup.podResolvers)
      .filter { $0 != cluster.network.dnsServiceAddress }
    guard host.isNew, let server = servers.first(where: network.contains) else { return nil }
    return Conflict(
      .fatal,
      "its name server \(server) is in \(key) \(network)",
      why: "queries would go to the cluster instead",
      remedy: remedy(key, or: "give the host another name server")
    )
  }

  /// Returns the remedy `other`, and suggests changing `key` only if the cluster is not running
  /// yet.
  private func remedy(_ key: String, or other: String) -> String {
    isRunning ? other : "set \(key) to a network that no host uses, or \(other)"
  }
}
