// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
package import PKI
import Planner
import Spec
package import Values

/// Creates kubeconfigs from the state directory, without contacting a host.
package struct KubeconfigOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Returns the operator's kubeconfig.
  /// - Throws: `Failure` (`state`) if `up` has never run with this state directory, or if the
  ///   certificate has expired and the CA cannot sign another.
  package func run() async throws -> Sensitive {
    if session.cluster.manages(.keys) { _ = try await validKeys() }
    return try await session.stateReader.recordedControlPlane().kubeconfig()
  }

  /// Returns a kubeconfig with a new key and certificate, which Kubewright does not keep.
  package func run(for user: LeafSubject, hours: Int) async throws -> (
    kubeconfig: Sensitive, certificate: CertificateFacts?
  ) {
    let keys: PKIBundle = try await validKeys()
    let credential = try await RecordedKeys(session: session).signer().credential(
      of: user,
      hours: hours
    )
    let kubeconfig = Kubeconfig.render(
      cluster: session.cluster.name,
      server: session.cluster.clientAddress.url,
      authority: keys.authority(.cluster),
      user: user.commonName,
      credential: credential
    )
    return (kubeconfig, credential.facts)
  }

  /// Returns the credentials, and throws if the CA or the admin certificate has expired.
  ///
  /// Expired host certificates only cause a warning.
  private func validKeys() async throws -> PKIBundle {
    let keys: PKIBundle = try await RecordedKeys(session: session).bundle()
    if keys.authorities[.cluster]?.hasExpired == true {
      throw Failure(
        .state,
        "no kubeconfig can work: the cluster CA in \(session.state.pki) has expired",
        remedy: "run `kubewright certs rotate-ca cluster`"
      )
    }
    if keys.leaves[.admin]?.hasExpired == true {
      throw Failure(
        .state,
        "the admin certificate in \(session.state.pki) has expired",
        why: "Kubewright cannot sign a new one with the CAs that it has",
        remedy: "run `kubewright up`, which says what the CAs need"
      )
    }
    guard keys.leaves.values.contains(where: \.hasExpired) else { return keys }
    await session.events(
      .note("warning: certificates of the hosts have expired; run `kubewright certs renew --due`")
    )
    return keys
  }

  /// Returns a kubeconfig without credentials, with which kubectl logs in at the OIDC provider.
  ///
  /// Without an `issuer`, it uses the first provider in the spec.
  package func runForOIDC(issuer: String?, scopes: [String]) async throws -> Sensitive {
    let cluster = session.cluster
    let providers = cluster.controlPlane.oidc
    guard let oidc = providers.first(where: { issuer == nil || $0.issuerURL == issuer }) else {
      throw Failure(
        .invalidInput,
        "the spec names no OIDC provider" + (issuer.map { " \(Excerpt.quoted($0))" } ?? ""),
        remedy: providers.isEmpty
          ? "set spec.controlPlane.oidc, and run `kubewright up`"
          : "give --issuer one of \(providers.map(\.issuerURL).joined(separator: ", "))"
      )
    }
    let files = try UserFiles(reading: cluster.namedFiles.filter { $0.path == oidc.caFile })
    return Kubeconfig.render(
      cluster: cluster.name,
      server: cluster.clientAddress.url,
      authority: try await RecordedKeys(session: session).bundle().authority(.cluster),
      provider: oidc,
      providerAuthority: try files.authority(of: oidc),
      scopes: scopes
    )
  }
}
