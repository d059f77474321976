// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Findings
import Manifests
import PKI
import Resources
import Spec
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Planner

@Suite("Draining nodes") struct NodeDrainTests {
  /// An API with one node and its pods, of which a budget protects those in `kept`.
  private final class Server: Sendable {
    struct Contents {
      var pods: [String]
      var kept: Set<String> = []
      /// How the API answers requests to evict those.
      var refusal = 429
      /// These have ended, but the kubelet has not deleted them yet.
      var ended: Set<String> = []
      var isOpen = true
      var isMarked = false
      var isReady = true
      var dryRuns = 0
      /// How often the node still reports a volume.
      var volumeReports = 0
      /// When the kubelet has renewed its lease.
      var renewal: JSONValue = .null
      var deletions = 0
    }
    let contents: Mutex<Contents>

    init(
      pods: [String],
      kept: Set<String> = [],
      refusal: Int = 429,
      ended: Set<String> = []
    ) {
      contents = Mutex(Contents(pods: pods, kept: kept, refusal: refusal, ended: ended))
    }

    var state: Contents { contents.withLock { $0 } }

    private static func reply(_ status: Int, _ value: JSONValue) -> SecureClient.Reply {
      SecureClient.Reply(status: status, body: value.encoded)
    }

    func answer(_ method: String, _ path: String, _ body: [UInt8]?) -> SecureClient.Reply {
      contents.withLock { contents in
        let sent = body.flatMap(JSONValue.parse)
        switch (method, path.prefix { $0 != "?" }) {
        case ("GET", "/api/v1/pods"):
          let pods = contents.pods.map { name -> JSONValue in
            let pod: JSONValue = [
              "metadata": [
                "name": .string(name), "namespace": "default",
                "ownerReferences": [["kind": "ReplicaSet", "controller": true]],
              ],
              "spec": ["nodeName": "a"],
            ]
            if name == "pinned" {
              return pod.merging(["spec": ["nodeSelector": ["kubernetes.io/hostname": "a"]]])
            }
            if name == "stuck" {
              return pod.merging(["metadata": ["deletionTimestamp": "2026-01-01T00:00:00Z"]])
            }
            if name == "ready" {
              return pod.merging(["status": ["conditions": [["type": "Ready", "status": "True"]]]])
            }
            if name == "crashing" {
              return pod.merging([
                "status": [
                  "containerStatuses": [["state": ["waiting": ["reason": "CrashLoopBackOff"]]]]
                ]
              ])
            }
            guard contents.ended.contains(name) else { return pod }
            return pod.merging([
              "metadata": ["deletionTimestamp": "2999-01-01T00:00:00Z"],
              "status": ["containerStatuses": [["state": ["waiting": [:]]]]],
            ])
          }
          return Self.reply(200, ["items": .array(pods)])
        case ("GET", "/api/v1/nodes"):
          let ready: JSONValue = ["status": ["conditions": [["type": "Ready", "status": "True"]]]]
          let own: JSONValue = [
            "metadata": [
              "name": "a",
              "annotations": contents.isMarked ? .object([DrainAnnotation.key: "true"]) : [:],
            ],
            "spec": ["unschedulable": .bool(!contents.isOpen)],
          ]
          return Self.reply(
            200,
            ["items": [ready.merging(own), ready.merging(["metadata": ["name": "b"]])]]
          )
        case ("GET", "/api/v1/nodes/a"):
          contents.volumeReports -= 1
          let volumes: JSONValue = contents.volumeReports < 0 ? [] : ["kubernetes.io/csi/data"]
          let ready: JSONValue = ["type": "Ready", "status": contents.isReady ? "True" : "Unknown"]
          return Self.reply(200, ["status": ["volumesInUse": volumes, "conditions": [ready]]])
        case ("PATCH", "/api/v1/nodes/a"):
          contents.isOpen = sent?["spec"]?["unschedulable"] == .null
          contents.isMarked = !contents.isOpen
          return Self.reply(200, [:])
        case ("GET", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/a"):
          let status: Int = contents.renewal == "fails" ? 500 : 200
          return Self.reply(status, ["spec": ["renewTime": contents.renewal]])
        case ("DELETE", let path):
          contents.deletions += 1
          contents.pods.removeAll { path.hasSuffix("/\($0)") }
          return Self.reply(200, [:])
        case ("POST", let path):
          let name = String(path.split(separator: "/")[5])
          if contents.kept.contains(name) {
            return Self.reply(
              contents.refusal,
              [
                "details": [
                  "causes": [["message": "The disruption budget web needs 2 healthy pods"]]
                ]
              ]
            )
          }
          if sent?["deleteOptions"]?["dryRun"] != nil {
            contents.dryRuns += 1
          } else {
            contents.pods.removeAll { $0 == name }
          }
          return Self.reply(201, [:])
        default: return Self.reply(200, "ok")
        }
      }
    }
  }

