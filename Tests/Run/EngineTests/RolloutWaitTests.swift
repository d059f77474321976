// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Releases
import Spec
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects

/// The wait for a chart with one DaemonSet, on a clock that jumps.
@Suite struct RolloutWaitTests {
  private static let agent: JSONValue = [
    "apiVersion": "apps/v1", "kind": "DaemonSet",
    "metadata": ["name": "agent", "namespace": "net", "uid": "1"],
  ]

  /// `ready` returns how many of five pods are ready after some seconds; `lists` is by path.
  private func failure(
    created: Int = 5,
    lists: [String: JSONValue] = [:],
    ready: @escaping @Sendable (Int) -> Int = { _ in 0 }
  ) async throws -> Failure? {
    let time = JumpingTime()
    let client = SecureClient(base: "https://test") { _, query, _ in
      let path = String(query.prefix { $0 != "?" })
      var answer: JSONValue = ["items": lists[path] ?? []]
      if path == "/apis/apps/v1" {
        answer = ["resources": [["name": "daemonsets", "kind": "DaemonSet", "namespaced": true]]]
      } else if path == "/apis/apps/v1/namespaces/net/daemonsets/agent" {
        let available = ready(Int(time.now.components.seconds))
        let status: JSONValue = [
          "desiredNumberScheduled": 5, "currentNumberScheduled": .integer(created),
          "updatedNumberScheduled": .integer(created), "numberAvailable": .integer(available),
        ]
        answer = Self.agent.merging(["status": status])
      }
      return SecureClient.Reply(status: 200, body: answer.encoded)
    }
    let release = Release(
      ChartSpec(name: "net", namespace: "net"),
      state: .due(.install),
      digest: Digest(of: "x"),
      rendered: [APIObject(Self.agent, reason: "")]
    )
    let order = try ChartOrder([release], beside: [])
    let run = ObjectStepRunner(
      desired: DesiredObjects(order: order, pruning: .none, method: .serverSide),
      timeout: .seconds(30),
      api: KubernetesAPI(client: client),
      events: { _ in }
    )
    do {
      try await Time.$source.withValue(time) { try await run.run(.awaitRollout("net/net")) }
      return nil
    } catch let failure as Failure {
      return failure
    }
  }

  @Test(arguments: [(20, false), (40, true)])
  func theTimeLimitIsForEachPod(_ seconds: Int, _ fails: Bool) async throws {
    let found = try await failure(ready: { $0 / seconds })
    #expect((found != nil) == fails)
  }

