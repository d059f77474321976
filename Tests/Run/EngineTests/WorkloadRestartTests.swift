// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine

/// How all pods get a new CA or new tokens.
@Suite struct WorkloadRestartTests {
  /// An API whose Deployments replace their pods at once, except for paused and broken ones.
  private final class Server: Sendable {
    struct Deployment {
      var spec: JSONValue = [:]
      var isReady = true
      /// How the API answers requests to change it.
      var refusal: Int?
      /// Whether it breaks when it restarts.
      var breaks = false
      var restarts = 0
      var hasOldPod = true
      var annotations: JSONValue = [:]
      /// Whether its budget forbids an eviction.
      var isProtected = false
      var namespace = "shop"
    }
    let deployments: Mutex<[String: Deployment]>

    init(_ deployments: [String: Deployment]) { self.deployments = Mutex(deployments) }

    func answer(_ method: String, _ path: String, _ body: [UInt8]?) -> SecureClient.Reply {
      deployments.withLock { all in
        let bare = path.prefix { $0 != "?" }
        let name = String(bare.split(separator: "/").last ?? "")
        if method == "PATCH", var deployment = all[name] {
          if let status = deployment.refusal {
            return SecureClient.Reply(status: status, body: Array("{}".utf8))
          }
          let patch = body.flatMap(JSONValue.parse) ?? [:]
          let annotations = patch["metadata"]?["annotations"] ?? [:]
          deployment.annotations = deployment.annotations.merging(annotations)
          if let spec = patch["spec"] {
            deployment.spec = deployment.spec.merging(spec)
            deployment.restarts += 1
            if deployment.isReady { deployment.hasOldPod = false }
            if deployment.breaks { deployment.isReady = false }
          }
          all[name] = deployment
          return SecureClient.Reply(status: 200, body: Array("{}".utf8))
        }
        if bare.contains("/deployments/"), let deployment = all[name] {
          return SecureClient.Reply(status: 200, body: Self.object(name, deployment).encoded)
        }
        if name == "eviction" {
          let isRefused = all.values.contains(where: \.isProtected)
          return SecureClient.Reply(status: isRefused ? 429 : 201, body: Array("{}".utf8))
        }
        let items: [JSONValue] =
          switch bare {
          case "/apis/apps/v1/deployments": all.sorted { $0.key < $1.key }.map(Self.object)
          case "/api/v1/pods": all.filter(\.value.hasOldPod).keys.sorted().map(Self.oldPod)
          case "/api/v1/namespaces/shop/pods":
            [["status": ["conditions": [["type": "Ready", "status": "True"]]]]]
          default: []
          }
        let list: JSONValue = ["items": .array(items)]
        return SecureClient.Reply(status: 200, body: list.encoded)
      }
    }

    private static func object(_ name: String, _ deployment: Deployment) -> JSONValue {
      [
        "metadata": [
          "name": .string(name), "namespace": .string(deployment.namespace),
          "annotations": deployment.annotations,
        ],
        "spec": deployment.spec,
        "status": [
          "replicas": 1, "updatedReplicas": 1, "availableReplicas": deployment.isReady ? 1 : 0,
        ],
      ]
    }

    private static func oldPod(_ name: String) -> JSONValue {
      [
        "metadata": [
          "name": .string(name), "namespace": "shop", "creationTimestamp": "2020-01-01T00:00:00Z",
          "ownerReferences": [["kind": "ReplicaSet", "name": .string(name), "controller": true]],
        ],
        "status": ["phase": "Running"],
      ]
    }
  }

  /// Returns the warnings.
  private func restart(_ server: Server, tolerating: Set<String> = []) async throws -> [String] {
    let notes = Recording()
    let clients = ClusterClients.simulated { server.answer($0, $1, $2) }
    var restart = WorkloadRestart(clients, so: .newTokens, timeout: .zero) { event in
      if case .note(let text) = event { await notes.add(text) }
    }
    restart.tolerated = tolerating
    try await Time.$source.withValue(JumpingTime()) { [restart] in try await restart.run() }
    return await notes.entries
  }

