// SPDX-License-Identifier: Apache-2.0

import Values

/// One of Kubewright's add-ons lacks pods.
enum AddonDown: Rule {
  static let name = "addon-down"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.addons ?? []).filter { $0.ready < max(1, $0.wanted) }.map { addon in
      let own = Part.object(title: addon.name)
      var finding = Finding(
        addon.ready == 0 ? .broken : .advice,
        own,
        "the add-on \(addon.name) has \(addon.ready) of \(addon.wanted) pods ready",
        evidence: addon.problem.map { [$0.what] } ?? [],
        remedies: [Remedies.up + ", which restores its objects", addon.problem?.remedy]
      )
      if addon.wanted > 0 { finding.cause = addon.problem?.host.map(Part.pods) ?? .scheduling }
      return finding
    }
  }
}
