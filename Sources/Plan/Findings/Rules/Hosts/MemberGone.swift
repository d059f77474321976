// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A member of an open group does not answer, which is normal and hides its other findings.
enum MemberGone: Rule {
  static let name: String = "member-gone"

  static func findings(in evidence: Evidence) -> [Finding] {
    evidence.hosts.filter(\.isGone).map { host in
      var finding: Finding = Finding(
        .advice,
        .machine(host.name, what: "login"),
        "does not answer, and \(removal(of: host, in: evidence))",
        evidence: [host.fault?.what, host.fault?.why].compactMap(\.self),
        remedies: [
          "if the machine is off, \(Remedies.deletion(ofNode: host.name, in: evidence)) ends the wait",
          "if it should run, start it or repair its network",
        ]
      )
      // Services send traffic to its pods until its node is not Ready.
      finding.isPassing = host.node?.isReady == true
      return finding
    }
  }

  private static func removal(of host: HostEvidence, in evidence: Evidence) -> String {
    guard evidence.maintenance?.held[host.name] == nil else {
      return "its removal waits for evidence that the machine is off"
    }
    let group: String = host.spec.membership?.group ?? ""
    let limit: Int = evidence.cluster.openGroup(group)?.removeAfter ?? 0
    let silence: Int? = host.node.map { $0.isReady ? 0 : Int(Timestamp.now().seconds) - $0.since }
    let minutes: Int = silence.map { limit - $0 / 60 } ?? 0
    let time: String = minutes > 0 ? "in \(minutes) min" : "at their next run"
    return "the service or `kubewright up` removes it from \(group) \(time)"
  }
}

extension HostEvidence {
  /// Whether the host is a member that shows no sign of life.
  package var isGone: Bool { fault.map(spec.kind.isGone) == true && !renewsLease }
}
