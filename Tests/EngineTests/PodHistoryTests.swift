// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Testing
import Values

@testable import Engine

@Suite struct PodHistoryTests {
  private static func pod(_ name: String, _ reason: String, restarts: Int) throws -> JSONValue {
    let text = """
      {"metadata": {"name": "\(name)", "uid": "\(name)"}, "status": {"containerStatuses": [
        {"name": "sidecar", "restartCount": 40},
        {"name": "main", "restartCount": \(restarts), "state": {"waiting": {"reason": "\(reason)"}}}]}}
      """
    return try #require(JSONValue.parse(Array(text.utf8)))
  }

  @Test(arguments: [
    ("CrashLoopBackOff", 0, 1, true), ("CrashLoopBackOff", 3, 4, false),
    ("CrashLoopBackOff", 3, 5, true), ("ImagePullBackOff", 3, 3, true),
  ])
  func anEarlierCrashGetsTwoMoreStarts(reason: String, before: Int, after: Int, ends: Bool) throws {
    var history = PodHistory()
    let spared = try Self.pod("old", "CrashLoopBackOff", restarts: 9)
    for restarts in [before, after] {
      history.note([spared, try Self.pod("web", reason, restarts: restarts)], at: .zero)
    }
    #expect(history.hopeless(at: .seconds(9)) == nil)
    #expect(history.hopeless(at: .seconds(10))?.pod == (ends ? "web" : nil))
    let worst = try #require(history.problems.first)
    #expect(history.remedy(for: worst).contains("kubectl delete pod") == !ends)
  }
}
