// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Testing
import Values

@Suite struct RolloutWithoutNodesTests {
  private static let stranded: JSONValue = ["spec": ["nodeName": "dead"]]
  private static let pending: JSONValue = [
    "status": ["conditions": [["type": "PodScheduled", "reason": "Unschedulable"]]]
  ]
  private static let apart = pending.merging([
    "spec": [
      "affinity": ["podAntiAffinity": ["requiredDuringSchedulingIgnoredDuringExecution": []]]
    ]
  ])

  private static let cases: [([JSONValue], Double, Bool)] = [
    ([stranded], 1, true), ([apart], 1, true), ([pending], 1, false),
    ([stranded, apart], 0, false),
    ([["spec": ["nodeName": "living"]]], 1, false),
    ([stranded.merging(["metadata": ["deletionTimestamp": "now"]])], 1, false),
    (
      [stranded.merging(["status": ["conditions": [["type": "Ready", "status": "True"]]]])], 1,
      false
    ),
  ]

  @Test(arguments: cases)
  func onlyPodsThatNeedTheNodeAreExcused(pods: [JSONValue], ready: Double, isComplete: Bool) {
    let deployment: JSONValue = [
      "kind": "Deployment", "spec": ["replicas": 2],
      "status": ["replicas": 2, "updatedReplicas": 2, "availableReplicas": .number(ready)],
    ]
    #expect(
      Workload(WorkloadView(deployment), .deployment).isComplete(
        pods.map(PodView.init),
        without: ["dead"]
      ) == isComplete
    )
    #expect(
      !Workload(WorkloadView(deployment), .deployment).isComplete(
        pods.map(PodView.init),
        without: []
      )
    )
  }
}
