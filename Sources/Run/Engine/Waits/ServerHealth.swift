// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Components
import Facts
import PKI
import Planner
import Spec
import Transport
import Values

/// Waits for API servers that have changed.
struct ServerHealth: Sendable {
  let health: StageHealth

  private var healthCheck: HealthCheck { health.healthCheck }

  /// Waits until the servers present the state directory's certificates in a TLS handshake, and
  /// restarts the servers that do not, one at a time.
  func confirmCertificates(of hosts: [String]) async throws {
    // Some releases reload their certificate files once a minute.
    let limit = min(healthCheck.timeout, .seconds(75))
    let poll = Poll(
      until: "the API servers serve their new certificates",
      timeout: limit,
      healthCheck.events
    )
    for host in hosts {
      while try await !serves(host) {
        if try await poll.again("\(host) still serves the previous certificate") { continue }
        await healthCheck.events(
          .note("the API server on \(host) restarts for its new certificate")
        )
        _ = try await health.fleet.all(of: [host]) {
          try await $0.output(
            of: "systemctl restart \(APIServer.name).service",
            within: .seconds(150)
          )
        }
        try await health.pass(.controlPlane, hosts: [host])
        break
      }
    }
  }

  /// Waits until a controller manager renews the leader's lease.
  ///
  /// If the next restart came sooner, no controller would run during a whole rotation.
  ///
  /// The run continues after the time limit, because the spec can lengthen or disable the lease.
  func awaitControllers() async throws {
    func renewal() async throws -> String? {
      try await unlessDown {
        try await healthCheck.clients.withAnyAPI {
          try await LeaderLease(of: KubernetesComponent.controllerManager.rawValue, $0)?.renewed
        }
      } ?? nil
    }
    guard let first = try await renewal() else { return }
    _ = try await ClientReconnectDetector.leaders.concurrentMap(limit: 2) { name in
      try await unlessDown { try await releaseIfAbandoned(leaseOf: name) }
    }
    let poll = Poll(
      until: Step.Condition.controllersRun.rawValue,
      timeout: min(healthCheck.timeout, .seconds(30)),
      healthCheck.events
    )
    while try await poll.again("no controller manager has taken over", after: .milliseconds(250)) {
      if let next = try await renewal(), next != first { return }
    }
  }

  /// Releases a lease whose holder has been restarted, which the others would wait 15 s for.
  private func releaseIfAbandoned(leaseOf name: String) async throws {
    let observed: ObservedState = health.observedState
    guard Catalog.standard.has(.leadersUseLeases, at: observed.cluster.kubernetes.version.minor)
    else { return }
    try await healthCheck.clients.withAnyAPI { api in
      guard let lease = try await LeaderLease(of: name, api) else { return }
      // Several hosts may have the same name, such as `localhost`.
      let hosts: [String] = observed.apiServers.filter {
        observed.facts[$0]?.hostname == lease.hostname
      }
      let starts: [String: ServiceStart] = try await health.fleet.starts(of: name, on: hosts)
      let outliving: Int = starts.values.count {
        $0.outlives(leaseAcquired: lease.acquired, renewed: lease.renewed)
      }
      if outliving > 0, outliving == hosts.count { try await lease.release(api) }
    }
  }

  /// Gives the Service `kubernetes` the port of the API servers, if it still has a previous port.
  ///
  /// An API server writes its port only when it stops, or when the endpoints are missing. So the
  /// last server that leaves a port writes that port back.
  ///
  /// Source: kubernetes/kubernetes pkg/controlplane/reconcilers/lease.go; measured with 1.34.3.
  func correctServicePort() async throws {
    let clients = healthCheck.clients
    let path: String = KubernetesAPI.serverEndpoints
    // The waits report an API that does not answer.
    guard clients.eks == nil,
      let endpoints = try? await clients.withAnyAPI({ try await $0.get(path) }),
      let port = endpoints["subsets"]?[0]?["ports"]?[0]?["port"],
      port != .integer(health.observedState.cluster.controlPlane.port)
    else { return }
    await healthCheck.events(.note("the Service kubernetes gets the new port of the API servers"))
    try await clients.withAnyAPI { try await $0.delete(path) }
    let poll = Poll(
      until: "the Service kubernetes has endpoints",
      timeout: healthCheck.timeout,
      healthCheck.events
    )
    while try await clients.withAnyAPI({ try await $0.serverAddresses() }).isEmpty {
      let reason: String = "no API server has written them"
      guard try await poll.again(reason) else { throw poll.failure(reason) }
    }
  }

  private func serves(_ host: String) async throws -> Bool {
    do {
      let port = health.observedState.cluster.controlPlane.port
      return try await healthCheck.clients.serves(.apiServer(host: host), on: host, port: port)
    } catch let failure as Failure where failure.kind == .unreachable {
      // The server has just passed its readiness check, so treat this as transient and poll again.
      return false
    }
  }
}