  /// An event does not count if all pods exist, or if it is about a previous object of that name.
  @Test(arguments: [(0, "1", true), (5, "1", false), (0, "0", false)])
  func refusedPodsAreExplained(_ created: Int, _ uid: String, _ isNamed: Bool) async throws {
    let event: JSONValue = [
      "involvedObject": ["kind": "DaemonSet", "name": "agent", "uid": .string(uid)],
      "message": "violates PodSecurity",
    ]
    let found = try await failure(
      created: created,
      lists: ["/api/v1/namespaces/net/events": [event]]
    )
    let text = try #require(found).description
    #expect(
      text.contains("daemonset/agent -n net cannot create pods: violates PodSecurity") == isNamed
    )
    #expect(text.contains("podSecurity: privileged") == isNamed)
  }

  @Test(arguments: ["False", "True"])
  func aPodNetworkThatCannotStartIsNamed(_ ready: String) async throws {
    let unscheduled: JSONValue = ["type": "PodScheduled", "reason": "Unschedulable"]
    let node: JSONValue = [
      "type": "Ready", "status": .string(ready), "message": "NetworkReady=false",
    ]
    let container: JSONValue = [
      "image": "calico", "state": ["waiting": ["reason": "ErrImagePull"]],
    ]
    let network: JSONValue = [
      "metadata": ["name": "node", "uid": "2"], "spec": ["hostNetwork": true],
      "status": ["containerStatuses": [container]],
    ]
    let found = try await failure(lists: [
      "/api/v1/namespaces/net/pods": [["status": ["conditions": [unscheduled]]]],
      "/api/v1/nodes": [["status": ["conditions": [node]]]], "/api/v1/pods": [network],
    ])
    let text = try #require(found).description
    #expect(text.contains("cannot pull calico") == (ready == "False"))
  }

  @Test(arguments: [(500, 220, true), (500, 300, false), (404, 120, false)])
  func aWebhookMayStartLate(status: Int, seconds: Int, isApplied: Bool) async {
    let object = APIObject(Self.agent, reason: "")
    let time = JumpingTime()
    let client = SecureClient(base: "https://test") { _, query, _ in
      let isUp = query == "/a" || time.now > .seconds(seconds)
      return SecureClient.Reply(status: isUp ? 200 : status, body: Array("{}".utf8))
    }
    let pending = ObjectComparison.Pending(object: object, path: "/a", change: .creation(object))
    let writer = ObjectWriter(
      method: .serverSide,
      prerequisites: Prerequisites(changing: []),
      events: { _ in },
      webhookTimeout: HealthCheck.defaultTimeout
    )
    let result: Void? = try? await Time.$source.withValue(time) {
      try await writer.apply(pending, KubernetesAPI(client: client))
    }
    #expect((result != nil) == isApplied)
  }

  @Test func aPolicyShowsNoPasswordOfAStoredHook() async throws {
    var hook = APIObject(Self.agent, reason: "").owned(by: "net", in: "net")
    hook.passwords = [Sensitive("correct-horse")]
    let client = SecureClient(base: "https://test") { _, query, _ in
      let answer: JSONValue = ["message": "denied: correct-horse"]
      return SecureClient.Reply(status: query == "/a" ? 404 : 403, body: answer.encoded)
    }
    let pending = ObjectComparison.Pending(object: hook, path: "/a", change: .creation(hook))
    let writer = ObjectWriter(
      method: .serverSide,
      prerequisites: Prerequisites(changing: []),
      events: { _ in }
    )
    let found = await #expect(throws: Failure.self) {
      try await writer.apply(pending, KubernetesAPI(client: client))
    }
    let text = try #require(found).description
    #expect(text.contains("denied") && !text.contains("correct-horse"))
  }

  @Test func warningsAreShownWithoutPasswords() async throws {
    let text = "{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}}"
    var object = try #require(ManifestReader.read(text: text, file: "m.yaml").objects.first)
    object.passwords = [Sensitive("correct-horse")]
    let headers = [#"299 - "would violate PodSecurity \"baseline\"""#, "odd correct-horse"]
    let client = SecureClient(base: "https://test") { _, _, _ in
      SecureClient.Reply(status: 200, body: Array("{}".utf8), warningHeaders: headers)
    }
    let pending = ObjectComparison.Pending(object: object, path: "/a", change: .creation(object))
    try await confirmation { warned in
      let events: EventSink = { event in
        guard case .note(let note) = event else { return }
        #expect(note.contains(#"warns: would violate PodSecurity "baseline"; odd"#))
        #expect(note.contains("from the manifest") && !note.contains("correct-horse"))
        warned()
      }
      try await ObjectWriter(
        method: .serverSide,
        prerequisites: Prerequisites(changing: []),
        events: events
      )
      .apply(pending, KubernetesAPI(client: client))
    }
  }

  @Test func everyStalledWorkloadIsExplained() async throws {
    let unscheduled: JSONValue = [
      "type": "PodScheduled", "reason": "Unschedulable", "message": "no CPU",
    ]
    let pulling: JSONValue = ["image": "typo", "state": ["waiting": ["reason": "ErrImagePull"]]]
    let states: [String: JSONValue] = [
      "large": ["conditions": [unscheduled]], "wrong": ["containerStatuses": [pulling]],
    ]
    let workloads: [APIObject] = states.keys.sorted().map { name in
      let labels: JSONValue = ["matchLabels": ["app": .string(name)]]
      let patch: JSONValue = [
        "metadata": ["name": .string(name)], "spec": ["selector": labels],
        "status": ["desiredNumberScheduled": 2],
      ]
      return APIObject(Self.agent.merging(patch), reason: "")
    }
    let client = SecureClient(base: "https://test") { _, query, _ in
      var answer: JSONValue = ["items": []]
      if query == "/apis/apps/v1" {
        answer = ["resources": [["name": "daemonsets", "kind": "DaemonSet", "namespaced": true]]]
      }
      for workload in workloads {
        if query.hasSuffix("/daemonsets/\(workload.name)") { answer = workload.content }
        guard query.contains("app%3D\(workload.name)") else { continue }
        let pods: [JSONValue] = [1, 2].map { (index: Int) -> JSONValue in
          let metadata: JSONValue = [
            "name": .string("\(workload.name)-\(index)"), "namespace": "net",
          ]
          return ["metadata": metadata, "status": states[workload.name] ?? [:]]
        }
        answer = ["items": .array(pods)]
      }
      return SecureClient.Reply(status: 200, body: answer.encoded)
    }
    let loop = WorkloadWait(timeout: .seconds(30), events: { _ in })
    let watch = RolloutWatch(.server(KubernetesAPI(client: client)), workloads, without: [], loop)
    let found = await #expect(throws: Failure.self) {
      try await Time.$source.withValue(JumpingTime()) { try await watch.wait(until: "all run") }
    }
    let why: String = try #require(found?.why)
    #expect(
      why.contains("net/wrong-1 cannot pull typo")
        && why.contains("net/large-1 has no node: no CPU")
    )
    #expect(!why.contains("-2 "))
  }

  /// `labels` are those that the same plan gives the namespace.
  @Test(
    arguments: [
      ("default", "{}", "move the workload to its own Namespace"),
      ("net", "{}", "add the Namespace net to the manifests"),
      ("net", "{pod-security.kubernetes.io/enforce: privileged}", nil),
    ] as [(String, String, String?)]
  )
  func aPlanHasTheWarningsOfItsDryRuns(namespace: String, labels: String, advice: String?)
    async throws
  {
    let text: String = """
      {apiVersion: v1, kind: Namespace, metadata: {name: net, labels: \(labels)}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: agent, namespace: \(namespace)}}
      """
    let kinds: JSONValue = [
      ["name": "pods", "kind": "Pod", "namespaced": true],
      ["name": "namespaces", "kind": "Namespace", "namespaced": false],
    ]
    let client = SecureClient(base: "https://test") { method, query, body in
      guard method != "GET" else {
        let answer: JSONValue = ["resources": kinds]
        return SecureClient.Reply(status: query == "/api/v1" ? 200 : 404, body: answer.encoded)
      }
      let headers: [String] = query.contains("/pods") ? [#"299 - "would violate PodSecurity""#] : []
      return SecureClient.Reply(status: 200, body: body ?? [], warningHeaders: headers)
    }
    let objects: [APIObject] = ManifestReader.read(text: text, file: "m.yaml").objects
    let scope = ComparisonScope(wanted: [.addons: objects], pruning: .none, method: .serverSide)
    let found = try await ComparisonReader(api: KubernetesAPI(client: client)).comparison(in: scope)
    #expect(found.pending[.addons]?.count == 2)
    #expect(found.warnings.map { $0.contains(advice ?? "") } == (advice == nil ? [] : [true]))
  }
}
