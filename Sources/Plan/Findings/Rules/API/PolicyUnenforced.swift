// SPDX-License-Identifier: Apache-2.0

import Spec

/// The API accepts NetworkPolicy objects even if nothing enforces them.
enum PolicyUnenforced: Rule {
  static let name: String = "policy-unenforced"

  static func findings(in evidence: Evidence) -> [Finding] {
    let policies: [String] = evidence.api.value?.unenforcedPolicies ?? []
    guard !policies.isEmpty else { return [] }
    let blocker: String? = evidence.cluster.policyBlocker
    let engine: String? =
      blocker == nil ? "set network.policy to kube-router, and apply the spec" : nil
    return [
      Finding(
        .unsafe,
        .object(title: name),
        "nothing enforces NetworkPolicy, so the pods that it selects accept all traffic",
        evidence: ["the cluster has the NetworkPolicy \(policies.brief)", blocker].compactMap {
          $0
        },
        remedies: [
          engine, "if you run an engine of your own, run `kubewright verify` to confirm it",
          "delete the NetworkPolicy objects, if their pods need no protection",
        ]
      )
    ]
  }
}