  private func drain(_ server: Server, timeout: Duration = .zero) -> NodeDrain {
    NodeDrain(
      clients: .simulated { method, path, body in server.answer(method, path, body) },
      timeout: timeout,
      events: { _ in }
    )
  }

  private let leaving = Drain(nodes: ["a": .lostRole], leaving: ["a"])
  private let staying = Drain(nodes: ["a": .restart], leaving: [])

  @Test(arguments: [("web", "", false), ("web", "default/web", true), ("crashing", "", true)])
  func aBudgetKeepsNoToleratedOrCrashingPod(pod: String, tolerated: String, leaves: Bool)
    async throws
  {
    let server = Server(pods: [pod], kept: [pod])
    var drainer = drain(server, timeout: .seconds(5))
    drainer.tolerated = [tolerated]
    let drained = try? await Time.$source.withValue(JumpingTime()) { [drainer] in
      try await drainer.run(staying)
    }
    #expect((drained != nil) == leaves && server.state.pods.isEmpty == leaves)
  }

  /// The grace period of `stuck` has ended at midnight, and its Ready kubelet never ends it.
  @Test(
    arguments: [Drain.Reason.reboot, .rebuild, .restart, .lostRole, .reset],
    [("00:01:00", false), ("00:02:00", true)]
  )
  func everyDrainContinuesWithoutAnOverduePod(
    reason: Drain.Reason,
    heartbeat: (time: String, passes: Bool)
  ) async {
    let server = Server(pods: ["stuck"])
    server.contents.withLock { $0.renewal = .string("2026-01-01T\(heartbeat.time).000000Z") }
    let notes = Mutex<[String]>([])
    let drainer = NodeDrain(clients: drain(server).clients, timeout: .zero) { event in
      if case .note(let text) = event { notes.withLock { $0.append(text) } }
    }
    let drained = try? await drainer.run(Drain(nodes: ["a": reason], leaving: []))
    #expect((drained != nil) == heartbeat.passes && server.state.deletions == 0)
    #expect(notes.withLock { $0.joined() }.contains("default/stuck") == heartbeat.passes)
  }

  @Test func withoutTheHeartbeatThisMachinesClockDecidesNothing() async {
    let server = Server(pods: ["stuck"])
    server.contents.withLock { $0.renewal = "fails" }
    let drainer = NodeDrain(clients: drain(server).clients, timeout: .zero) { _ in }
    let drained = try? await drainer.run(Drain(nodes: ["a": .reboot], leaving: []))
    #expect(drained == nil)
  }

  @Test(arguments: [("2026", 30, 1), ("2026", 0, 0), ("2999", 30, 0)])
  func onlyPodsThatWaitForTheirKubeletAreOverdue(year: String, grace: Int, count: Int) async throws
  {
    let pod: JSONValue = [
      "metadata": [
        "deletionTimestamp": .string("\(year)-01-01T00:00:00Z"),
        "deletionGracePeriodSeconds": .integer(grace),
      ]
    ]
    let client = SecureClient(base: "") { _, path, _ in
      let body: JSONValue = path.hasPrefix("/api/v1/pods") ? ["items": [pod]] : pod
      return SecureClient.Reply(status: 200, body: body.encoded)
    }
    #expect(
      try await DrainAPI(KubernetesAPI(client: client)).overduePods(at: .now()).count == count
    )
  }

