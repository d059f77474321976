// SPDX-License-Identifier: Apache-2.0

import Values

/// A precondition for a remedy to help.
enum RemedyPrecondition: Sendable {
  /// The plan of `up` changes the broken part.
  case upRepairs
  /// Like `upRepairs`, for work that a failed `up` may not have reached.
  case upInstalls
  case kubeletPortIsClosed
  case machineIsDown
  case machineRuns
}

extension Evidence {
  private enum Verdict {
    case plausible
    /// `why` becomes a line of evidence.
    case refuted(why: String?)
  }

  /// Whether the plan could explain a broken finding, or check its advice to run `up`.
  package var needsPlan: Bool {
    causes.contains {
      $0.severity == .broken
        && ($0.premises.values.contains { $0 == .upRepairs || $0 == .upInstalls }
          || !path(of: $0).isEmpty)
    }
  }

  /// Removes the remedies whose precondition the evidence contradicts.
  func checkingRemedies(of found: Finding) -> Finding {
    var finding: Finding = found
    for remedy in found.remedies {
      guard let premise = found.premises[remedy],
        case .refuted(let why) = verdict(on: premise, of: found)
      else { continue }
      finding.remedies.removeAll { $0 == remedy }
      if let why, !finding.evidence.contains(why) { finding.evidence.append(why) }
    }
    return finding
  }

  private func verdict(on premise: RemedyPrecondition, of finding: Finding) -> Verdict {
    let host: HostEvidence? = hosts.first { $0.name == finding.host }
    switch premise {
    case .upRepairs, .upInstalls:
      guard finding.severity == .broken, !finding.hasDifferences else { return .plausible }
      if premise == .upRepairs, unrepaired.contains(finding.host) {
        return .refuted(why: "the last `up` has not repaired it")
      }
      return planned?.reach(finding.subject) == false
        ? .refuted(why: "the plan of `up` has no change that repairs it") : .plausible
    case .kubeletPortIsClosed:
      // The API server relays the kubelet's HTTP status, and reports a closed port with 5xx.
      return host?.node?.proxyError?.kind.isAccessDenied == true
        ? .refuted(why: "the kubelet answers, so its port is open") : .plausible
    case .machineIsDown:
      return host?.renewsLease == true
        ? .refuted(why: "its kubelet has just renewed its lease, so the machine runs") : .plausible
    case .machineRuns: return host?.renewsLease == true ? .plausible : .refuted(why: nil)
    }
  }
}