  @Test(
    "without a count of watches, no pod moves while proxies may be backing off",
    arguments: [
      (WorkloadRestart.Purpose.newTokens, 5, 115), (.newCA, 20, 40), (.newTokens, 3600, 0),
    ]
  )
  func youngServers(purpose: WorkloadRestart.Purpose, age: Int, pause: Int) async {
    let found = ["cp": ServiceStart(earliest: "1", latest: "1", age: .seconds(age))]
    let rest = await ReconnectedServers().remainingPause(after: found, limit: purpose.longestPause)
    #expect(rest == .seconds(pause))
  }

  @Test("what was broken, deleted or refused before only causes a warning")
  func brokenBefore() async throws {
    let server = Server([
      "web": .init(), "broken": .init(isReady: false, hasOldPod: false),
      "deleted": .init(refusal: 404, hasOldPod: false),
      "guarded": .init(refusal: 403, hasOldPod: false),
    ])
    let warnings = try await restart(server)
    #expect(warnings.count == 1)
    #expect(warnings.first?.contains("broken -n shop (0 of 1 pods are ready)") == true)
    #expect(warnings.first?.contains("guarded -n shop (HTTP 403") == true)
    #expect(warnings.first?.contains("deleted") == false)
  }

  @Test func theOldPodOfABrokenWorkloadStopsNothing() async throws {
    let warnings = try await restart(Server(["crashing": .init(isReady: false)]))
    #expect(warnings.last?.hasSuffix("yet: shop/crashing") == true)
  }

