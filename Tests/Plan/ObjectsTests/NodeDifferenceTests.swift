// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import TestSupport
import Testing
import Values

@testable import Objects

@Suite struct NodeDifferenceTests {
  struct Case: Sendable, CustomTestStringConvertible {
    var testDescription: String
    /// The node's labels and taints.
    var labels = #"{"tier": "leaf", "kubernetes.io/os": "linux"}"#
    var taints = "[]"
    var wanted: [Taint] = []
    var managed = ManagedNodeLabels()
    /// nil if the node needs no change.
    var summary: String?
    /// The node's labels and taints after the patch.
    var labelsAfter: String?
    var taintsAfter: String?
  }

  private static let dedicated = Taint(key: "dedicated", value: "db", effect: .noSchedule)
  private static let dedicatedText =
    #"{"key": "dedicated", "value": "db", "effect": "NoSchedule"}"#
  private static let notReady =
    #"{"key": "node.kubernetes.io/not-ready", "effect": "NoExecute", "timeAdded": "2026-01-01T00:00:00Z"}"#

  static let cases: [Case] = [
    Case(testDescription: "a node that matches the spec"),
    Case(
      testDescription: "taints of others do not matter",
      taints: "[\(notReady), \(dedicatedText)]",
      wanted: [dedicated],
      managed: ManagedNodeLabels(labels: ["tier"], taints: ["dedicated:NoSchedule"])
    ),
    Case(
      testDescription: "a missing label",
      labels: "{}",
      summary: "label tier=leaf",
      labelsAfter: #"{"tier": "leaf"}"#
    ),
    Case(
      testDescription: "a missing taint is added to those of others",
      taints: "[\(notReady)]",
      wanted: [dedicated],
      summary: "taint dedicated=db:NoSchedule",
      taintsAfter: "[\(notReady), \(dedicatedText)]"
    ),
    Case(
      testDescription: "a new value replaces the old one",
      taints:
        #"[{"key": "dedicated", "effect": "NoSchedule"}, {"key": "x", "effect": "NoExecute"}]"#,
      wanted: [dedicated],
      summary: "taint dedicated=db:NoSchedule",
      taintsAfter: #"[{"key": "x", "effect": "NoExecute"}, \#(dedicatedText)]"#
    ),
    Case(
      testDescription: "another effect is another taint",
      taints: #"[{"key": "dedicated", "value": "db", "effect": "NoExecute"}]"#,
      wanted: [dedicated],
      summary: "taint dedicated=db:NoSchedule",
      taintsAfter:
        #"[{"key": "dedicated", "value": "db", "effect": "NoExecute"}, \#(dedicatedText)]"#
    ),
    Case(
      testDescription: "labels and taints of others stay",
      taints: "[\(dedicatedText)]",
      managed: ManagedNodeLabels(labels: ["tier"], taints: ["other:NoSchedule"])
    ),
    Case(
      testDescription: "a taint that the spec no longer has is removed",
      taints: "[\(notReady), \(dedicatedText)]",
      managed: ManagedNodeLabels(taints: ["dedicated:NoSchedule"]),
      summary: "remove taint dedicated:NoSchedule",
      taintsAfter: "[\(notReady)]"
    ),
    Case(
      testDescription: "taints of Kubernetes' controllers stay, even if a spec had one",
      taints: "[\(notReady)]",
      managed: ManagedNodeLabels(taints: ["node.kubernetes.io/not-ready:NoExecute"])
    ),
    Case(
      testDescription: "a label that the spec no longer has is removed, if the node still has it",
      labels: #"{"tier": "leaf", "rack": "7", "kubernetes.io/os": "linux"}"#,
      managed: ManagedNodeLabels(labels: ["rack", "tier", "gone"]),
      summary: "remove label rack",
      labelsAfter: #"{"tier": "leaf", "kubernetes.io/os": "linux"}"#
    ),
  ]

  @Test(arguments: cases)
  func patches(row: Case) throws {
    let node = try json(
      """
      {"metadata": {"labels": \(row.labels), "resourceVersion": "7"},
       "spec": {"podCIDR": "10.0.0.0/24", "taints": \(row.taints)}}
      """
    )
    let difference = NodeDifference(
      node: node,
      wanted: Self.wanted,
      what: "1 labels",
      taints: row.wanted,
      managed: row.managed
    )
    #expect(difference?.summary == row.summary)
    guard let difference else { return }
    #expect(difference.patch["metadata"]?["resourceVersion"]?.string == "7")
    let after = Self.merge(difference.patch, into: node)
    #expect(try after["metadata"]?["labels"] == json(row.labelsAfter ?? row.labels))
    #expect(try after["spec"]?["taints"] == json(row.taintsAfter ?? row.taints))
    #expect(
      NodeDifference(
        node: after,
        wanted: Self.wanted,
        what: "1 labels",
        taints: row.wanted,
        managed: row.managed
      ) == nil,
      "a second run changes nothing"
    )
  }

  /// Otherwise, `up` would open the node when somebody closes it later.
  @Test func theMarkOfAnInterruptedDrainIsForgotten() throws {
    let node = try json(
      #"""
      {"metadata": {"labels": {"tier": "leaf"}, "annotations": {"kubewright/drained": "true"}},
       "spec": {"podCIDR": "10.0.0.0/24"}}
      """#
    )
    let difference = NodeDifference(
      node: node,
      wanted: Self.wanted,
      what: "1 labels",
      taints: [],
      managed: ManagedNodeLabels()
    )
    #expect(difference?.summary == "forget an interrupted drain")
    #expect(difference?.patch["spec"]?["unschedulable"] == nil)
  }

  @Test func anUnknownNodeNeedsEveryChange() throws {
    let difference = NodeDifference(
      node: nil,
      wanted: Self.wanted,
      what: "1 labels",
      taints: [Self.dedicated],
      managed: ManagedNodeLabels(labels: ["rack", "tier"], taints: ["old:NoExecute"])
    )
    #expect(
      difference?.summary
        == "1 labels; taint dedicated=db:NoSchedule; remove taint old:NoExecute; remove label rack"
    )
  }

  @Test func theLabelsAndTaintsOfTheSpecAreManaged() {
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: IPAddress(raw: 1),
      roles: [.worker],
      labels: ["tier": "leaf"],
      taints: [Self.dedicated]
    )
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [host]
    )
    let marks = ManagedNodeLabels.wanted(by: cluster)
    #expect(
      marks == [
        "a": ManagedNodeLabels(
          labels: ["node-role.kubernetes.io/worker", "tier"],
          taints: ["dedicated:NoSchedule"]
        )
      ]
    )
    #expect(
      ManagedNodeLabels(labels: ["a"], taints: ["x"]).union(ManagedNodeLabels(labels: ["b", "a"]))
        == ManagedNodeLabels(labels: ["a", "b"], taints: ["x"])
    )
  }

  private static let wanted = JSONValue.object([
    "metadata": .object(["labels": .object(["tier": .string("leaf")])]),
    "spec": .object(["podCIDR": .string("10.0.0.0/24")]),
  ])

  private func json(_ text: String) throws -> JSONValue {
    try #require(JSONValue.parse(Array(text.utf8)))
  }

  /// Merges like the API server (RFC 7396).
  private static func merge(_ patch: JSONValue, into target: JSONValue) -> JSONValue {
    guard case .object(let changes, _) = patch else { return patch }
    var members = target.object
    for (key, value) in changes {
      members[key] = value == .null ? nil : merge(value, into: members[key] ?? .object([:]))
    }
    return .object(members)
  }
}
