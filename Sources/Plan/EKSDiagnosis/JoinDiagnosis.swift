// SPDX-License-Identifier: Apache-2.0

package import Values

/// What the operator's machine knows about a host that should join.
package struct JoinExpectations: Sendable, Equatable {
  /// The host's name in the spec.
  package var host: String
  /// The probe that ran on the host.
  package var probe: JoinProbe
  /// The cluster's region, if the spec or AWS has it.
  package var region: String?
  /// The operator's clock when the probe ran, in seconds since 1970; nil to skip the comparison.
  package var clock: Int?

  package init(host: String, probe: JoinProbe, region: String? = nil, clock: Int? = nil) {
    self.host = host
    self.probe = probe
    self.region = region
    self.clock = clock
  }
}

/// Explains why a host does not join its EKS cluster, from the results of a probe.
package enum JoinDiagnosis {
  /// Returns the failed links between the host and a Ready node, in dependency order.
  ///
  /// The list is empty if the node is Ready, or if nothing is wrong.
  ///
  /// Errors that another error causes are omitted: for example, a host without DNS gets no error
  /// about the API.
  package static func findings(
    _ evidence: JoinEvidence,
    _ expected: JoinExpectations
  ) -> [Failure] {
    if evidence.isReady { return [] }
    let input: DiagnosisInput = DiagnosisInput(evidence: evidence, expected: expected)
    let node: [Failure] =
      NodeDiagnosis(input: input).failures + ImageDiagnosis(input: input).failures
    guard evidence.hasCurl else { return [NetworkDiagnosis(input: input).noCurl] + node }
    let access: [Failure?] = [rejection(input), MappingDiagnosis(input: input).failure]
    return links(input) + access.compactMap { $0 } + node
  }

  /// Returns why the cluster does not accept the host's AWS credentials; none if it does.
  ///
  /// The kubelet may still work in that case, because it uses its token until the token expires.
  package static func rejections(
    _ evidence: JoinEvidence,
    _ expected: JoinExpectations
  ) -> [Failure] {
    let input: DiagnosisInput = DiagnosisInput(evidence: evidence, expected: expected)
    guard evidence.hasCurl, let rejection = rejection(input) else { return [] }
    return links(input) + [rejection]
  }

  /// Returns the broken links among those that `JoinProbe.links` checks.
  package static func links(
    _ evidence: JoinEvidence,
    _ expected: JoinExpectations
  ) -> [Failure] {
    guard evidence.hasCurl, evidence.connection != nil else { return [] }
    return links(DiagnosisInput(evidence: evidence, expected: expected))
  }

  /// Checks the links that need no credentials: network, clock, region and credential service.
  private static func links(_ input: DiagnosisInput) -> [Failure] {
    let network: NetworkDiagnosis = NetworkDiagnosis(input: input)
    var found: [Failure?] = [network.failure, ClockDiagnosis(input: input).failure]
    // A wrong clock explains a certificate that has expired or is not valid yet.
    if [.expired, .notYetValid].contains(network.tlsFault) { found.reverse() }
    found.append(RegionDiagnosis(input: input).failure)
    found.append(CredentialDiagnosis(input: input).serviceFailure)
    return found.compactMap { $0 }
  }

  /// Returns why the host has no token that the cluster accepts.
  private static func rejection(_ input: DiagnosisInput) -> Failure? {
    // Without a valid token, the responses of STS and the API server have no new information.
    CredentialDiagnosis(input: input).failure ?? TokenDiagnosis(input: input).failure
  }
}
