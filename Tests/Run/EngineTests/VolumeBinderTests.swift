// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import Engine

@Suite("A volume that moves") struct VolumeBinderTests {
  private static func affinity(_ node: String) -> JSONValue {
    let host: JSONValue = [
      "key": "kubernetes.io/hostname", "operator": "In", "values": .strings([node]),
    ]
    return ["required": ["nodeSelectorTerms": [["matchExpressions": [host]]]]]
  }

  private static func volume(on node: String, label: String) -> JSONValue {
    [
      "metadata": [
        "name": "pv", "annotations": ["local.path.provisioner/selected-node": .string(node)],
      ],
      "spec": [
        "claimRef": ["uid": "1"], "persistentVolumeReclaimPolicy": "Delete",
        "nodeAffinity": affinity(label),
      ],
    ]
  }

  @Test func keepsItsClaimAndPolicy() {
    let before = Self.volume(on: "a", label: "a")
    let live = VolumeView(
      before.merging([
        "metadata": ["uid": "2", "resourceVersion": "3"], "status": ["phase": "Bound"],
      ])
    )
    #expect(
      VolumeBinder.object(live, node: "b", label: "b.lan") == Self.volume(on: "b", label: "b.lan")
    )
    #expect(VolumeBinder.object(live, node: nil, label: nil) == before)
  }

  @Test func aReplacementMustBeReady() {
    func pod(_ ready: JSONValue) -> PodView {
      ["status": ["conditions": [["type": "Ready", "status": ready]]]]
    }
    let later: [[PodView]] = [[], [pod("True"), pod("False")], [pod("True")]]
    let works = later.map { ClaimPods.complaint(about: $0, after: [pod("True")]) == nil }
    #expect(works == [false, false, true])
  }
}
