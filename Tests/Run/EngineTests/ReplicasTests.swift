// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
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
    let replicas = Replicas(of: Self.pods("db0+"), among: Self.pods("db0+"))
    #expect(replicas.missing(among: Self.pods(after), nodesLeave: nodesLeave).count == missing)
  }

  @Test(arguments: changes) func theFirstPodEnds(before: String, after: String, missing: [String]) {
    let all: [NodePod] = Self.pods(before)
    let replicas = Replicas(of: Array(all.prefix(1)), among: all)
    #expect(replicas.missing(among: Self.pods(after)).map(\.name) == missing)
  }
}
