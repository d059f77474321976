// SPDX-License-Identifier: Apache-2.0

import Spec

/// Adds to the findings of all rules what has changed beside them, and remedies that end somewhere.
extension Evidence {
  /// The hosts whose changes may explain what is broken.
  package var suspects: [String] {
    Array(Set(findings.filter { $0.severity == .broken }.flatMap(suspects))).sorted()
  }

  /// Whether nothing is broken, and no service is starting.
  package var isCalm: Bool { !faults.contains { $0.severity == .broken || $0.isPassing } }

  private func suspects(of finding: Finding) -> [String] {
    if let host = finding.host ?? finding.cause?.host { return [host] }
    switch finding.subject {
    case .etcd: return hosts(with: .etcd).map(\.name)
    case .api, .leader, .scheduling: return hosts(with: .controlPlane).map(\.name)
    default: return []
    }
  }

  /// Only the first broken finding about a host gets its differences and its last resort.
  func completing(_ findings: [Finding]) -> [Finding] {
    let byName: [String: HostEvidence] = Dictionary(hosts.map { ($0.name, $0) }) { $1 }
    var (described, rebuilt): (Set<String>, Set<String>) = ([], [])
    return findings.compactMap { found -> Finding? in
      var finding: Finding = withoutCircle(found)
      guard finding.severity == .broken else {
        return finding.rule == HostDrift.name && described.contains(finding.host ?? "")
          ? nil : finding
      }
      for name in suspects(of: finding) where described.insert(name).inserted {
        let lines: [String] = (byName[name]?.differences ?? []).filter {
          !finding.evidence.contains($0)
        }
        finding.evidence += lines.map { Finding.line(name == finding.host ? $0 : "\(name): \($0)") }
      }
      guard let repair = finding.repair else { return finding }
      if let name = finding.host, byName[name]?.spec.roles == [.worker] {
        if rebuilt.insert(name).inserted { finding.remedies.append(Remedies.rebuild(name)) }
      } else if finding.remedies == [repair] {
        // An `up` that finds nothing to change succeeds, so no record says that it has been tried.
        finding.remedies.append(Remedies.bundle)
      }
      return finding
    }
  }

  private func withoutCircle(_ found: Finding) -> Finding {
    guard found.severity == .broken, let repair = found.repair, unrepaired.contains(found.host)
    else { return found }
    var finding: Finding = found
    finding.evidence.append("the last `up` has not repaired it")
    finding.remedies.removeAll { $0 == repair }
    if finding.remedies.isEmpty { finding.remedies = [Remedies.bundle] }
    return finding
  }
}