  /// Budgets protect both pods.
  @Test(arguments: [("unready", true), ("ready", false)], [false, true])
  func onlyARebuildContinuesWithBrokenPods(row: (pod: String, passes: Bool), isRebuild: Bool) async
  {
    let server = Server(pods: [row.pod], kept: ["unready", "ready"])
    let drainer = drain(server, timeout: .seconds(300))
    let request = Drain(nodes: ["a": isRebuild ? .rebuild : .restart], leaving: [])
    let drained = try? await Time.$source.withValue(JumpingTime()) {
      try await drainer.run(request)
    }
    #expect((drained != nil) == (row.passes && isRebuild))
  }

  @Test(arguments: [true, false]) func aPodStaysIfItCouldNotComeBack(wasOpen: Bool) async throws {
    let server = Server(pods: ["pinned", "web"])
    server.contents.withLock { $0.isOpen = wasOpen }
    _ = try await Time.$source.withValue(JumpingTime()) {
      try await drain(server, timeout: .seconds(5)).run(staying)
    }
    #expect(server.state.pods == (wasOpen ? [] : ["pinned"]))
  }

  @Test("only a node that the drain has cordoned is uncordoned", arguments: [true, false])
  func cordon(wasOpen: Bool) async throws {
    let server = Server(pods: [])
    server.contents.withLock { $0.isOpen = wasOpen }
    #expect(try await drain(server).run(staying) == ["a"])
    #expect(!server.state.isOpen)
    try await drain(server).uncordon(["a"])
    #expect(server.state.isOpen == wasOpen)
  }

  @Test("a budget keeps a pod, and the node is uncordoned")
  func budget() async throws {
    let server = Server(pods: ["web-1", "web-2"], kept: ["web-2"])
    let failure = try await #require(throws: Failure.self) { try await drain(server).run(leaving) }
    #expect(failure.host == "a" && failure.kind == .deadline)
    #expect(failure.why?.contains("default/web-2: The disruption budget web needs 2") == true)
    #expect(server.state.pods == ["web-2"] && server.state.isOpen)
  }

  @Test(
    "the node is uncordoned after a refused eviction",
    arguments: [(403, Failure.Kind.deadline), (401, .unauthenticated)]
  )
  func refusal(status: Int, kind: Failure.Kind) async throws {
    let server = Server(pods: ["web-1"], kept: ["web-1"], refusal: status)
    let failure = try await #require(throws: Failure.self) { try await drain(server).run(leaving) }
    #expect(failure.kind == kind && server.state.isOpen)
  }

  /// Otherwise `plan` has no warnings about pods at all.
  @Test("a refused dry run is a reason", arguments: [(403, "not now"), (400, "no"), (404, nil)])
  func dryRuns(status: Int, reason: String?) async throws {
    let client = SecureClient(base: "") { _, _, _ in
      let message: JSONValue = ["message": .string(reason ?? "")]
      return SecureClient.Reply(status: status, body: message.encoded)
    }
    let found = try await DrainAPI(KubernetesAPI(client: client)).evict(
      NodePod([:]),
      isDryRun: true
    )
    #expect(found == reason)
  }

  @Test("only a server that has dry runs gets one", arguments: [("v1.11.5", 0), ("v1.13.0", 2)])
  func dryRunsOfOldServers(release: String, expected: Int) async throws {
    let server = Server(pods: [])
    let client = SecureClient(base: "") { method, _, _ in
      if method == "POST" { server.contents.withLock { $0.dryRuns += 1 } }
      let version: JSONValue = ["gitVersion": .string(release)]
      return SecureClient.Reply(status: 200, body: version.encoded)
    }
    let api = KubernetesAPI(client: client)
    _ = try await DrainAPI(api).refusal(toEvict: NodePod([:]))
    _ = try await ControlPlaneActivityReader(api: api, limit: .seconds(600)).podError()
    #expect(server.state.dryRuns == expected)
  }

