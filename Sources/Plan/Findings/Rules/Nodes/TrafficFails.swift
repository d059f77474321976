// SPDX-License-Identifier: Apache-2.0

import Values

/// Workers or their pods cannot reach other pods, or the DNS and API Services.
enum TrafficFails: Rule {
  static let name: String = "traffic-fails"

  static func findings(in evidence: Evidence) -> [Finding] {
    let failed: [TrafficProbe] = evidence.probes.filter { !$0.works }
    // Failed probes to pods take precedence, because they also explain failed probes to Services.
    let toPods: [TrafficProbe] = failed.filter { $0.host != nil }
    let chosen: [TrafficProbe] = toPods.isEmpty ? failed : toPods
    let policies: [String] = evidence.api.value?.closingPolicies ?? []
    let notes: [String] =
      policies.isEmpty ? [] : ["kube-system has the NetworkPolicy \(policies.brief)"]
    var ofTargets: [Finding] = []
    var ofSources: [Finding] = []
    for target in chosen.map(\.target).distinct {
      let same: [TrafficProbe] = chosen.filter { $0.target == target }
      let host: String? = same.first?.host
      func finding(_ subject: Subsystem, _ what: String) -> Finding {
        Finding(
          .broken,
          subject,
          what,
          evidence: same.map(\.error).distinct.prefix(2) + notes,
          repair: host == nil ? Remedies.up + ", which restores services and their rules" : nil,
          remedies: [
            "check the routes, and the firewalls on and between the hosts",
            "`kubewright verify` tests more connections",
          ]
        )
      }
      if same.count * 2 > evidence.probes.count(where: { $0.target == target }) {
        let subject: Subsystem = host.map(Subsystem.pods) ?? .object(title: target)
        ofTargets.append(finding(subject, "\(target) does not answer \(same.map(\.source).brief)"))
      } else {
        let place: String = host.map { " on \($0)" } ?? ""
        ofSources += same.map { finding(.pods($0.source), "does not reach \(target)\(place)") }
      }
    }
    return ofTargets + ofSources
  }
}
