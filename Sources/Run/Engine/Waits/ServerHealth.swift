// SPDX-License-Identifier: Apache-2.0

import Components
import PKI
import Planner
import Spec
import Transport
import Values

/// Waits for API servers that have changed.
struct ServerHealth {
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
