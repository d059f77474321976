// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import Findings

/// Only what the cluster owes counts as an outage, not what an application has got wrong.
struct WaitingPodTests {
  private static let now = Timestamp(seconds: 1000)

  private static func ago(_ seconds: Int64) -> JSONValue {
    .string(Timestamp(seconds: 1000 - seconds).description)
  }

  private static let new: JSONValue = [
    "metadata": ["creationTimestamp": ago(31)],
    "spec": ["schedulerName": "default-scheduler", "containers": [["image": "web:1"]]],
  ]
  private static let bound = new.merging(["spec": ["nodeName": "b"]])

  private static func waiting(_ reason: JSONValue, _ message: JSONValue = "") -> JSONValue {
    let state: JSONValue = ["state": ["waiting": ["reason": reason, "message": message]]]
    return bound.merging(["status": ["startTime": ago(31), "containerStatuses": [state]]])
  }

  private static let creating = waiting("ContainerCreating")
  private static let runtime = WaitingPod.Awaited.runtime(node: "b", images: ["web:1"])
  private static let cases: [(JSONValue, WaitingPod.Awaited?)] = [
    (new, .scheduler), (new.merging(["metadata": ["creationTimestamp": ago(29)]]), nil),
    (new.merging(["spec": ["schedulerName": "other"]]), nil),
    (new.merging(["status": ["conditions": [["type": "PodScheduled", "status": "False"]]]]), nil),
    (bound, .kubelet(node: "b")), (creating, runtime), (waiting("ImagePullBackOff"), nil),
    (waiting("CreateContainerError", "no users found"), nil),
    (waiting("CreateContainerError", "failed to stat parent"), runtime),
    (creating.merging(["spec": ["volumes": [["name": "data", "secret": [:]]]]]), nil),
    (creating.merging(["spec": ["runtimeClassName": "kata"]]), nil),
    (creating.merging(["spec": ["containers": [["imagePullPolicy": "Always"]]]]), nil),
  ]

  @Test(arguments: cases) func aPodWaitsForTheCluster(pod: JSONValue, awaited: WaitingPod.Awaited?)
  {
    #expect(WaitingPod(PodView(pod), at: Self.now)?.awaited == awaited)
  }

  @Test(arguments: [
    ("docker.io/library/web:1", 60, true), ("other:1", 60, false), ("web:1", 5, false),
  ])
  func aNodeThatPullsOrStartsOthersWorks(image: String, lastStart: Int64, isDelayed: Bool) throws {
    let node: JSONValue = ["status": ["images": [["names": [.string(image)]]]]]
    let container: JSONValue = [
      "restartCount": 0, "state": ["running": ["startedAt": Self.ago(lastStart)]],
    ]
    let other: JSONValue = ["status": ["containerStatuses": [container]]]
    let pod = try #require(WaitingPod(PodView(Self.creating), at: Self.now))
    #expect(pod.isDelayed(by: NodeView(node), with: [PodView(other)], at: Self.now) == isDelayed)
  }

  private static func status(_ reasons: JSONValue...) -> JSONValue {
    [
      "observedGeneration": 1,
      "conditions": .array(reasons.map { ["status": "True", "reason": $0] }),
    ]
  }

  @Test(
    arguments: [
      (["conditions": [["status": "False", "reason": "ReplicaSetCreateError"]]], false),
      ([:], true), (status("NewReplicaSetCreated"), true),
      (status("NewReplicaSetCreated", "FailedCreate"), false),
      (status("NewReplicaSetCreated").merging(["replicas": 1]), false),
    ] as [(JSONValue, Bool)]
  )
  func aDeploymentWaitsForItsController(status: JSONValue, waits: Bool) {
    let deployment: JSONValue = [
      "metadata": ["generation": 1], "spec": ["replicas": 1], "status": status,
    ]
    #expect(WorkloadView(deployment).awaitsController == waits)
  }
}
