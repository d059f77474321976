// SPDX-License-Identifier: Apache-2.0

import Values

/// An add-on, a preset or another Deployment in kube-system lacks pods.
enum AddonDown: Rule {
  static let name = "addon-down"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.addons ?? []).filter { $0.ready < max(1, $0.wanted) }.map { addon in
      let own = Subsystem.object(title: addon.name)
      var finding = Finding(
        addon.ready == 0 && (addon.isOurs || addon.isCritical) ? .broken : .advice,
        own,
        "the add-on \(addon.name) has \(addon.ready) of \(addon.wanted) pods ready",
        evidence: addon.problem.map { [$0.what] } ?? [],
        repair: addon.isOurs ? Remedies.up + ", which restores its objects" : nil,
        remedies: [
          addon.problem?.remedy ?? (addon.isOurs ? nil : "`kubectl get events -A` shows the cause")
        ]
      )
      if addon.wanted > 0 { finding.cause = addon.problem?.host.map(Subsystem.pods) ?? .scheduling }
      return finding
    }
  }
}
