// SPDX-License-Identifier: Apache-2.0

import Components
import PKI
import Spec
import Transport
import Values

/// Confirms by a TLS handshake that API servers use their new certificates.
extension Applier {
  /// How long an API server may take to read its files again; some releases do it once a minute.
  private static let rereading = Duration.seconds(75)

  /// Waits until the API servers of `hosts` serve the certificates of the state folder, and
  /// restarts those that do not, one at a time.
  func confirmCertificates(of hosts: [String]) async throws {
    guard !survey.cluster.isEKS else { return }
    let end = Time.now + min(gate.timeout, Self.rereading)
    for host in hosts where try await !serves(host, until: end) {
      await events(.note("the API server on \(host) restarts for its new certificate"))
      let unit = "\(APIServer.name).service"
      _ = try await fleet.all(of: [host]) { member in
        try await member.transport.run(
          script: "systemctl restart \(unit)",
          deadline: .seconds(150),
          onLine: { _ in }
        )
      }
      try await pass(.controlPlane, hosts: [host])
    }
  }

  private func serves(_ host: String, until end: Duration) async throws -> Bool {
    let port = survey.cluster.controlPlane.port
    while true {
      do {
        if try await gate.clients.serves(.apiServer(host: host), on: host, port: port) {
          return true
        }
      } catch let failure as Failure where failure.kind == .unreachable {
        // The gate has just passed, so this ends soon.
      }
      guard Time.now < end else { return false }
      await events(
        .waiting(
          what: "the API server on \(host) serves its new certificate",
          detail: "it still serves the former one"
        )
      )
      try await Time.sleep(for: .seconds(1))
    }
  }
}
