// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import PKI
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Verify

/// Checks with test pods, in a cluster whose API says that some nodes start no pods.
@Suite struct WorkloadCheckTests {
  private static let cluster = ClusterSpec(
    name: "test",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 0)),
    controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
    hosts: ["a", "b", "c"].enumerated().map { index, name in
      HostSpec(
        name: name,
        ssh: nil,
        nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
        roles: index == 0 ? Set(Role.allCases) : [.worker]
      )
    }
  )

  private static func pods(
    dead: Set<String>,
    offline: Set<String> = [],
    logs: [String: String] = [:]
  ) -> TestPods {
    let admin = Credential(certificate: "", key: Sensitive(""))
    let clients = ClusterClients(
      cluster: cluster,
      pki: PKIBundle(authorities: [.cluster: admin], leaves: [.admin: admin]),
      forwards: PortForwards(
        fleet: Fleet(
          members: cluster.hosts.map {
            Fleet.Member(
              spec: $0,
              transport: LocalTransport(host: $0.name, askPassword: { _ in nil })
            )
          }
        )
      ),
      simulated: { _, _, _ in
        { method, path, body in
          let answer =
            method == "POST"
            ? JSONValue.parse(body ?? []) : object(at: path, dead: dead, offline: offline)
          if let log = logs.first(where: { path.hasSuffix("/\($0.key)/log") })?.value {
            return SecureClient.Reply(status: 200, body: Array(log.utf8))
          }
          return SecureClient.Reply(status: 200, body: (answer ?? "ok").encoded)
        }
      }
    )
    return TestPods(
      clients: clients,
      namespace: "n",
      images: TestImages(loaded: [:]),
      timeout: .seconds(120)
    )
  }

  @Test(arguments: [3, 11, 250]) func checksGrowWithTheNumberOfNodes(_ count: Int) {
    var cluster = Self.cluster
    cluster.hosts = (0..<count).map {
      HostSpec(name: "w\($0)", ssh: nil, nodeIP: IPAddress(raw: UInt32($0)), roles: [.worker])
    }
    let names = cluster.hosts.map(\.name)
    let checks = WorkloadChecks(
      cluster: cluster,
      pods: Self.pods(dead: []),
      ready: Set(names),
      timeout: .zero
    )
    let tried = (0..<count).flatMap { Set(checks.peers(of: $0).map(\.name)) }
    #expect(names.allSatisfy { name in tried.count { $0 == name } == min(count, 10) })
  }

  /// Servers run, except on dead and offline nodes, and all other pods have succeeded.
  private static func object(at path: String, dead: Set<String>, offline: Set<String>) -> JSONValue
  {
    let name = path.prefix { $0 != "&" }.split(separator: "/").last.map(String.init) ?? ""
    let node = name.split(separator: "-").last.map(String.init) ?? ""
    if path.hasPrefix("/api/v1/nodes/") {
      let ready: JSONValue = ["type": "Ready", "status": dead.contains(name) ? "Unknown" : "True"]
      return ["metadata": ["name": .string(name)], "status": ["conditions": [ready]]]
    }
    if path.contains("/events?") {
      let pull =
        "Failed to pull image \"i\": rpc error: code = Unknown desc = failed to pull and unpack "
        + "image \"i\": failed to do request: dial tcp: lookup for \(node): no such host"
      let messages = [pull, "Error: ErrImagePull", pull, "Back-off pulling image \"i\""]
      return ["items": .array(messages.map { ["message": .string($0)] })]
    }
    guard path.hasPrefix("/api/v1/namespaces/n/pods/"), name != "log" else { return ["items": []] }
    if offline.contains(node) {
      let waiting: JSONValue = ["reason": "ImagePullBackOff", "message": "Back-off pulling image"]
      let container: JSONValue = ["image": "i", "state": ["waiting": waiting]]
      return ["status": ["phase": "Pending", "containerStatuses": [container]]]
    }
    let running = dead.contains(node) ? "Pending" : "Running"
    return [
      "spec": ["nodeName": .string(node)],
      "status": [
        "phase": .string(name.hasPrefix("server-") ? running : "Succeeded"), "podIP": "10.244.0.1",
        "containerStatuses": [["state": ["running": [:]]]],
      ],
    ]
  }

  private func details(
    ready: Set<String>,
    dead: Set<String> = [],
    offline: Set<String> = [],
    logs: [String: String] = [:]
  ) async throws -> [String: String] {
    let pods = Self.pods(dead: dead, offline: offline, logs: logs)
    var workloads =
      WorkloadChecks(cluster: Self.cluster, pods: pods, ready: ready, timeout: .zero)
    let checks = try await Time.$source.withValue(JumpingTime()) { try await workloads.run() }
    #expect(Set(workloads.workers.map(\.name)) == ready.subtracting(dead).subtracting(offline))
    return Dictionary(
      checks.map { ("\($0.area) \($0.subject)", ($0.passed ? "ok: " : "FAILED: ") + $0.detail) },
      uniquingKeysWith: { first, _ in first }
    )
  }

  /// The API calls a node Ready for 40 seconds after its kubelet has stopped.
  @Test func aKubeletThatStopsEndsOnlyTheChecksOnItsNode() async throws {
    let details = try await details(ready: ["a", "b"], dead: ["b"])
    #expect(details["pod on a"] == "ok: running, 10.244.0.1")
    #expect(
      details["pod on b"] == "FAILED: the pod server-b is Pending: b is not Ready any more; "
        + "services and DNS were not tested from there"
    )
    #expect(
      details["pod on c"]
        == "FAILED: the node is not Ready; services and DNS were not tested from there"
    )
    #expect(details["scheduler places a pod"]?.hasPrefix("ok") == true)
    #expect(details["node containers on a"] != nil && details["node containers on b"] == nil)
  }

  @Test func anImageThatCannotBePulledIsReportedOnce() async throws {
    let details = try await details(ready: ["a", "b", "c"], offline: ["b", "c"])
    #expect(details["pod on a"] == "ok: running, 10.244.0.1")
    #expect(details.filter { $0.value.contains("no such host") }.map(\.key) == ["pod on b, c"])
    #expect(
      details["pod on b, c"]?.hasPrefix(
        "FAILED: cannot pull i: dial tcp: lookup for b: no such host; allow the nodes to reach"
      ) == true
    )
  }

  /// The server never ends, so its results count as soon as its log has them all.
  @Test(arguments: [
    ("etcd a failed\nend\n", "ok: not reachable"),
    ("etcd a ok\nend\n", "FAILED: the port is open to pods"),
    ("end\n", "FAILED: not tried: the pod ended too early"),
  ])
  func theServerTriesEtcd(log: String, expected: String) async throws {
    let logs = ["server-a": "dial itself ok\n" + log, "client-a": "end\n"]
    let details = try await details(ready: ["a"], logs: logs)
    #expect(details["isolation pod on a to etcd on a"] == expected)
    #expect(details["isolation pod on a to an open port"] == "ok: reachable")
  }

  @Test(arguments: [(0, true), (1, false)])
  func theExitCodeCountsBeforeThePhaseChanges(code: Int, expected: Bool) {
    let state: JSONValue = ["state": ["terminated": ["exitCode": .integer(code)]]]
    let pod: JSONValue = ["status": ["phase": "Running", "containerStatuses": [state]]]
    #expect(TestPods.hasSucceeded(PodView(pod)) == expected)
  }

  @Test func withoutAnyNodeEachCheckSaysWhy() async throws {
    let details = try await details(ready: [])
    #expect(details.count == 4 && details.values.allSatisfy { $0.hasPrefix("FAILED") })
    #expect(details["scheduler places a pod"] == "FAILED: not tried: no worker runs pods")
  }
}
