// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import Findings
@testable import Spec

struct NodeMissingTests {
  @Test(arguments: [
    (Membership.Phase.joining, true, ["operation-running"]), (.joining, false, ["node-missing"]),
    (.joined, true, ["operation-running", "node-missing"]),
  ])
  func aMemberIsBeingSetUp(phase: Membership.Phase, isRunning: Bool, expected: [String]) {
    var fixture = ClusterFixture()
    fixture["b"].spec.membership = Membership(group: "pool", providerID: nil, phase: phase)
    fixture["b"].node = nil
    if isRunning { fixture.evidence.activity = .running(by: nil) }
    #expect(fixture.findings.map(\.rule) == expected)
  }

  @Test(arguments: [
    ("", nil, 300, ["node-missing broken"]), ("disk", nil, 300, []), ("", nil, 10, []),
    ("", "10.244.1.0/24", 300, []),
  ])
  func aNodeHasRegisteredAgain(label: String, subnet: String?, age: Int64, expected: [String]) {
    var fixture = ClusterFixture()
    let created = JSONValue.string(Timestamp(seconds: 1000 - age).description)
    fixture["b"].spec.labels = ["disk": "ssd"]
    fixture["b"].node = NodeEvidence([
      "metadata": ["creationTimestamp": created, "labels": .object([label: "ssd"])],
      "spec": ["podCIDR": subnet.map(JSONValue.string) ?? .null],
    ])
    #expect(fixture.findings.map { "\($0.rule) \($0.severity)" } == expected)
  }
}
