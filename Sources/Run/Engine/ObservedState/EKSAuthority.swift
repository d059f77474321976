// SPDX-License-Identifier: Apache-2.0

import AWS
import Components
import PKI
import Platform
import Spec
import Values

/// The CAs of an EKS cluster, which EKS replaces by itself.
///
/// EKS adds a successor to the bundle in DescribeCluster, and later signs with it.
/// Source: EKS API Reference, CreateCertificateAuthority and ActivateCertificateAuthority.
enum EKSAuthority {
  /// Returns the bundle that EKS has now, in PEM.
  ///
  /// The time is limited, because callers can go on without it, and a private subnet may have no
  /// route to EKS's own API.
  static func published(for membership: EKSMembership, _ spec: EKSSpec) async throws -> String {
    let described: EKS.Cluster? = try await withDeadline(.seconds(10)) {
      try await spec.withAWS(region: membership.region) { aws in
        try await aws.eks(try await aws.region().value).cluster(membership.cluster)
      }
    }
    guard let described else { throw Failure(.deadline, "EKS did not answer within 10 s") }
    return try bundle(described.certificateAuthority, at: described.endpoint, for: membership)
  }

  /// Returns the bundle of a described cluster, unless that cluster only has the same name.
  static func bundle(_ data: String?, at endpoint: String?, for membership: EKSMembership) throws
    -> String
  {
    guard let pem = try data.map(CertificateAuthority.pem),
      endpoint == membership.endpoint
        || TrustBundle(pem).overlaps(TrustBundle(membership.authority))
    else {
      throw Failure(
        .preflight,
        "the cluster \(membership.cluster) of these AWS credentials has another endpoint and CA"
      )
    }
    return text(of: pem, keeping: membership.authority)
  }

  /// Returns `known` if it has the same CAs, and otherwise the same text for each of their orders.
  ///
  /// EKS lists the signing CA first, and a new order is no reason to restart kubelets.
  static func text(of bundle: String, keeping known: String?) -> String {
    let found = TrustBundle(bundle)
    if let known, TrustBundle(known) == found { return known }
    return found.certificates.count > 1 ? found.certificates.sorted().joined() : bundle
  }

  /// Returns the membership of a host that applies its user data, with the cluster's current CAs.
  ///
  /// User data have the CAs of the day on which they were rendered. If EKS does not answer, the
  /// host keeps what an earlier boot has learned, unless the user data are newer.
  static func atBoot(
    _ given: EKSMembership,
    recorded: EKSMembership?,
    _ spec: EKSSpec,
    events: EventSink
  ) async -> EKSMembership {
    var membership: EKSMembership = given
    if let recorded, recorded.fits(spec),
      !TrustBundle(given.authority).succeeds(TrustBundle(recorded.authority))
    {
      membership.authority = recorded.authority
    }
    do {
      membership.authority = try await published(for: membership, spec)
    } catch {
      await events(.note("warning: cannot tell whether EKS has a new CA: \(error)"))
    }
    return membership
  }
}
