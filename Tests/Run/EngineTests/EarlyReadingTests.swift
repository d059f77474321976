// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Facts
import Manifests
import Planner
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine

/// When the answers count that an observed state has asked for ahead of their turn.
@Suite struct EarlyReadingTests {
  /// Its API server answers `/readyz` with `readiness`, and the list of nodes with `nodes`, if any.
  private func reader(readiness: Int, nodes: Int?, _ record: Recording) -> ObjectReader {
    let clients = ClusterClients.simulated { method, path, body in
      await record.add(path)
      guard method == "GET" else { return SecureClient.Reply(status: 200, body: body ?? []) }
      let statuses: [String: Int] = [
        "/readyz": readiness, "/apis/rbac.authorization.k8s.io/v1": 200,
      ]
      let answer: JSONValue = [
        "resources": [["kind": "ClusterRoleBinding", "name": "clusterrolebindings"]]
      ]
      let bare = String(path.prefix { $0 != "?" })
      let found: Int? = bare == "/api/v1/nodes" ? nodes : statuses[bare, default: 404]
      guard let status = found else { throw Failure(.unreachable, "no answer") }
      return SecureClient.Reply(status: status, body: answer.encoded)
    }
    return ObjectReader(
      cluster: clients.cluster,
      manifests: nil,
      podSubnets: [:],
      clients: clients
    )
  }

  @Test(arguments: [(500, 200), (500, 403), (200, nil)] as [(Int, Int?)])
  func anUnreadyOrSilentServerDoesNotCount(_ readiness: Int, _ nodes: Int?) async {
    let known = await reader(readiness: readiness, nodes: nodes, Recording()).differences(on: "a")
    let counts = known != nil
    #expect(!counts)
  }

  @Test func aRejectionIsReportedWithoutAskingAgain() async {
    let record = Recording()
    let objects = reader(readiness: 200, nodes: 403, record)
    let known = await objects.differences(on: "a")
    await #expect(throws: Failure.self) { _ = try await objects.differences(unless: known) }
    let paths = await record.entries
    #expect(Set(paths).count == paths.count)
  }

  @Test func aReadyServerGetsEachQuestionOnce() async throws {
    let record = Recording()
    var objects = reader(readiness: 200, nodes: 200, record)
    let known = await objects.differences(on: "a")
    let changes = try await objects.changes(apiMayRun: true, isNew: false, known: known)
    let paths = await record.entries
    #expect(changes[.objects]?.count == 2)
    #expect(paths.contains("/readyz"))
    #expect(Set(paths).count == paths.count)
  }

  /// A server without its etcd still tells its release.
  @Test(arguments: [200, 403])
  func theServerThatListsNodesIsAskedEarly(_ status: Int) async throws {
    let clients = reader(readiness: 200, nodes: status, Recording()).clients
    let port = ListeningPort(port: 6443, binary: "kube-apiserver")
    let running = try await ClusterReader(
      cluster: clients.cluster,
      facts: ["a": HostFacts(hostname: "a", listening: [port], manifestCluster: "test")],
      fleet: Fleet(members: []),
      clients: clients
    ).read()
    let expected: String? = status == 200 ? "a" : nil
    #expect(running?.answeringServer == expected)
  }

  @Test func discoveryAsksForEachVersionOnce() async throws {
    let record = Recording()
    let client = SecureClient(base: "a") { _, path, _ in
      await record.add(path)
      return SecureClient.Reply(status: 404, body: [])
    }
    let api = KubernetesAPI(client: client)
    let known = try await api.resources(of: ["v1"])
    _ = try await api.availableResources(of: ["v1", "apps/v1"], addedTo: known)
    let paths = await record.entries
    #expect(paths == ["/api/v1", "/apis/apps/v1"])
  }

  /// A run may close the port with a firewall rule.
  @Test(.needsPackages) func aPortCountsAsOpenOnlyDuringTheReading() async throws {
    var port = 0
    var answers: [DirectPortProbe.Response] = []
    try await DirectPortProbe.trying([], apiPort: 6443) {
      try await TLSServer.with { server in
        port = server.port
        answers.append(await DirectPortProbe.answer(of: "127.0.0.1", port: port))
      }
      answers.append(await DirectPortProbe.answer(of: "127.0.0.1", port: port))
    }
    answers.append(await DirectPortProbe.answer(of: "127.0.0.1", port: port))
    #expect(answers == [.accepted, .accepted, .refused])
  }
}
