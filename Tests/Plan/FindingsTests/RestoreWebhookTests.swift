// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Findings

struct RestoreWebhookTests {
  @Test(arguments: [
    ("nodes/status", "Fail", true), ("*", "Fail", true), ("clusterrolebindings", "Fail", true),
    ("nodes", "Ignore", false), ("ingresses", "Fail", false),
  ])
  func theErrorNamesTheWayOut(resource: String, policy: String, blocks: Bool) {
    let rule: JSONValue = ["resources": [.string(resource)]]
    let hook: JSONValue = [
      "name": "check.example", "failurePolicy": .string(policy), "rules": [rule],
      "clientConfig": ["service": ["name": "check"]],
    ]
    let object: JSONValue = ["metadata": ["name": "policy"], "webhooks": [hook]]
    let text: String =
      APIEvidence.Webhook.all(in: object, kind: "k").restoreBlocker(.step)?.description ?? ""
    #expect(text.contains("check.example") == blocks)
    #expect(text.contains("kubectl get -o yaml k/policy") == blocks)
  }
}
