// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Planner
import Releases
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects

/// What a run with many objects asks of the API.
@Suite struct ManyObjectsTests {
  /// An API that stores objects by their paths, and counts the requests for the items.
  private final class Server: Sendable {
    let objects = Mutex<[String: JSONValue]>([:])
    let requests = Mutex<[String: Int]>([:])
    let writes = Mutex<[String]>([])
    /// An item that is refused until another has been written.
    let need: (item: String, other: String)?

    init(need: (item: String, other: String)? = nil) { self.need = need }

    var api: KubernetesAPI {
      KubernetesAPI(client: SecureClient(base: "") { self.answer($0, $1, $2) })
    }

    private func answer(_ method: String, _ query: String, _ body: [UInt8]?) -> SecureClient.Reply {
      func reply(_ status: Int, _ value: JSONValue?) -> SecureClient.Reply {
        SecureClient.Reply(status: value == nil ? 404 : status, body: value?.encoded ?? [])
      }
      let path = String(query.prefix { $0 != "?" })
      let name = String(path.split(separator: "/").last ?? "")
      let kind = method != "PATCH" ? method : query.contains("dryRun") ? "dry run" : "write"
      if name.hasPrefix("item-") { requests.withLock { $0[kind, default: 0] += 1 } }
      switch (kind, path) {
      case (_, "/version"): return reply(200, ["gitVersion": "v1.34.3"])
      case (_, "/api/v1"):
        let kinds: JSONValue = [
          ["name": "configmaps", "kind": "ConfigMap", "namespaced": true],
          ["name": "limitranges", "kind": "LimitRange", "namespaced": true],
        ]
        return reply(200, ["resources": kinds])
      case (_, "/api/v1/configmaps"):
        let all = objects.withLock { $0.values.filter { $0["kind"] == "ConfigMap" } }
        return reply(
          200,
          ["items": .array(all.map { $0.merging(["kind": .null, "apiVersion": .null]) })]
        )
      case ("GET", _): return reply(200, objects.withLock { $0[path] })
      case ("DELETE", _): return reply(200, objects.withLock { $0.removeValue(forKey: path) })
      case ("write", _):
        if let need, name == need.item, !writes.withLock({ $0.contains(need.other) }) {
          return reply(500, ["message": "not yet"])
        }
        writes.withLock { $0.append(name) }
        objects.withLock { $0[path] = body.flatMap(JSONValue.parse) }
        fallthrough
      default: return reply(200, body.flatMap(JSONValue.parse))
      }
    }
  }

  private static let limits =
    "{apiVersion: v1, kind: LimitRange, metadata: {name: limits, namespace: shop}}"

  /// Returns the requests for the items, by their kind.
  @discardableResult
  private func up(
    _ server: Server,
    value: String,
    count: Int = 40,
    beside other: String = "",
    meanwhile: () -> Void = {}
  ) async throws -> [String: Int] {
    let text = (0..<count).map {
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: item-\($0), namespace: shop}, data: {a: \(value)}}\n---\n"
    }
    let order = try ChartOrder(
      [],
      beside: ManifestReader.read(text: text.joined() + other, file: "m.yaml").objects
    )
    let desired = DesiredObjects(order: order, pruning: .now(except: []), method: .serverSide)
    server.requests.withLock { $0 = [:] }
    let plan = try await ComparisonReader(api: server.api).changes(of: desired)
    meanwhile()
    let run = ObjectStepRunner(
      desired: desired,
      reusable: plan.comparison.reusable,
      timeout: .seconds(30),
      api: server.api
    ) { _ in }
    for step in ObjectStep.all(for: plan.lines.sorted { $0.key < $1.key }.flatMap(\.value)) {
      try await Time.$source.withValue(JumpingTime()) { try await run.run(step) }
    }
    return server.requests.withLock { $0 }
  }

  @Test func eachObjectCostsOneDryRunAndOneWrite() async throws {
    let server = Server()
    #expect(try await up(server, value: "first") == ["dry run": 40, "GET": 40, "write": 40])
    #expect(server.writes.withLock { $0.first } == ApplySet.name)
    #expect(try await up(server, value: "second") == ["dry run": 40, "write": 40])
    #expect(try await up(server, value: "second") == ["dry run": 40])
    #expect(try await up(server, value: "second", count: 20)["DELETE"] == 20)
    #expect(server.objects.withLock { $0.count } == 21)
  }

  @Test func whatHasChangedSinceThePlanIsTriedAgain() async throws {
    let server = Server()
    try await up(server, value: "first")
    let path = "/api/v1/namespaces/shop/configmaps/item-7"
    let requests = try await up(server, value: "second") {
      server.objects.withLock { $0[path] = $0[path]?.merging(["data": ["a": "second"]]) }
    }
    #expect(requests == ["dry run": 41, "write": 39])
    #expect(try await up(server, value: "third", beside: Self.limits)["dry run"] == 80)
  }

  @Test(arguments: [("item-30", "item-2"), ("item-2", "item-30")])
  func anObjectMayNeedAnotherOfItsKind(item: String, other: String) async throws {
    let server = Server(need: (item, other))
    try await up(server, value: "first")
    #expect(server.writes.withLock { $0.count { $0.hasPrefix("item-") } } == 40)
  }

  @Test func kindsThatAdmissionMayReadKeepTheirPlace() {
    let kinds = [
      "networking.k8s.io/v1 IngressClass", "networking.k8s.io/v1 Ingress", "apps/v1 Deployment",
      "batch/v1 Job", "apps/v1 Deployment", "a.example/v1 Pool", "a.example/v1 Pool",
      "a.example/v1 Ingress",
    ]
    let objects = kinds.map { $0.split(separator: " ").map { JSONValue.string(String($0)) } }.map {
      APIObject(["apiVersion": $0[0], "kind": $0[1]], reason: "")
    }
    #expect(
      ApplyOrder.sorted(objects).runs(of: ApplyOrder.batch).map(\.count) == [1, 2, 1, 1, 2, 1]
    )
  }

  /// A controller manager takes about five Deployments a second, even if no pod changes.
  @Test func theTimeLimitIsForEachWorkload() async throws {
    let time = JumpingTime()
    let all = (0..<40).map { number -> JSONValue in
      [
        "apiVersion": "apps/v1", "kind": "Deployment", "spec": ["replicas": 0],
        "metadata": ["name": .string("item-\(number)"), "namespace": "shop", "generation": 1],
      ]
    }
    let client = SecureClient(base: "") { _, path, _ in
      #expect(!path.contains("item-") && !path.contains("/pods"))
      let items = all.enumerated().map { number, object in
        time.now < .seconds(number * 10)
          ? object : object.merging(["status": ["observedGeneration": 1]])
      }
      let answer: JSONValue = [
        "resources": [["name": "deployments", "kind": "Deployment", "namespaced": true]],
        "items": .array(path.contains("/deployments") ? items : []),
      ]
      return SecureClient.Reply(status: 200, body: answer.encoded)
    }
    let watch = RolloutWatch(
      .server(KubernetesAPI(client: client)),
      all.map { APIObject($0, reason: "") },
      without: [],
      WorkloadWait(timeout: .seconds(30)) { _ in }
    )
    #expect(try await Time.$source.withValue(time) { try await watch.wait(until: "they run") })
  }
}