  @Test func aMissingPermissionIsNoReasonToWait() async {
    let client = SecureClient(base: "") { _, _, _ in
      let message = #"User "me" cannot create resource "pods/eviction" in API group"#
      let body: JSONValue = ["message": .string(message)]
      return SecureClient.Reply(status: 403, body: body.encoded)
    }
    let failure = await #expect(throws: Failure.self) {
      try await DrainAPI(KubernetesAPI(client: client)).evict(NodePod([:]))
    }
    #expect(failure?.kind == .forbidden)
  }

  @Test("only a node that leaves waits for the records of ended pods")
  func endedPods() async throws {
    let server = Server(pods: ["web-1"], ended: ["web-1"])
    #expect(try await drain(server).run(staying) == ["a"])
    let failure = try await #require(throws: Failure.self) { try await drain(server).run(leaving) }
    #expect(failure.why == "default/web-1 is terminating")
  }

  @Test("a node that fails while it leaves does not wait for pods that end, but for budgets")
  func failedNode() async throws {
    let server = Server(pods: ["web-1", "web-2"], kept: ["web-2"], ended: ["web-1"])
    server.contents.withLock { $0.isReady = false }
    await #expect(throws: Failure.self) { try await drain(server).run(leaving) }
    server.contents.withLock { $0.kept = [] }
    #expect(try await drain(server).run(leaving) == ["a"])
  }

  /// Otherwise other nodes wait six minutes for them.
  @Test("only a node that leaves waits until its volumes are released", arguments: [true, false])
  func volumes(stays: Bool) async throws {
    let server = Server(pods: [])
    server.contents.withLock { $0.volumeReports = 1 }
    _ = try await drain(server, timeout: .seconds(60)).run(stays ? staying : leaving)
    #expect(server.state.volumeReports == (stays ? 1 : -1))
  }

  @Test func aDrainFailsIfItsPodsHaveNowhereToGo() async throws {
    let alone = Drain(nodes: ["a": .reboot], leaving: ["b"])
    let server = Server(pods: ["web-1"])
    let failure = try await #require(throws: Failure.self) { try await drain(server).run(alone) }
    #expect(failure.host == "a" && failure.what.hasPrefix("its pods cannot move"))
    #expect(server.state.pods == ["web-1"] && server.state.isOpen)
    #expect(try await drain(Server(pods: [])).run(alone) == ["a"])
  }

  @Test(arguments: [
    ("host", "In", "a", true), ("host", "In", "b", false), ("zone", "In", "1", false),
    ("host", "NotIn", "b", true), ("disk", "Exists", "", true), ("host", "In", "gone", false),
  ])
  func aVolumeIsStrandedWithItsLastNode(key: String, test: String, value: String, isLost: Bool)
    throws
  {
    let rule: JSONValue = [
      "key": .string(key), "operator": .string(test), "values": [.string(value)],
    ]
    let affinity: JSONValue = ["required": ["nodeSelectorTerms": [["matchExpressions": [rule]]]]]
    let nodes: [JSONValue] = [
      ["name": "a", "labels": ["host": "a", "zone": "1", "disk": ""]],
      ["name": "b", "labels": ["host": "b", "zone": "1"]],
    ]
    let bound: JSONValue = ["spec": ["nodeAffinity": affinity, "claimRef": ["name": "data"]]]
    let views: [NodeView] = nodes.map { NodeView(["metadata": $0]) }
    let volume = try #require(NodeVolume(VolumeView(bound), among: views))
    #expect(volume.isOnly(on: ["a"]) == isLost)
  }

  @Test func podsStayIfNoOtherNodeTakesThem() {
    func node(_ name: String, _ taints: JSONValue = []) -> NodeStatus {
      NodeStatus([
        "metadata": ["name": .string(name)], "spec": ["taints": taints],
        "status": [
          "conditions": [["type": "Ready", "status": "True"]],
          "nodeInfo": ["kubeletVersion": "v1.29.1"],
        ],
      ])
    }
    let tainted = node("control", [["key": "control-plane", "effect": "NoSchedule"]])
    func drained(_ name: String, _ nodes: [NodeStatus]) -> [String] {
      let drain = Drain(nodes: [name: .upgrade(Minor(1, 30))], leaving: [])
      let all = nodes.map(RunningCluster.Node.init)
      return all.filter { drain.isDue($0) && drain.hasTaker(for: $0, among: all) }.map(\.name)
    }
    #expect(drained("a", [node("a"), tainted]) == [])
    #expect(drained("control", [node("a"), tainted]) == ["control"])
    #expect(drained("a", [node("a"), node("b"), tainted]) == ["a"])
  }

  @Test func plansNameThePodsThatCannotMove() {
    func pod(_ name: String, on node: String, _ change: JSONValue = [:]) -> NodePod {
      let pod: JSONValue = [
        "metadata": [
          "name": .string(name), "namespace": "x",
          "ownerReferences": [["kind": "ReplicaSet", "controller": true]],
        ],
        "spec": [
          "nodeName": .string(node), "containers": [["resources": ["requests": ["cpu": "1"]]]],
        ],
      ]
      return NodePod(PodView(pod.merging(change)))
    }
    let pods = [
      pod("web", on: "a"), pod("alone", on: "a", ["metadata": ["ownerReferences": []]]),
      pod("cache", on: "b", ["spec": ["volumes": [["emptyDir": [:]]]]]), pod("busy", on: "c"),
    ]
    let rooms = ["a": 8, "b": 1, "c": 1].mapValues { NodeResources(["cpu": .number($0)]) }
    func moves(ending: Set<String>) -> DrainImpact {
      DrainImpact(
        of: ["a", "b"],
        ending: ending,
        pods: pods,
        room: rooms,
        blocked: ["x/web": "its budget"]
      )
    }
    let end = "these pods have no controller, so they are deleted with their node: x/alone"
    #expect(moves(ending: ["a"]).warnings.contains(end))
    let moves = moves(ending: [])
    #expect(moves.leaving["a"]?.map(\.name) == ["web"] && moves.leaving["c"] == nil)
    #expect(
      moves.warnings == [
        "these pods have no controller, so they stay on their node and may restart: x/alone",
        "these pods lose the data in their emptyDir volumes: x/cache",
        """
        these pods cannot be evicted now, and the drain waits for them unless --tolerate names \
        their workload: x/web (its budget)
        """,
        """
        the other nodes have too little capacity for the pods of a: some will stay Pending until \
        their node is back
        """,
      ]
    )
  }

  /// kubeadm sorts the fields, and Kubewright does not.
  @Test(arguments: [
    ("cgroupDriver: systemd\nmaxPods: 110\n", "maxPods: 110\ncgroupDriver: systemd\n", false),
    ("maxPods: 110\n", "maxPods: 110\ncgroupDriver: systemd\n", false),
    ("maxPods: 110\ncgroupDriver: cgroupfs\n", "maxPods: 110\ncgroupDriver: systemd\n", true),
    ("maxPods: 110\n", "maxPods: 110\nshutdownGracePeriod: 30s\n", false),
  ])
  func podsMoveBeforeTheKubeletEndsThem(_ old: String, _ new: String, _ endsPods: Bool) {
    let file = File(path: "/var/lib/kubelet/config.yaml", text: new, reason: "a test needs it")
    let change = Change(
      id: file.id,
      action: .update,
      summary: "",
      contents: ContentChange(old: Array(old.utf8), new: file.bytes, path: file.path),
      reason: ""
    )
    #expect(change.disruptions.isEmpty != endsPods)
  }
}
