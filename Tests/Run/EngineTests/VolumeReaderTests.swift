// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Findings
import Manifests
import Planner
import Testing
import Values

@testable import Engine

@Suite("Volumes in plans and findings") struct VolumeReaderTests {
  private static func volume(on nodes: [String] = ["a"], uid: String = "1") -> JSONValue {
    let rule: JSONValue = ["key": "metadata.name", "operator": "In", "values": .strings(nodes)]
    return [
      "metadata": ["name": "pv", "uid": .string(uid)], "status": ["phase": "Bound"],
      "spec": [
        "claimRef": ["namespace": "shop", "name": "db", "uid": "claim"], "local": ["path": "/db"],
        "nodeAffinity": ["required": ["nodeSelectorTerms": [["matchFields": [rule]]]]],
      ],
    ]
  }

  private static let nodes: [JSONValue] = [
    ["metadata": ["name": "a"]], ["metadata": ["name": "b"]],
  ]

  private func reader(live: [JSONValue], noted: [JSONValue] = [], claim: String = "claim")
    -> VolumeReader
  {
    let notes: [JSONValue] = noted.map {
      ["data": ["volume": .string(String(decoding: $0.encoded, as: UTF8.self))]]
    }
    let answers: [String: JSONValue] = [
      "/api/v1/persistentvolumes": ["items": .array(live)],
      "/api/v1/nodes": ["items": .array(Self.nodes)],
      "/api/v1/namespaces/kube-system/configmaps": ["items": .array(notes)],
      "/api/v1/namespaces/shop/persistentvolumeclaims/db": ["metadata": ["uid": .string(claim)]],
    ]
    return VolumeReader(
      clients: .simulated { _, path, _ in
        let answer: JSONValue = answers[String(path.prefix { $0 != "?" })] ?? "ok"
        return SecureClient.Reply(status: 200, body: answer.encoded)
      }
    )
  }

  /// The move has deleted the object, has not yet, or has made it again; or the claim is a new one.
  @Test(arguments: [
    ([String](), "claim", [true]), (["1"], "claim", [true]), (["2"], "claim", [false]),
    ([], "other", []),
  ])
  func anInterruptedMoveIsSeen(live: [String], claim: String, isReleased: [Bool]) async throws {
    let reader = reader(
      live: live.map { Self.volume(uid: $0) },
      noted: [Self.volume()],
      claim: claim
    )
    #expect(try await reader.volumes().map(\.isReleased) == isReleased)
  }

  @Test(arguments: [
    ("a", true, "; to keep it, first run `kubewright volume shop/db --to HOST`"),
    ("b", true, "run `kubewright volume shop/db --from FILE --to HOST`"), ("a", false, "from /db"),
  ])
  func aStrandedVolumeHasItsCommand(ready: String, canMove: Bool, ending: String) async throws {
    let losses: [Loss] = try await reader(live: [Self.volume()])
      .losses(without: ["a"], ready: [ready], canMove: canMove)
    #expect(losses.map { $0.detail.hasSuffix(ending) } == [true])
  }

  private func impact(volumeOn nodes: [String], ending: Set<String> = []) throws -> DrainImpact {
    let pod: JSONValue = [
      "metadata": [
        "name": "db-0", "namespace": "shop",
        "ownerReferences": [["kind": "StatefulSet", "controller": true]],
      ],
      "spec": ["nodeName": "a", "volumes": [["persistentVolumeClaim": ["claimName": "db"]]]],
    ]
    let views: [NodeView] = Self.nodes.map { NodeView($0) }
    return DrainImpact(
      of: ["a", "b"],
      ending: ending,
      pods: [NodePod(PodView(pod))],
      room: nil,
      volumes: [try #require(NodeVolume(VolumeView(Self.volume(on: nodes)), among: views))],
      blocked: ["shop/db-0": "its budget"]
    )
  }

  @Test func aPodStopsWithTheOnlyNodeOfItsVolume() throws {
    let pinned: DrainImpact = try impact(volumeOn: ["a"])
    #expect(pinned.leaving["a"] == [])
    #expect(pinned.warnings.first?.hasSuffix("stop until their node is back: shop/db-0") == true)
    #expect(pinned.warnings.last?.hasSuffix("shop/db-0 (its budget)") == true)
    let stranded: DrainImpact = try impact(volumeOn: ["a", "b"], ending: ["a", "b"])
    #expect(stranded.warnings.first?.hasSuffix("stop and stay Pending: shop/db-0") == true)
    let shared: DrainImpact = try impact(volumeOn: ["a", "b"])
    #expect(shared.leaving["a"]?.count == 1 && shared.warnings.count == 1)
  }
}
