// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine

/// Which pods of a DaemonSet are evicted while a node is down.
@Suite struct StalledDaemonSetTests {
  enum Pod {
    case old(String)
    /// Its containers have ended, and its kubelet has not deleted it yet.
    case ended(String)
    case unscheduled
    case new(String)

    var entry: (pod: NodePod, isNew: Bool) {
      let (node, isNew, isReady): (String, Bool, Bool) =
        switch self {
        case .old(let node): (node, false, true)
        case .ended(let node): (node, false, false)
        case .unscheduled: ("", true, false)
        case .new(let node): (node, true, true)
        }
      let object: JSONValue = [
        "metadata": ["name": .string("\(isNew ? "new" : "old")-\(node)"), "namespace": "net"],
        "spec": ["nodeName": .string(node)],
        "status": ["conditions": [["type": "Ready", "status": isReady ? "True" : "False"]]],
      ]
      return (NodePod(PodView(object)), isNew)
    }
  }

  /// Each case has the pods of each poll, the Nodes that exist, and the evicted pods.
  static let cases: [([[Pod]], [String], [String])] = [
    // The list has a pod and its replacement at once.
    (
      [
        [.ended("a"), .unscheduled, .old("b")], [.new("a"), .old("b")], [.new("a"), .old("b")],
      ], ["a", "b"], ["old-b"]
    ),
    // The controller has not created the replacement yet.
    ([[.ended("a"), .old("b")], [.old("b")], [.old("b")]], ["a", "b"], []),
    // A member has left, so its pod gets no replacement.
    ([[.new("a"), .old("b")], [.old("b")], [.old("b")]], ["b"], ["old-b"]),
    // The replacement is not ready.
    ([[.unscheduled, .old("b")], [.unscheduled, .old("b")]], ["a", "b"], []),
  ]

  @Test("the next pod goes once every other node has a ready pod", arguments: cases)
  func evictions(polls: [[Pod]], nodes: [String], expected: [String]) async throws {
    let evicted = Mutex<[String]>([])
    let clients = ClusterClients.simulated { method, path, _ in
      let parts = path.split(separator: "/").map(String.init)
      if method == "POST" { evicted.withLock { $0 += parts.dropLast().suffix(1) } }
      let exists = !parts.contains("nodes") || nodes.contains(parts.last ?? "")
      return SecureClient.Reply(status: exists ? 200 : 404, body: Array("{}".utf8))
    }
    try await clients.withAnyAPI { api in
      var stalled = StalledDaemonSet()
      for pods in polls {
        let isComplete = try await stalled.advance(pods.map(\.entry), api)
        #expect(!isComplete)
      }
    }
    #expect(evicted.withLock { $0 } == expected)
  }
}
