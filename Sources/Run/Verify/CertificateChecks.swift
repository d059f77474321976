// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import PKI
import Spec
import Values

/// Checks the CA, names and expiry of each certificate, and that servers use it.
struct CertificateChecks: Sendable {
  let cluster: ClusterSpec
  let clients: ClusterClients
  /// The credentials in the state directory.
  let pki: PKIBundle
  let retries: RetryWindow

  /// Whether a certificate is close enough to expiry to fail the check.
  ///
  /// The threshold is a week, or a sixth of its lifetime (half of the renewal window) if that is
  /// shorter.
  static func isEnding(from start: Date, to end: Date, at now: Date) -> Bool {
    end.timeIntervalSince(now) < min(7 * 86_400, end.timeIntervalSince(start) / 6)
  }

  func run() async throws -> [Check] {
    try await stored() + served()
  }

  /// Checks the certificates in the state directory.
  private func stored() async throws -> [Check] {
    let requests = PKIProfile.leaves(for: cluster)
    let report: CertificateReport
    do {
      report = try CertificateReport(pki, requests: requests, now: Date())
    } catch let failure as Failure {
      return [
        Check(
          area: "certificate",
          subject: "state folder",
          passed: false,
          detail: failure.why ?? failure.what
        )
      ]
    }
    let wanted = Dictionary(
      requests.map { ($0.name.description, $0) },
      uniquingKeysWith: { first, _ in first }
    )
    var checks: [Check] = []
    for row in report.rows {
      checks.append(
        try await Check.run("certificate", row.name) {
          guard row.isSignedByItsAuthority != false else {
            throw CheckFailure("is not signed by its CA")
          }
          let missing = (wanted[row.name]?.names ?? []).map(\.description)
            .filter { !row.facts.names.contains($0) }
          guard missing.isEmpty else {
            throw CheckFailure("lacks the names \(missing.joined(separator: ", "))")
          }
          guard row.facts.notBefore <= Date() else { throw CheckFailure("is not valid yet") }
          if Self.isEnding(from: row.facts.notBefore, to: row.facts.notAfter, at: Date()) {
            throw CheckFailure("\(row.daysLeft) days left")
          }
          return "\(row.daysLeft) days left, \(row.facts.names.count) names"
        }
      )
    }
    return checks
  }

  /// Checks the certificates that servers use.
  private func served() async throws -> [Check] {
    let servers = cluster.hosts.flatMap { host in
      cluster.services(on: host).flatMap { service in
        zip(Self.leaves(of: service, on: host.name), service.ports).map { ($0, host.name, $1) }
      }
    }
    var checks: [Check] = []
    for (leaf, host, port) in servers {
      checks.append(
        try await Check.run("certificate", "served by \(host):\(port)", retries: retries) {
          guard try await clients.serves(leaf, on: host, port: port) else {
            throw CheckFailure("is not the \(leaf) certificate of the state directory")
          }
          return "\(leaf)"
        }
      )
    }
    return checks
  }

  /// The certificates that a service presents, in the order of its ports.
  private static func leaves(of service: HostService, on host: String) -> [LeafName] {
    switch service.binary {
    case "etcd": [.etcdServer(host: host), .etcdPeer(host: host)]
    case "kube-apiserver": [.apiServer(host: host)]
    case "kubelet": [.kubeletServer(host: host)]
    default: []
    }
  }
}
