// SPDX-License-Identifier: Apache-2.0

import Components
import EKSDiagnosis
import Facts
import Values

/// Checks the connection from a host to its EKS cluster.
///
/// The check is prepended to another script, so it needs no SSH session of its own.
package struct ConnectionCheck: Sendable {
  private let host: String
  private let probe: JoinProbe
  private let membership: EKSMembership

  init(of host: String, _ membership: EKSMembership) {
    self.host = host
    self.membership = membership
    probe = JoinProbe(membership, nodeName: host, runtimeUnit: "")
  }

  /// The script, in a subshell because the other script has functions with the same names.
  var script: String { "(\n\(probe.links(authority: membership.authority)))\n" }

  private static let end = "\nend\n"

  /// Returns the problems, and the output of the other script.
  /// - Throws: `Failure` (`preflight`) if the output is incomplete.
  func read(_ output: String) throws -> (faults: [Failure], rest: String) {
    guard let end = output.ranges(of: Self.end).first else {
      // Throws an error for incomplete output.
      _ = try JoinEvidence.parse(output)
      return ([], output)
    }
    let evidence = try JoinEvidence.parse(String(output[..<end.upperBound]))
    let faults = JoinDiagnosis.links(
      evidence,
      JoinExpectations(host: host, probe: probe, region: membership.region)
    )
    return (faults, String(output[end.upperBound...]))
  }
}
