// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Planner
import Spec
import Values

/// Waits until Services work on nodes from which kube-proxy was removed.
///
/// It connects to existing Services, so it needs no image and leaves nothing behind.
struct ServiceHealth {
  let health: StageHealth

  /// How many node ports are tried.
  private static let portLimit = 16

  /// - Throws: `Failure` (`deadline`) for the first host on which Services do not work.
  func awaitServices(on hosts: [String]) async throws {
    let peer = health.observedState.workers.last { !hosts.contains($0) }.flatMap {
      health.fleet[$0]
    }
    var ports: [Int]?
    do {
      for node in hosts.compactMap({ health.fleet[$0] }) {
        try await health.healthCheck.until("services work without kube-proxy", host: node.spec.name)
        {
          if ports == nil { ports = try await nodePorts() }
          return try await problem(on: node, ports: ports ?? [], beside: peer)
        }
      }
    } catch var failure as Failure where failure.kind == .deadline {
      failure.recommend(
        """
        to bring kube-proxy back, set network.proxy.mode to its previous value and run `kubewright \
        up`; or let the pod network replace it (Cilium: `kubeProxyReplacement: true` and \
        `rollOutCiliumPods: true`), and \(.runAgain); if your services do work there, \
        `kubewright up --no-verify` removes kube-proxy from all nodes without this check
        """
      )
      throw failure
    }
  }

  /// Returns TCP ports that all nodes serve.
  private func nodePorts() async throws -> [Int] {
    let services = try await health.healthCheck.clients.withAnyAPI {
      try await $0.list("/api/v1/services", ServiceView.init)
    }
    let ports: [JSONValue] = services.filter { !$0.isLocal }.flatMap(\.ports)
    let numbers = ports.filter { $0["protocol"]?.string == "TCP" }
      .compactMap { $0["nodePort"]?.integer }
    return Array(numbers.prefix(Self.portLimit))
  }

  private func problem(on node: Fleet.Member, ports: [Int], beside peer: Fleet.Member?) async throws
    -> String?
  {
    let address = health.observedState.cluster.network.apiServiceAddress
    let own = try await connect(from: node, to: address, [443])
    if own.contains(where: \.hasFailed) {
      return "it does not reach the service kubernetes at \(address.host):443"
    }
    if let peer {
      // Test only node ports that work on the peer. The others have no pods, or a firewall blocks
      // them.
      let there = try await connect(from: node, to: peer.spec.nodeIP, ports)
      let served = zip(ports, there).filter { $0.1 == .open }.map { $0.0 }
      let here = try await connect(from: peer, to: node.spec.nodeIP, served)
      if let port = served.first, here.allSatisfy(\.hasFailed) {
        return "its node port \(port) does not answer, but that of \(peer.spec.name) does"
      }
    }
    if own == [.unknown] || own == [.unrouted] {
      let lack = "cannot check cluster IPs without a route to \(address), and bash or curl"
      await health.healthCheck.events(.note("warning: \(node.spec.name): \(lack)"))
    }
    return nil
  }

  /// Returns a result for each of `ports`.
  private func connect(from member: Fleet.Member, to address: IPAddress, _ ports: [Int])
    async throws -> [Connection]
  {
    guard !ports.isEmpty else { return [] }
    let targets = ports.map { "\(address.host):\($0)" }
    let output: String = try await member.output(of: Connection.script(targets))
    return Connection.results(of: targets, in: output)
  }
}
