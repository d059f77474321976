// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import Findings
import PKI
import Planner
import Spec
import Values

/// A certificate of the cluster, as `kubewright certs list` shows it.
package struct CertificateStatus: Codable, Sendable {
  /// `apiserver@node-1`; the host follows the `@`.
  package var name: String
  package var signedBy: String
  package var daysLeft: Int
  /// The number of days until `up` renews it, negative if the renewal is overdue; nil for CAs.
  package var daysToRenewal: Int?
  /// Whether commands already use a renewed admin certificate, so only old kubeconfigs need this
  /// one.
  package var isSuperseded: Bool = false

  private enum CodingKeys: String, CodingKey {
    case name, signedBy, daysLeft, daysToRenewal
  }

  /// Returns the days until a leaf certificate is due, which is when a third of its lifetime is
  /// left.
  ///
  /// The days are rounded up, so that a certificate that is valid for only hours is not due from
  /// the start.
  static func daysToRenewal(from start: Date, to end: Date, at now: Date) -> Int {
    let seconds = end.timeIntervalSince(now) - end.timeIntervalSince(start) / 3
    return Int((seconds / 86_400).rounded(.up))
  }

  /// Whether `up` renews the certificate next time, or a CA should be replaced.
  package var isDue: Bool {
    daysToRenewal.map { $0 <= 0 } ?? (daysLeft < AuthorityName.leastDays)
  }

  /// Whether more than half of the time between its due date and its expiry has passed.
  package var isLate: Bool {
    guard isDue, !isSuperseded else { return false }
    return daysToRenewal.map { -$0 > daysLeft } ?? (daysLeft < AuthorityName.leastDays / 2)
  }
}

extension [CertificateStatus] {
  /// Returns the certificates that are due; `renewal` is the remedy for all but the CAs.
  func expiries(renewal: String) -> [Expiry] {
    let due = filter(\.isDue).sorted { $0.daysLeft < $1.daysLeft }
    var groups: [([CertificateStatus], String)] =
      due.filter { $0.daysToRenewal == nil }.map {
        ([$0], "run `kubewright certs rotate-ca \($0.signedBy)`")
      }
    groups.append((due.filter { $0.daysToRenewal != nil && !$0.isSuperseded }, renewal))
    groups.append(
      (due.filter(\.isSuperseded), "\(renewal); for kubectl, run `kubewright kubeconfig --merge`")
    )
    return groups.compactMap { all, remedy in
      all.first.map {
        var expiry = Expiry(
          name: $0.name,
          daysLeft: $0.daysLeft,
          isLate: all.contains(where: \.isLate),
          others: all.count - 1,
          remedy: remedy
        )
        let own = [LeafName.admin, .etcdHealthcheckClient].map(\.description)
        expiry.locksOut = all.contains {
          $0.daysLeft < 0 && !$0.isSuperseded && ($0.daysToRenewal == nil || own.contains($0.name))
        }
        return expiry
      }
    }
  }
}

/// Lists the certificates in the state directory, and renews them early.
package struct CertificatesOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Returns the rotation that reissues the named certificates, or all if `names` is empty.
  /// - Throws: `Failure` (`invalidInput`) for an unknown name, and for a CA without a key.
  package func renewal(of names: [String]) async throws -> Rotation {
    let leaves = PKIProfile.leaves(for: session.cluster).map(\.name)
    // These services use the certificate of their node.
    let services: [String] = [KubeProxy.name] + WorkerRBAC.daemons
    let nodes: [String] = session.cluster.hosts(with: .worker).map {
      LeafName.kubeletClient(host: $0.name).description
    }
    let names: [String] = names.flatMap { (name: String) -> [String] in
      services.contains(name) && !nodes.isEmpty ? nodes : [name]
    }
    if let unknown = names.first(where: { name in !leaves.contains { "\($0)" == name } }) {
      throw Failure(
        .invalidInput,
        "there is no leaf certificate '\(unknown)'",
        remedy: "see `kubewright certs list`; `kubewright certs rotate-ca` replaces a CA"
      )
    }
    let chosen = leaves.filter { names.isEmpty || names.contains("\($0)") }
    try await requireSigner(of: chosen)
    return .certificates(chosen)
  }

  /// Checks that Kubewright has the CA keys, because a renewal deletes the old certificates first.
  private func requireSigner(of leaves: [LeafName]) async throws {
    let cluster = session.cluster
    let authorities = try await session.stateReader.store.draft(cluster: cluster).bundle.authorities
    let signers = Set(
      PKIProfile.leaves(for: cluster).filter { leaves.contains($0.name) }.map(\.authority)
    )
    guard let external = signers.first(where: { authorities[$0]?.key == nil }) else { return }
    throw Failure(
      .invalidInput,
      "Kubewright has no key of the \(external.rawValue) CA, so it cannot renew its certificates",
      remedy: "sign the requests in \(session.state.pki)/csr again, replace the certificates in "
        + "\(session.state.pki)/certs, and run `kubewright up`"
    )
  }

  /// Returns a reminder of the next expiry, for users who do not run `up` regularly.
  package func reminder() async throws -> String? {
    let admin: String = LeafName.admin.description
    guard session.cluster.manages(.keys),
      let first = try await run().filter({ $0.daysToRenewal != nil && $0.name != admin })
        .min(by: { $0.daysLeft < $1.daysLeft }),
      let renewal = first.daysToRenewal
    else { return nil }
    func date(_ days: Int) -> Substring {
      Date(timeIntervalSinceNow: Double(days) * 86_400).ISO8601Format().prefix(10)
    }
    return "the hosts' certificates expire on \(date(first.daysLeft)); `kubewright up` renews "
      + "them from \(date(min(renewal, first.daysLeft))) on"
  }

  /// - Throws: `Failure` (`state`) if there are none, or one cannot be read.
  package func run() async throws -> [CertificateStatus] {
    let cluster = session.cluster
    let store = PKIStore(directory: session.state.pki)
    let bundle: PKIBundle = try await store.load(cluster: cluster).bundle
    let login: Credential? = await store.renewedAdmin(of: bundle, in: cluster)
    let report = try CertificateReport(
      bundle,
      requests: PKIProfile.leaves(for: cluster),
      now: Date()
    )
    return report.rows.map { row in
      CertificateStatus(
        name: row.name,
        signedBy: row.authority.rawValue,
        daysLeft: row.daysLeft,
        daysToRenewal: row.facts.isAuthority
          ? nil
          : CertificateStatus.daysToRenewal(
            from: row.facts.notBefore,
            to: row.facts.notAfter,
            at: Date()
          ),
        isSuperseded: login != nil && row.name == LeafName.admin.description
      )
    }
  }
}
