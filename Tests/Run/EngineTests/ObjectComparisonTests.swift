// SPDX-License-Identifier: Apache-2.0

import Artifacts
import ClusterAPI
import Components
import Manifests
import Planner
import Spec
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects

/// Which objects of a living cluster change, and which must not.
@Suite struct ObjectComparisonTests {
  /// An API server that has `objects`, and answers requests to apply one with `status`.
  private struct Server: Sendable {
    var objects: [JSONValue] = []
    var status = 200
    /// The collection whose conversion webhook is down.
    var unreadable: String?

    private static let kinds = [
      ("/api/v1", "ConfigMap", "configmaps"), ("/api/v1", "Service", "services"),
      ("/api/v1", "Endpoints", "endpoints"),
      ("/apis/extensions/v1beta1", "Ingress", "ingresses"),
      ("/apis/networking.k8s.io/v1", "Ingress", "ingresses"),
    ]

    func answer(_ method: String, _ path: String, _ body: [UInt8]?) -> SecureClient.Reply {
      func reply(_ status: Int, _ value: JSONValue) -> SecureClient.Reply {
        SecureClient.Reply(
          status: status,
          body: value.encoded
        )
      }
      let bare = String(path.prefix { $0 != "?" })
      if let unreadable, bare.contains("/\(unreadable)") {
        return reply(500, ["message": "conversion webhook failed: no endpoints available"])
      }
      guard method == "GET" else {
        return reply(
          status,
          status == 200 ? body.flatMap(JSONValue.parse) ?? [:] : ["message": "no"]
        )
      }
      if bare == "/api/v1/namespaces/kube-system/configmaps/kubewright" {
        let members = Self.kinds.map { root, kind, _ in
          APIObject(
            [
              "apiVersion": .string(
                root.replacing("/apis/", with: "").replacing("/api/", with: "")
              ),
              "kind": .string(kind),
            ],
            reason: ""
          )
        }
        return reply(200, ApplySet.parent(of: members, present: nil).content)
      }
      let served = Self.kinds.filter { $0.0 == bare }.map { _, kind, plural -> JSONValue in
        ["kind": .string(kind), "name": .string(plural), "namespaced": true]
      }
      if !served.isEmpty { return reply(200, ["resources": .array(served)]) }
      if path.contains("labelSelector"),
        let kind = Self.kinds.first(where: { "\($0.0)/\($0.2)" == bare })
      {
        return reply(200, ["items": .array(objects.filter { $0["kind"]?.string == kind.1 })])
      }
      return bare == "/apis/extensions"
        ? reply(200, ["versions": [["groupVersion": "extensions/v1beta1"]]]) : reply(404, [:])
    }
  }

  private static func live(
    _ kind: String,
    _ name: String,
    in namespace: String = "shop",
    by manager: String = "kubewright"
  ) -> JSONValue {
    let label = JSONValue.object(["f:\(ApplySet.memberLabel)": [:]])
    return [
      "kind": .string(kind),
      "metadata": [
        "name": .string(name), "namespace": .string(namespace),
        "managedFields": [
          ["manager": .string(manager), "fieldsV1": ["f:metadata": ["f:labels": label]]]
        ],
      ],
    ]
  }

  private static func wanted(_ kind: String, _ name: String, _ version: String = "v1") -> APIObject
  {
    APIObject(
      [
        "apiVersion": .string(version), "kind": .string(kind),
        "metadata": ["name": .string(name), "namespace": "shop"],
      ],
      reason: ""
    )
  }

  private func compare(
    _ server: Server,
    _ wanted: [APIObject],
    _ pruning: ComparisonScope.Pruning = .now(except: [])
  ) async throws -> ObjectComparison {
    let client = SecureClient(base: "") { server.answer($0, $1, $2) }
    let scope = ComparisonScope(
      wanted: [.addons: wanted],
      pruning: pruning,
      method: .serverSide
    )
    let api = KubernetesAPI(client: client)
    return try await ComparisonReader(api: api).comparison(in: scope)
  }

