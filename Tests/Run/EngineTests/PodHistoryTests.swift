// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Testing
import Values

@testable import Engine

@Suite struct PodHistoryTests {
  private static func pod(_ name: String, _ reason: String, restarts: Int) throws -> PodView {
    let text = """
      {"metadata": {"name": "\(name)", "uid": "\(name)"}, "status": {"containerStatuses": [
        {"name": "sidecar", "restartCount": 40},
        {"name": "main", "restartCount": \(restarts), "state": {"waiting": {"reason": "\(reason)"}}}]}}
      """
    return PodView(try #require(JSONValue.parse(Array(text.utf8))))
  }

  @Test(arguments: [
    ("CrashLoopBackOff", 0, 1, true), ("CrashLoopBackOff", 3, 4, false),
    ("CrashLoopBackOff", 3, 5, true), ("InvalidImageName", 3, 3, true),
  ])
  func anEarlierCrashGetsTwoMoreStarts(reason: String, before: Int, after: Int, ends: Bool) throws {
    var history = PodHistory()
    let spared = try Self.pod("old", "CrashLoopBackOff", restarts: 9)
    for restarts in [before, after] {
      history.note([spared, try Self.pod("web", reason, restarts: restarts)], at: .zero)
    }
    let limit = reason == "CrashLoopBackOff" ? 90 : 30
    #expect(history.hopeless(at: .seconds(limit - 1)) == nil)
    #expect(history.hopeless(at: .seconds(limit))?.pod == (ends ? "web" : nil))
    let worst = try #require(history.problems.first)
    #expect(history.remedy(for: worst).contains("kubectl delete pod") == !ends)
  }

  private static func waiting(_ reason: String, _ message: String, spec: JSONValue = [:])
    -> PodView
  {
    let state: JSONValue = ["waiting": ["reason": .string(reason), "message": .string(message)]]
    return ["spec": spec, "status": ["containerStatuses": [["state": state]]]]
  }

  private static let backOff: PodView = waiting(
    "ImagePullBackOff",
    "Back-off pulling image \"a\""
  )

  @Test(arguments: [
    ("ErrImagePull", "r.example/a:1: not found", true),
    ("ErrImagePull", "unexpected status: 401 Unauthorized", true),
    ("ErrImagePull", "unexpected status: 429 Too Many Requests", false),
    ("ErrImagePull", "unexpected status: 503 Service Unavailable", false),
    ("ErrImagePull", "dial tcp 192.0.2.1:443: i/o timeout", false),
    ("ErrImagePull", "pull QPS exceeded", false),
    ("CreateContainerConfigError", "secret \"db\" not found", false),
    ("CreateContainerConfigError", "couldn't find key a in ConfigMap n/c", false),
    ("CreateContainerConfigError", "container has runAsNonRoot and image will run as root", true),
  ])
  func onlyAnswersThatLastEndAWaitEarly(reason: String, message: String, ends: Bool) {
    var history = PodHistory()
    let pod: PodView = Self.waiting(reason, message)
    history.note([pod], at: .zero)
    history.note([reason == "ErrImagePull" ? Self.backOff : pod], at: .seconds(12))
    #expect(history.hopeless(at: .seconds(29)) == nil)
    #expect((history.hopeless(at: .seconds(600)) != nil) == ends)
  }

  @Test func aPullSecretMayStillBeCreated() {
    var history = PodHistory()
    let spec: JSONValue = ["imagePullSecrets": [["name": "login"]]]
    history.note([Self.waiting("ErrImagePull", "401 Unauthorized", spec: spec)], at: .zero)
    #expect(history.hopeless(at: .seconds(600)) == nil)
  }

  @Test func aPullThatFailedBeforeTheRunGetsItsNextAttempt() throws {
    var history = PodHistory()
    let message: String = "Back-off pulling image \"a\": ErrImagePull: 401 Unauthorized"
    for time in [0, 200] {
      history.note([Self.waiting("ImagePullBackOff", message)], at: .seconds(time))
    }
    #expect(history.hopeless(at: .seconds(290)) == nil)
    #expect(history.remedy(for: try #require(history.problems.first)).contains("delete pod"))
    history.note([Self.waiting("ErrImagePull", "401 Unauthorized")], at: .seconds(300))
    #expect(history.hopeless(at: .seconds(330)) != nil)
  }

  @Test func aCrashLoopMayLastWhileAnotherPodIsCreated() throws {
    var history = PodHistory()
    let web = try Self.pod("web", "CrashLoopBackOff", restarts: 0)
    let database: PodView = ["spec": ["nodeName": "a"], "status": ["phase": "Pending"]]
    for time in [0, 100] { history.note([web, database], at: .seconds(time)) }
    #expect(history.hopeless(at: .seconds(189)) == nil)
    #expect(history.hopeless(at: .seconds(190))?.pod == "web")
  }

  @Test func podsThatComeAndGoAreNoProgress() {
    var history = PodHistory()
    var found: [Int] = []
    for (ready, container) in [(1, "init"), (0, "init"), (1, "init"), (1, "main"), (2, "main")] {
      let id = JSONValue.string("\(found.count)")
      let status: JSONValue = ["name": .string(container), "containerID": id]
      let pod: PodView = ["metadata": ["uid": id], "status": ["containerStatuses": [status]]]
      history.note([pod], counts: ["ready": ready], at: .zero)
      found.append(history.progress)
    }
    #expect(found == [1, 1, 1, 2, 3])
  }
}
