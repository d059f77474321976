// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Testing
import Values

@testable import Engine
@testable import Findings

/// An object belongs to its controller, which need not be its first owner.
@Suite struct PodControllerTests {
  private static let other: JSONValue = ["kind": "Deployment", "name": "other", "uid": "1"]

  private static func metadata(controlledBy kind: JSONValue?) -> JSONValue {
    let controller: JSONValue? = kind.map {
      ["kind": $0, "name": "net", "uid": "2", "controller": true]
    }
    let owners: [JSONValue] = [other, controller].compactMap(\.self)
    return ["name": "net-1", "namespace": "shop", "uid": "3", "ownerReferences": .array(owners)]
  }

  @Test(arguments: [true, false])
  func allReadersOfPodsAgree(hasController: Bool) {
    let pod: PodView = ["metadata": Self.metadata(controlledBy: hasController ? "DaemonSet" : nil)]
    let owner: String = hasController ? "net" : "net-1"
    #expect(NodePod(pod).workload == "shop/\(owner)")
    #expect(StuckPod(pod, reason: "", message: "").owner == owner)
    let controllers: [JSONValue] = ["1", "2"].filter { (uid: JSONValue) in
      RestartedWorkload(["metadata": ["uid": uid]], .daemonSet).member(pod, without: []) != nil
    }
    #expect(controllers == (hasController ? ["2"] : []))
  }

  @Test func rejectedPodsBelongToTheControllerOfTheirReplicaSet() async {
    let subject: JSONValue = ["kind": "ReplicaSet", "name": "net-1", "uid": "3"]
    let events: JSONValue = ["items": [["involvedObject": subject]]]
    let set: JSONValue = [
      "kind": "ReplicaSet", "metadata": Self.metadata(controlledBy: "Deployment"),
    ]
    let client = SecureClient(base: "") { _, path, _ in
      SecureClient.Reply(status: 200, body: (path.contains("/events") ? events : set).encoded)
    }
    let found: [RejectedPods] = await RejectedPods.all(in: "shop", KubernetesAPI(client: client))
    #expect(found.map(\.workload.name) == ["net"])
  }
}