  @Test func onlyOurOwnObjectsAreRemoved() async throws {
    let server = Server(objects: [
      Self.live("Service", "old"), Self.live("Service", "web"),
      // Somebody copied it with its label, and a controller copied the label of a service.
      Self.live("Service", "copy", in: "other", by: "kubectl-client-side-apply"),
      Self.live("Endpoints", "web", by: "kube-controller-manager"),
    ])
    let spared = [Self.wanted("Service", "old")]
    let web = [Self.wanted("Service", "web")]
    #expect(
      try await compare(server, web).removals.map(\.path) == [
        "/api/v1/namespaces/shop/services/old"
      ]
    )
    #expect(try await compare(server, web, .now(except: spared)).removals.isEmpty)
    #expect(try await compare(server, web, .later).removals.isEmpty)
  }

  /// Both groups show the same Ingress.
  @Test func anObjectWhoseKindHasMovedIsKept() async throws {
    let server = Server(objects: [Self.live("Ingress", "web")])
    let comparison = try await compare(
      server,
      [Self.wanted("Ingress", "web", "networking.k8s.io/v1")]
    )
    #expect(comparison.removals.isEmpty && comparison.faults.isEmpty)
  }

  @Test func aWebhookThatIsDownStopsNothing() async throws {
    let server = Server(status: 500)
    let comparison = try await compare(server, [Self.wanted("Service", "web")])
    #expect(comparison.faults.isEmpty && comparison.pending[.addons]?.count == 1)
    let refusing = Server(status: 422)
    #expect(try await !compare(refusing, [Self.wanted("Service", "web")]).faults.isEmpty)
  }

  /// Its pod may need certificates that only `up` can renew.
  @Test func aConversionWebhookThatIsDownStopsNothing() async throws {
    let old = [Self.live("Service", "old"), Self.live("Ingress", "old")]
    let comparison = try await compare(
      Server(objects: old, unreadable: "ingresses"),
      [Self.wanted("Service", "web"), Self.wanted("Ingress", "web", "networking.k8s.io/v1")]
    )
    #expect(comparison.faults.isEmpty && comparison.removals.count == 1)
    let changes = try #require(comparison.changes[.addons])
    #expect(changes.first { $0.name.contains("ingress/web") }?.summary.contains("webhook") == true)
    // Earlier stages do not even ask.
    let server = Server(objects: old, unreadable: "ingresses")
    let scope = ComparisonScope(
      wanted: [.addons: [Self.wanted("Ingress", "web", "networking.k8s.io/v1")]],
      only: [ApplySet.parent(of: [], present: nil).identity],
      pruning: .later,
      method: .serverSide
    )
    let api = KubernetesAPI(client: SecureClient(base: "") { server.answer($0, $1, $2) })
    let early = try await ComparisonReader(api: api).comparison(in: scope)
    #expect(early.pending.keys.sorted() == [.objects])
  }

  @Test func aKindThatDoesNotExistYetIsAwaited() async throws {
    let comparison = try await compare(Server(), [Self.wanted("Policy", "web", "example.org/v1")])
    #expect(comparison.faults.count == 1 && comparison.lacksKinds)
  }

  @Test func anEmptyDirectoryDeletesNothing() async throws {
    let scratch = try Scratch()
    let store = ArtifactStore(cache: scratch.path + "/cache")
    func read() async throws -> Int {
      try await ManifestFiles.read([.path(scratch.path)], artifacts: store).count
    }
    let failure = await #expect(throws: Failures.self) { try await read() }
    #expect(failure?.failures.first?.remedy?.contains("remove it from spec.manifests") == true)
    try scratch.write("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}", to: "a.yaml")
    #expect(try await read() == 1)
  }

  /// Charts give one name to the hooks of several events.
  @Test func hooksForDeletingAreLeftOut() async throws {
    let scratch = try Scratch()
    for event in ["pre-delete", "pre-install"] {
      let metadata = "{name: a, annotations: {helm.sh/hook: \(event)}}"
      try scratch.write("{apiVersion: batch/v1, kind: Job, metadata: \(metadata)}", to: event)
    }
    let objects = try await ManifestFiles.read(
      [.path("\(scratch.path)/pre-delete"), .path("\(scratch.path)/pre-install")],
      artifacts: ArtifactStore(cache: scratch.path + "/cache")
    )
    #expect(objects.map { $0.text?.file } == ["\(scratch.path)/pre-install"])
  }

  @Test func podsOfAnEarlierVersionDoNotCount() {
    func pod(_ version: String, _ time: String) -> JSONValue {
      [
        "metadata": [
          "labels": ["pod-template-hash": .string(version)], "creationTimestamp": .string(time),
        ]
      ]
    }
    let pods = [pod("1", "2026-01-01T00:00:00Z"), pod("2", "2026-01-02T00:00:00Z")]
    #expect(RolloutWatch.newest(pods.map(PodView.init)).map(\.json) == [pods[1]])
    #expect(RolloutWatch.newest([[:]]).map(\.json) == [[:]])
  }
}
