// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Engine

@Suite struct RolloutChecksTests {
  @Test(arguments: [(2, "2 of 3 pods are ready"), (3, nil)] as [(Int, String?)])
  func aWorkloadThatReplacesItsOwnPodsMustBeReady(ready: Int, problem: String?) {
    let text = """
      {"kind": "StatefulSet", "spec": {"replicas": 3, "updateStrategy": {"type": "OnDelete"}},
       "status": {"readyReplicas": \(ready)}}
      """
    #expect(RolloutChecks.problem(of: JSONValue.parse(Array(text.utf8))) == problem)
  }

  @Test func aMisspelledWorkloadDoesNotPass() {
    #expect(RolloutChecks.problem(of: nil) == "it does not exist")
  }
}
