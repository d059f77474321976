// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Planner
import Spec
import TLS
import Transport
import Values

/// Checks whether nodes reach the API servers through the endpoint of the spec.
///
/// It connects from a node, because a load balancer may reject this machine.
struct EndpointCheck: Sendable {
  let cluster: ClusterSpec
  let fleet: Fleet

  private var apiPort: Int { cluster.controlPlane.port }

  /// Checks the endpoint, and returns a problem as a warning if nodes already use that endpoint.
  ///
  /// Such a problem must not block `up`, which may fix it. `clients` is nil before the cluster
  /// runs; then the endpoint's name only has to resolve.
  /// - Throws: `Failure` (`preflight`) if nodes would lose the API with this spec.
  func warning(_ clients: ClusterClients?, facts: [String: HostFacts]) async throws -> Failure? {
    guard let endpoint = cluster.controlPlane.endpoint, !isHost(endpoint),
      let member = client(facts)
    else { return nil }
    let target = resolved(endpoint, on: member.spec)
    var status = EndpointStatus.ours
    if let clients {
      status = try await self.status(of: target, from: member, clients)
      guard status != .ours else {
        try requirePort(of: endpoint, facts)
        return nil
      }
    }
    let answer = try await member.output(of: Self.script(target)).split(separator: "\n")
    if target.address == nil, answer.contains("unresolved") { status = .unresolved }
    guard let failure = status.failure(of: endpoint, apiPort: apiPort, seenBy: member.spec.name)
    else { return nil }
    let isInUse = answer.contains("server \(endpoint.url)")
    // curl on the host reaches the endpoint, so sshd probably just forbids the port forward.
    if isInUse, status == .silent, answer.contains("answers") { return nil }
    guard isInUse || member.spec.roles.contains(.controlPlane) else { throw failure }
    return failure
  }

  /// Waits until the endpoint works; a load balancer needs some health checks to find its servers.
  /// - Throws: `Failure` (`deadline`) with the endpoint's problem.
  func wait(_ healthCheck: HealthCheck, facts: [String: HostFacts]) async throws {
    let limit = min(healthCheck.timeout, .seconds(60))
    let poll = Poll(
      until: Step.Condition.endpointWorks.rawValue,
      timeout: limit,
      healthCheck.events
    )
    while var failure = try await warning(healthCheck.clients, facts: facts) {
      failure.kind = .deadline
      guard try await poll.again(failure.what, after: .seconds(2)) else { throw failure }
    }
  }

  /// Checks that the API servers keep the port that the load balancer forwards to.
  private func requirePort(of endpoint: Endpoint, _ facts: [String: HostFacts]) throws {
    let servers: [HostFacts] = cluster.hosts(with: .controlPlane).compactMap { facts[$0.name] }
    let ports: [Int] = servers.flatMap(\.apiServerPorts)
    guard let port = ports.first, !ports.contains(apiPort) else { return }
    throw Failure(
      .preflight,
      "the API servers would stop listening on port \(port), where \(endpoint) expects them",
      why: "the spec sets their port to \(apiPort)",
      remedy: "set controlPlane.apiPort to \(port)"
    )
  }

  /// Whether the endpoint is the API's port on a host of the spec, which other checks cover.
  private func isHost(_ endpoint: Endpoint) -> Bool {
    endpoint.port == apiPort
      && cluster.hosts.contains { [$0.name, $0.nodeIP.description].contains(endpoint.host) }
  }

  /// Returns the endpoint with the address that `up` writes into the host's /etc/hosts, if any.
  private func resolved(_ endpoint: Endpoint, on host: HostSpec) -> Endpoint {
    let address =
      cluster.hosts.first { $0.name == endpoint.host }?.nodeIP
      ?? host.system.hostAliases.first { $0.hostnames.contains(endpoint.host) }?.ip
    return Endpoint(host: address?.description ?? endpoint.host, port: endpoint.port)
  }

  /// The host to connect from, preferably a node of the cluster without an API server.
  private func client(_ facts: [String: HostFacts]) -> Fleet.Member? {
    // The check needs a port forward, which exists only over SSH.
    let others = cluster.hosts.filter { $0.ssh != nil }
    let users = others.filter { !$0.roles.contains(.controlPlane) }
    let node = users.first { facts[$0.name]?.manifestCluster == cluster.name }
    return (node ?? users.first ?? others.first).flatMap { fleet[$0.name] }
  }

  private func status(
    of endpoint: Endpoint,
    from member: Fleet.Member,
    _ clients: ClusterClients
  ) async throws -> EndpointStatus {
    let port = try await member.transport.forward(to: endpoint.host, port: endpoint.port)
    do {
      _ = try await clients.withAPI(at: "127.0.0.1:\(port)") { try await $0.readiness() }
      return .ours
    } catch is Failure {
      // Through a port forward, refused and dropped connections look the same.
      let shown = await PeerCertificate.of(host: "127.0.0.1", port: port)
      return shown.map { .foreign($0.description) } ?? .silent
    }
  }

  /// Prints `unresolved` if the endpoint's name is unknown, `answers` if curl gets an answer
  /// there, and the server that the kubelet uses.
  private static func script(_ endpoint: Endpoint) -> String {
    """
    getent ahosts \(Shell.quote(endpoint.host)) >/dev/null 2>&1
    [ $? -ne 2 ] || echo unresolved
    ! curl -gks --noproxy '*' -m 3 \(Shell.quote(endpoint.url)) >/dev/null 2>&1 || echo answers
    sed -n 's/^ *server: "\\(.*\\)"$/server \\1/p' /etc/kubernetes/kubelet.conf 2>/dev/null
    exit 0

    """
  }
}
