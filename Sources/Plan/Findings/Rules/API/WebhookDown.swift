// SPDX-License-Identifier: Apache-2.0

import Values

/// A webhook has no pods, so the API rejects every write that the webhook must admit.
enum WebhookDown: Rule {
  static let name = "webhook-down"

  static func findings(in evidence: Evidence) -> [Finding] {
    (evidence.api.value?.deadWebhooks ?? []).map { hook in
      Finding(
        hook.blocksWorkloads ? .broken : .advice,
        .object(title: hook.configuration),
        "the webhook \(hook.name) blocks writes of \(hook.resources.joined(separator: ", "))",
        evidence: ["its service \(hook.namespace)/\(hook.service) has no ready pod"],
        explains: [.scheduling],
        remedies: [
          "repair its pods: `kubectl get pods -n \(Shell.quote(hook.namespace))`",
          "if it is left over, or blocks its own pods, run `kubectl delete \(Shell.quote(hook.configuration))`",
        ]
      )
    }
  }
}
