// SPDX-License-Identifier: Apache-2.0

package import Values

/// The operator's data about a host that should join.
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
package struct JoinDiagnosis {
  let evidence: JoinEvidence
  let expected: JoinExpectations

  /// Returns the broken links in the order of the chain.
  ///
  /// The list is empty if the node is Ready, or if nothing is wrong.
  ///
  /// Errors that follow from another one are left out: a host without DNS has no error about the
  /// API.
  package static func findings(
    _ evidence: JoinEvidence,
    _ expected: JoinExpectations
  ) -> [Failure] {
    JoinDiagnosis(evidence: evidence, expected: expected).findings
  }

  var probe: JoinProbe { expected.probe }

  /// Whether the host is a machine outside AWS.
  var isHybrid: Bool { probe.credentialService != nil }

  /// How the cluster maps the host's role.
  var part: AccessMapping.Part { isHybrid ? .hybridNode : .node }

  /// The tolerated clock difference in seconds.
  ///
  /// AWS refuses signatures that are five minutes off. The margin allows for slow requests.
  static let clockTolerance = 240

  var findings: [Failure] {
    if evidence.isReady { return [] }
    guard evidence.hasCurl else { return [noCurl] + services }
    var found = links
    // Without a valid token, the other responses have no new information.
    if let broken { found.append(broken) }
    if let name { found.append(name) }
    return found + services
  }

  /// Why the host has no token that the cluster accepts.
  private var broken: Failure? { credential ?? identity }

  /// Returns why the cluster does not accept the host's AWS credentials; none if it does.
  ///
  /// A kubelet may still work then: it uses a token until that expires.
  package static func rejections(
    _ evidence: JoinEvidence,
    _ expected: JoinExpectations
  ) -> [Failure] {
    let diagnosis = JoinDiagnosis(evidence: evidence, expected: expected)
    guard evidence.hasCurl, let broken = diagnosis.broken else { return [] }
    return diagnosis.links + [broken]
  }

  /// The links that need no credentials: network, clock, region and credential service.
  var links: [Failure] {
    let network = network
    var found = network.map { [$0] } ?? []
    if let clock {
      // A wrong clock explains a certificate that has expired or is not valid yet.
      found.insert(clock, at: isAboutTime(network) ? 0 : found.count)
    }
    if let region { found.append(region) }
    if let credentialService { found.append(credentialService) }
    return found
  }

  private func isAboutTime(_ network: Failure?) -> Bool {
    network != nil && [.expired, .notYetValid].contains(tlsFault)
  }

  private var noCurl: Failure {
    finding(
      "curl is not on the host, so its connection to the cluster cannot be checked",
      remedy: "install curl, or see the kubelet's log"
    )
  }

  func finding(
    as kind: Failure.Kind = .preflight,
    _ what: String,
    why: String? = nil,
    remedy: String
  ) -> Failure {
    Failure(kind, host: expected.host, what, why: why?.isEmpty == true ? nil : why, remedy: remedy)
  }

  // MARK: Clock

  /// The host's clock minus a reference clock, and the owner of that clock.
  private var skew: (seconds: Int, witness: String)? {
    // The cluster's clock decides. The operator's clock helps if the cluster is not reachable.
    if let skew = evidence.serverSkew { return (skew, "the cluster's") }
    guard let theirs = evidence.clock, let ours = expected.clock else { return nil }
    return (theirs &- ours, "this machine's")
  }

  var isClockOff: Bool { skew.map { $0.seconds.magnitude >= Self.clockTolerance } ?? false }

  private var clock: Failure? {
    guard isClockOff, let skew else { return nil }
    let side = skew.seconds > 0 ? "ahead of" : "behind"
    return finding(
      "its clock is \(skew.seconds.magnitude) s \(side) \(skew.witness)",
      why: "AWS and the cluster refuse signatures that are more than 5 minutes off",
      remedy: "set the clock, and keep a time service running (chrony, ntpd, systemd-timesyncd);"
        + " in a VPC 169.254.169.123 serves the time"
    )
  }

  // MARK: Region

  /// The region in `HASH.gr7.us-west-2.eks.amazonaws.com`; nil for other names.
  private var endpointRegion: String? {
    let labels = probe.endpointHost.split(separator: ".")
    guard let eks = labels.lastIndex(of: "eks"), eks > 1 else { return nil }
    let region = String(labels[eks - 1])
    let suffix = labels[(eks + 1)...].joined(separator: ".")
    return AWSPartition.of(region: region).suffix == suffix ? region : nil
  }

  private var region: Failure? {
    guard let endpointRegion, let wanted = expected.region, endpointRegion != wanted else {
      return nil
    }
    return finding(
      "the endpoint is in another region: \(endpointRegion), and the cluster is in \(wanted)",
      why: probe.endpoint,
      remedy: "use the region and the endpoint of the same cluster:"
        + " aws eks describe-cluster --name \(Shell.quote(probe.cluster)) --region \(wanted)"
    )
  }
}
