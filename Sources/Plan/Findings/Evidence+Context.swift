// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Adds recent changes and last-resort remedies to the findings of all rules.
extension Evidence {
  /// The hosts whose changes may explain what is broken.
  package var suspects: [String] {
    let broken: [Finding] = findings.filter { $0.severity == .broken }
    return Set(broken.flatMap(suspects) + (broken.contains(where: mayBeBlocked) ? pathEnds : []))
      .sorted()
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

  private static let machineRules: Set<String> = MachineError.names.union([
    DiskStalled.name, MountHung.name, ProgramBroken.name,
  ])

  /// Adds each host's recent changes and the rebuild remedy, but only to its first broken finding.
  func completing(_ findings: [Finding]) -> [Finding] {
    let byName: [String: HostEvidence] = Dictionary(hosts.map { ($0.name, $0) }) { $1 }
    var described: Set<String> = []
    // A rebuild cannot repair the machine.
    let machines: Set<String> = Set(
      findings.filter { $0.severity == .broken && Self.machineRules.contains($0.rule) }
        .compactMap(\.host)
    )
    var rebuilt: Set<String> = machines
    let traced: [Finding] = joiningVictims(tracing(findings, besides: machines))
    return addingBlocks(to: traced).compactMap { found -> Finding? in
      var finding: Finding = checkingRemedies(of: found)
      guard finding.severity == .broken else {
        return finding.rule == HostDrift.name && described.contains(finding.host ?? "")
          ? nil : finding
      }
      for name in suspects(of: finding) where described.insert(name).inserted {
        let lines: [String] = (byName[name]?.differences ?? []).filter {
          !finding.evidence.contains($0)
        }
        finding.evidence += lines.map { Finding.line(name == finding.host ? $0 : "\(name): \($0)") }
        if let host = byName[name], !machines.contains(name), !host.changes.lostFiles.isEmpty {
          let remedy: String = host.reinstalling(host.changes.lostFiles.map(\.package))
          finding.remedies.insert(TerminalText.escape("on \(name), \(remedy)"), at: 0)
        }
        if let command = byName[name]?.changes.resumeCommand {
          finding.remedies.insert("on \(name), run `\(command)`", at: 0)
        }
      }
      if let host = finding.host, machines.contains(host) {
        finding.remedies.removeAll { $0.contains(Remedies.rebuildCommand(host)) }
      }
      if let host = finding.host.flatMap({ byName[$0] }), isRebuilt(finding, on: host) {
        if rebuilt.insert(host.name).inserted { finding.remedies += Remedies.rebuild(host.spec) }
      }
      if finding.hasDifferences {
        let up: String = finding.repair ?? Remedies.up
        finding.remedies = [up] + finding.remedies.filter { $0 != up }
      }
      if finding.remedies.allSatisfy({ $0 == finding.repair ?? Remedies.up }) {
        finding.remedies.append(Remedies.bundle)
      }
      return finding
    }
  }

  /// Whether `up --rebuild` replaces the broken part.
  private func isRebuilt(_ finding: Finding, on host: HostEvidence) -> Bool {
    guard host.spec.roles.contains(.worker) else { return false }
    switch finding.subject {
    case .pods: return true
    case .node, .link: return finding.repair != nil
    case .service(let binary, _):
      return !(["etcd", "kube-apiserver", "keepalived"] + LeaderMissing.binaries).contains(binary)
    default: return false
    }
  }
}
