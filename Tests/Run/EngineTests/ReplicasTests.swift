// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Essentials
import Manifests
import Planner
import Spec
import Testing
import Values

@testable import Engine

/// Which successors of ended pods a run waits for.
struct ReplicasTests {
  /// A word is a pod's name, which begins with its controller's; `+` marks a ready one.
  ///
  /// No node can take one with `?`.
  private static func pods(_ words: String) -> [NodePod] {
    words.split(separator: " ").map { word in
      let owner: JSONValue = ["controller": true, "uid": .string(String(word.prefix(2)))]
      let ready: JSONValue = ["type": "Ready", "status": word.hasSuffix("+") ? "True" : "False"]
      let placed: JSONValue = [
        "type": "PodScheduled", "status": word.hasSuffix("?") ? "False" : "True",
      ]
      let policy: JSONValue = word.hasPrefix("job") ? "Never" : "Always"
      return NodePod([
        "metadata": ["name": .string(String(word)), "ownerReferences": [owner]],
        "spec": ["restartPolicy": policy], "status": ["conditions": [ready, placed]],
      ])
    }
  }

  static let changes: [(String, String, [String])] = [
    ("db0+ db1+", "db0 db1+", ["db0"]), ("db0+ db1+", "db0+ db1+", []),
    ("db0+ db1", "db0+ db1", []), ("db0+ db1+", "db1+", []),
    ("db0+ web0+", "db0+ web0", []), ("job0+", "job1", []),
  ]

  @Test(arguments: [("db0?", true, 0), ("db0?", false, 1), ("db0", true, 1)])
  func aPodMayHaveNowhereToGo(after: String, nodesLeave: Bool, missing: Int) {
    let replicas = ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+"))
    #expect(replicas.missing(among: Self.pods(after), nodesLeave: nodesLeave).count == missing)
  }

  @Test(arguments: [("b", "", 1, 0), ("a", "", 0, 1), ("b", "a", 0, 0), ("a", "a", 0, 1)])
  func aLaterRunWaitsToo(host: String, held: String, before: Int, after: Int) throws {
    var record = StateRecord()
    record.replicas = [ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+"), on: ["a"])]
    let all: [ReadyPodCounts] = try StateRecord(JSONEncoder().encode(record), of: "").replicas ?? []
    #expect(ReplicaCheck.due(all, .before, [host], held: [held]).count == before)
    #expect(ReplicaCheck.due(all, .after, [host], held: [held]).count == after)
  }

  @Test(arguments: [true, false]) func onlyACordonPostponesTheWait(isCordoned: Bool) {
    let spec: JSONValue = isCordoned ? ["unschedulable": true] : [:]
    var nodes: [String: NodeStatus] = [:]
    nodes["a"] = NodeStatus(["metadata": ["name": "a"], "spec": spec])
    #expect(
      ReplicaCheck.closed(["a", "b"], nodes: nodes) == (isCordoned ? ["a", "b"] : ["b"])
    )
    #expect(ReplicaCheck.closed(["a", "b"], nodes: nil).isEmpty)
  }