  @Test("the old key stays as long as pods of a paused workload need it")
  func paused() async throws {
    let server = Server(["web": .init(), "paused": .init(spec: ["paused": true])])
    let failure = await #expect(throws: Failure.self) { try await restart(server) }
    #expect(
      failure?.why == "shop/paused" && failure?.remedy?.contains("kubectl delete pod") == true
    )
    // The user deletes the pod.
    server.deployments.withLock { $0["paused"]?.hasOldPod = false }
    #expect(try await restart(server).count == 1)
    #expect(server.deployments.withLock { $0.mapValues(\.restarts) } == ["web": 1, "paused": 0])
  }

  @Test(arguments: [("Cluster", true, true), ("Cluster", false, false), ("Job", true, false)])
  func theOldCAStaysForPodsOfOperators(kind: String, hasToken: Bool, stops: Bool) async throws {
    let directory: String = hasToken ? "/var/run/secrets/kubernetes.io/serviceaccount" : "/data"
    let container: JSONValue = ["volumeMounts": [["mountPath": .string(directory)]]]
    let owner: JSONValue = ["kind": .string(kind), "controller": true]
    let pod: JSONValue = [
      "metadata": ["name": "db-1", "namespace": "shop", "ownerReferences": [owner]],
      "spec": ["containers": [container]], "status": ["phase": "Running"],
    ]
    let clients = ClusterClients.simulated { _, path, _ in
      let list: JSONValue = ["items": .array(path.contains("pods") ? [pod] : [])]
      return SecureClient.Reply(status: 200, body: list.encoded)
    }
    var restart = WorkloadRestart(clients, so: .newCA, timeout: .zero) { _ in }
    var named: String?
    do { try await restart.run() } catch let failure as Failure { named = failure.why }
    #expect(named == (stops ? "shop/db-1" : nil))
    restart.tolerated = ["shop/db-1"]
    try await restart.run()
  }

  enum Stranded: CaseIterable { case usesAPI, hasNoToken, tolerated, hasLostAPI }

  private static let lostPods: [JSONValue] = [
    ["spec": ["nodeName": "dead"], "status": ["phase": "Running"]],
    ["status": ["conditions": [["type": "PodScheduled", "reason": "Unschedulable"]]]],
  ]

  @Test(arguments: Stranded.allCases, lostPods)
  func aStatefulSetThatLacksANodeRunsOn(_ kind: Stranded, _ lost: JSONValue) async throws {
    let set: JSONValue = ["metadata": ["name": "db", "namespace": "shop", "uid": "1"]]
    let owner: JSONValue = ["kind": "StatefulSet", "name": "db", "controller": true, "uid": "1"]
    let token: JSONValue = ["mountPath": "/var/run/secrets/kubernetes.io/serviceaccount"]
    let container: JSONValue = kind == .hasNoToken ? [:] : ["volumeMounts": [token]]
    let alive: JSONValue = [
      "metadata": ["name": "alive", "namespace": "shop", "ownerReferences": [owner]],
      "spec": ["nodeName": "alive", "containers": [container]], "status": ["phase": "Running"],
    ]
    let pods: [JSONValue] = [lost.merging(["metadata": ["ownerReferences": [owner]]]), alive]
    let clients = ClusterClients.simulated { _, path, body in
      #expect(body.flatMap(JSONValue.parse)?["spec"] == nil)
      let items = path.contains("statefulsets") ? [set] : path.contains("pods") ? pods : []
      return SecureClient.Reply(
        status: 200,
        body: JSONValue.object(["items": .array(items)]).encoded
      )
    }
    let notes = Recording()
    var restart = WorkloadRestart(clients, so: .newCA, timeout: .zero) { event in
      if case .note(let text) = event { await notes.add(text) }
    }
    restart.absentNodes = ["dead"]
    restart.tolerated = kind == .tolerated ? ["shop/db"] : []
    restart.isRepair = kind == .hasLostAPI
    guard kind != .usesAPI else {
      var failure: Failure?
      do { try await restart.run() } catch { failure = error as? Failure }
      #expect(failure?.what.hasSuffix("next step: shop/alive") == true)
      return
    }
    try await restart.run()
    #expect(await notes.entries.last?.hasSuffix("yet: shop/alive") == true)
    #expect(await notes.entries.last?.contains("have a working node") == true)
  }

  @Test(arguments: [1, 2])
  func aWorkloadThatBreaksByTheRestartStopsEveryRun(replicas: Int) async throws {
    let server = Server([
      "a": .init(spec: ["replicas": .integer(replicas)], breaks: true), "b": .init(),
    ])
    for _ in 1...2 {
      let failure = await #expect(throws: Failure.self) { try await restart(server) }
      #expect(failure?.remedy?.hasSuffix("--tolerate shop/a") == true)
      #expect(server.deployments.withLock { $0.mapValues(\.restarts) } == ["a": 1, "b": 0])
    }
    _ = try await restart(server, tolerating: ["shop/a"])
    #expect(server.deployments.withLock { $0.mapValues(\.restarts) } == ["a": 1, "b": 1])
  }

  @Test(
    arguments: [
      (["strategy": ["type": "Recreate"]], false),
      (["strategy": ["rollingUpdate": ["maxUnavailable": "25%", "maxSurge": "25%"]]], true),
      (["strategy": ["rollingUpdate": ["maxUnavailable": 1, "maxSurge": 1]]], false),
      (["strategy": ["rollingUpdate": ["maxUnavailable": "25%", "maxSurge": 0]]], false),
    ] as [(JSONValue, Bool)]
  )
  func aBudgetHoldsUpRolloutsThatStopPodsFirst(_ spec: JSONValue, _ restarts: Bool) async throws {
    let server = Server(["db": .init(spec: spec, isProtected: true)])
    #expect((try? await restart(server)) == (restarts ? [] : nil))
    #expect(server.deployments.withLock { $0["db"]?.restarts } == (restarts ? 1 : 0))
    #expect(try await restart(server, tolerating: ["shop/db"]) == [])
  }

  @Test func aBudgetHoldsUpOnlyItsNamespace() async throws {
    let other = Server.Deployment(namespace: "web")
    let server = Server([
      "db": .init(isProtected: true), "z": .init(), "web-1": other, "web-2": other,
    ])
    let failure = await #expect(throws: Failure.self) { try await restart(server) }
    #expect(failure?.remedy?.hasSuffix("--tolerate shop/db") == true)
    #expect(
      server.deployments.withLock { $0.mapValues(\.restarts) } == [
        "db": 0, "z": 0, "web-1": 1, "web-2": 1,
      ]
    )
  }

  @Test(arguments: [
    ("/etc/kubernetes/admin.conf", true, true), ("/etc/kubernetes/kube-vip.conf", true, true),
    ("/etc/haproxy/haproxy.cfg", true, false), ("/etc/kubernetes/admin.conf", false, false),
  ])
  func aStaticPodWithAKubeconfigMayHoldTheEndpoint(path: String, isStatic: Bool, holds: Bool) {
    let annotations: JSONValue = isStatic ? ["kubernetes.io/config.mirror": "1"] : [:]
    let spec: JSONValue = ["hostNetwork": true, "volumes": [["hostPath": ["path": .string(path)]]]]
    let pod: JSONValue = ["metadata": ["annotations": annotations], "spec": spec]
    #expect(EndpointStaticPodCheck.mayHoldEndpoint(PodView(pod)) == holds)
  }
}
