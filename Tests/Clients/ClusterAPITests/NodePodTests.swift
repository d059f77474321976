// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Testing
import Values

@Suite("Pods of a node that is drained") struct NodePodTests {
  private static func pod(_ change: JSONValue) -> NodePod {
    let pod: JSONValue = [
      "metadata": [
        "name": "web-1", "namespace": "default",
        "ownerReferences": [["kind": "ReplicaSet", "controller": true]],
      ],
      "spec": ["nodeName": "a", "containers": [["resources": ["requests": ["cpu": "250m"]]]]],
      "status": ["phase": "Running"],
    ]
    return NodePod(PodView(pod.merging(change)))
  }

  @Test func aPodWithAControllerMoves() {
    let pod = Self.pod([:])
    #expect(pod.moves && pod.title == "default/web-1" && pod.node == "a")
    #expect(pod.requests.cpus == 0.25 && !pod.hasLocalData && !pod.isLeaving)
  }

  @Test(
    arguments: [
      ("running", true, false), ("terminated", true, true), ("waiting", true, true),
      ("terminated", false, false),
    ]
  )
  func aPodHasEndedWhenNoContainerRuns(state: String, isLeaving: Bool, hasEnded: Bool) {
    let pod = Self.pod([
      "metadata": isLeaving ? ["deletionTimestamp": "2026-01-01T00:00:00Z"] : [:],
      "status": ["containerStatuses": [["state": .object([state: [:]])]]],
    ])
    #expect(pod.hasEnded == hasEnded)
  }

  @Test func aPodWithARunningSidecarHasNotEnded() {
    let pod = Self.pod([
      "metadata": ["deletionTimestamp": "2026-01-01T00:00:00Z"],
      "status": [
        "containerStatuses": [["state": ["terminated": [:]]]],
        "initContainerStatuses": [["state": ["running": [:]]]],
      ],
    ])
    #expect(!pod.hasEnded)
  }

  @Test(
    "pods that stay",
    arguments: [
      ["metadata": ["ownerReferences": [["kind": "DaemonSet", "controller": true]]]],
      ["metadata": ["annotations": ["kubernetes.io/config.mirror": "x"]]],
      ["metadata": ["ownerReferences": []]], ["status": ["phase": "Succeeded"]],
    ] as [JSONValue]
  ) func othersStay(change: JSONValue) {
    #expect(!Self.pod(change).moves)
  }

  @Test(
    arguments: [
      ("100m", 0.1), ("2", 2), ("1.5", 1.5), ("64Mi", 67_108_864), ("1G", 1e9), ("1e3", 1000),
      ("12E", 12e18), ("12Q", nil), ("", nil), ("lots", nil),
    ] as [(String, Double?)]
  )
  func quantities(text: String, value: Double?) {
    #expect(NodeResources.number(.string(text)) == value)
  }
}

@Suite("APIs that a later release removes") struct RemovedAPITests {
  @Test func theMetricNamesThem() {
    let line =
      #"apiserver_requested_deprecated_apis{group="extensions",removed_release="1.22","#
      + #"resource="ingresses",subresource="",version="v1beta1"} 1"#
    let found = RemovedAPI(metric: line)
    #expect(found?.name == "ingresses of extensions/v1beta1" && found?.removedIn == Minor(1, 22))
    let core = line.replacing("extensions", with: "")
    #expect(RemovedAPI(metric: core)?.name == "ingresses of v1beta1")
    #expect(RemovedAPI(metric: line.replacing("1.22", with: "")) == nil)
    #expect(RemovedAPI(metric: "apiserver_request_total{code=\"200\"} 1") == nil)
  }
}