  @Test func onlyARepairGoesOnWithoutACount() async throws {
    let clients = ClusterClients.simulated { _, path, _ in
      SecureClient.Reply(status: path == "/readyz" ? 200 : 503, body: [])
    }
    let healthCheck = HealthCheck(clients: clients) { _ in }
    #expect(try await ReplicaCheck.count(on: ["a"], isRepair: true, healthCheck) == nil)
    await #expect(throws: Failure.self) {
      try await ReplicaCheck.count(on: ["a"], isRepair: false, healthCheck)
    }
  }

  @Test func onlyMembersThatWorkedCountAsHarmed() {
    var sick = Baseline(.spec)
    sick.brokenParts = ["kubelet"]
    let baselines = ["a": Baseline(.spec), "b": sick, "c": Baseline(.spec), "d": Baseline(.spec)]
    #expect(FailingMembers.harm(broken: ["a", "b", "x"], gone: ["c", "d"], among: baselines) == 2)
  }

  @Test(arguments: [
    ("member", "Unknown", "2999", 0), ("member", "Unknown", "2000", 1),
    ("member", "True", "2000", 1),
    ("a", "Unknown", "2000", 1),
  ])
  func aPodThatEndsWithAMemberIsNoRegression(node: String, ready: String, year: String, lags: Int)
    async throws
  {
    let change: JSONValue = [
      "type": "Ready", "status": "False", "lastTransitionTime": .string("\(year)-01-01T00:00:00Z"),
    ]
    let owner: JSONValue = ["metadata": ["name": "db", "uid": "db"], "spec": ["replicas": 1]]
    let member =
      OpenGroup().member("member", at: .unspecified, hostKey: nil, providerID: nil, phase: .joined)
    let pod: JSONValue = [
      "metadata": ["name": "db0", "ownerReferences": [["controller": true, "uid": "db"]]],
      "spec": ["restartPolicy": "Always", "nodeName": .string(node)],
      "status": ["conditions": [change]],
    ]
    let status: JSONValue = [
      "metadata": ["name": .string(node)],
      "status": ["conditions": [["type": "Ready", "status": .string(ready)]]],
    ]
    let clients = ClusterClients.simulated(joined: [member]) { _, path, _ in
      let item = path.contains("/nodes") ? status : path.contains("/pods") ? pod : owner
      let list: JSONValue = ["items": path.contains("/replicasets") ? [] : [item]]
      return SecureClient.Reply(status: 200, body: Array(list.json.utf8))
    }
    let before = ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+"))
    #expect(try await before.compare(clients, tolerated: []).lags.count == lags)
  }

  @Test func aTerminatingPodHasNoSuccessorYet() {
    let metadata: JSONValue = [
      "deletionTimestamp": "2026-01-01T00:00:00Z",
      "ownerReferences": [["controller": true, "uid": "db"]],
    ]
    let all: [NodePod] = [NodePod(["metadata": metadata])] + Self.pods("db1+")
    let owner = Workload(
      ["metadata": ["uid": "db"], "spec": ["replicas": .integer(2)]],
      .replicaSet
    )
    let replicas = ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+ db1+"))
    #expect(replicas.short([owner], among: all, nodesLeave: false).count == 1)
  }

  @Test(arguments: [(23, true), (25, false)]) func countsExpire(hours: Int, matters: Bool) {
    let replicas = ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+"))
    #expect(replicas.matters(at: .now().advanced(bySeconds: Int64(hours) * 3600)) == matters)
  }

  @Test(arguments: [("db", 0), ("db-5f", 0), ("db-two", 1)])
  func aWorkloadMayBeTolerated(controller: String, missing: Int) async throws {
    let owner: JSONValue = ["controller": true, "uid": "db", "name": .string(controller)]
    let metadata: JSONValue = [
      "namespace": "shop", "labels": ["pod-template-hash": "5f"], "ownerReferences": [owner],
    ]
    let replicas = ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+"))
    let list: JSONValue = ["items": [["metadata": metadata]]]
    let clients = ClusterClients.simulated { _, _, _ in
      SecureClient.Reply(status: 200, body: list.encoded)
    }
    let (lags, rest) = try await replicas.compare(clients, tolerated: ["shop/db"])
    #expect(lags.count == missing && rest.matters(at: .now()) == (missing > 0))
  }

  static let successors: [(String, Int, Bool, [String])] = [
    ("db1+", 2, false, ["shop/db"]), ("", 2, true, ["shop/db"]), ("db1+", 1, false, []),
    ("", 0, false, []), ("db1+ db2+", 3, false, []), ("db0?", 2, true, []),
  ]

  @Test(arguments: successors)
  func aSuccessorMayBeRefused(after: String, wanted: Int, nodesLeave: Bool, short: [String]) {
    let metadata: JSONValue = [
      "uid": "db", "namespace": "shop", "name": "db-5f", "labels": ["pod-template-hash": "5f"],
    ]
    let owner = Workload(
      ["metadata": metadata, "spec": ["replicas": .integer(wanted)]],
      .replicaSet
    )
    let replicas = ReadyPodCounts(of: Self.pods("db0+"), among: Self.pods("db0+ db1+"))
    #expect(
      replicas.short([owner], among: Self.pods(after), nodesLeave: nodesLeave).map(\.name) == short
    )
  }

  @Test(arguments: changes) func theFirstPodEnds(before: String, after: String, missing: [String]) {
    let all: [NodePod] = Self.pods(before)
    let replicas = ReadyPodCounts(of: Array(all.prefix(1)), among: all)
    #expect(replicas.missing(among: Self.pods(after)).map(\.name) == missing)
  }
}
