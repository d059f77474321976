// SPDX-License-Identifier: Apache-2.0

import Planner
import Testing

struct StepNameTests {
  @Test func conditionsKeepTheNamesThatJSONOutputHas() {
    let released: Set = [
      "etcdHealthy", "apiReady", "newCertificate", "endpointWorks", "nodesFollow", "registered",
      "ready", "readyAgain", "recovered", "nodeReturned", "proxySynced", "servicesWork",
      "credentialsAccepted", "noWorse", "podsReady", "podsMoved", "rolledOut",
    ]
    #expect(released.subtracting(Step.Condition.allCases.map { "\($0)" }).isEmpty)
  }
}
