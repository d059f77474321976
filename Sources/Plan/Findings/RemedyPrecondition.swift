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

/// The changes that `up` would make.
package struct PlannedChanges: Sendable {
  let hosts: Set<String>
  /// The hosts that the plan leaves out.
  let skipped: Set<String>
  let hasObjects: Bool

  package init(hosts: [String], skipped: [String], hasObjects: Bool) {
    self.hosts = Set(hosts)
    self.skipped = Set(skipped)
    self.hasObjects = hasObjects
  }

  func reach(_ part: Subsystem) -> Bool {
    guard let host = part.host else { return hasObjects || !hosts.isEmpty }
    switch part {
    // Nodes also depend on objects such as role bindings and Services.
    case .node, .pods, .link: return hosts.contains(host) || hasObjects && !skipped.contains(host)
    default: return hosts.contains(host)
    }
  }
}

extension Evidence {
  private enum Verdict {
    case plausible
    /// `why` becomes a line of evidence.
    case refuted(why: String?)
  }

  /// Whether a broken finding recommends `up`, so that the plan is needed to check that advice.
  package var recommendsUp: Bool {
    findings.contains {
      $0.severity == .broken
        && $0.premises.values.contains { $0 == .upRepairs || $0 == .upInstalls }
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
      guard finding.severity == .broken else { return .plausible }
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
