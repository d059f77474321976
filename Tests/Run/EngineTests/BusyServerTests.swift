// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Planner
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

struct BusyServerTests {
  private actor Server {
    var requests = 0

    func answer(refusals: Int) -> SecureClient.Reply {
      requests += 1
      return SecureClient.Reply(status: requests <= refusals ? 429 : 200, body: Array("{}".utf8))
    }
  }

  enum Request: CaseIterable {
    case get, text, create, merge, delete

    func send(to api: KubernetesAPI) async throws {
      switch self {
      case .get: _ = try await api.get("/a")
      case .text: _ = try await api.text("/a")
      case .create: try await api.create([:], in: "/a")
      case .merge: _ = try await api.merge([:], into: "/a")
      case .delete: try await api.delete("/a")
      }
    }
  }

  @Test(arguments: Request.allCases, [2, 99])
  func aRequestIsRepeatedTenTimes(_ request: Request, refusals: Int) async throws {
    let server = Server()
    let api = KubernetesAPI(
      client: SecureClient(base: "https://a") { _, _, _ in await server.answer(refusals: refusals) }
    )
    var failure: Failure?
    do {
      try await Time.$source.withValue(JumpingTime()) { try await request.send(to: api) }
    } catch let thrown as Failure { failure = thrown }
    #expect(await server.requests == (refusals == 2 ? 3 : 11))
    #expect(failure?.status == (refusals == 2 ? nil : 429))
    // Callers would take the object for one that cannot be read, and continue without it.
    #expect(failure?.isServerError != true)
  }

  @Test(arguments: [(4, 12), (30, 30), (86_400, 32), (-1, 10)])
  func aRetryWaitsAsLongAsTheServerAsks(asked: Int, waited: Int) async {
    let time = JumpingTime()
    let client = SecureClient(base: "https://a") { _, _, _ in
      SecureClient.Reply(status: 429, body: [], retryAfter: asked)
    }
    _ = try? await Time.$source.withValue(time) {
      try await KubernetesAPI(client: client).get("/a")
    }
    #expect(time.now == .seconds(waited))
  }

  @Test(arguments: [200, 429, 503, nil] as [Int?], ["kube-apiserver", "haproxy"])
  func aPreviousServerThatFailsMayServeNodes(status: Int?, binary: String) async throws {
    let clients = ClusterClients.simulated { _, _, _ in
      guard let status else { throw Failure(.unreachable, "no answer") }
      return SecureClient.Reply(status: status, body: Array(#"{"items": []}"#.utf8))
    }
    var cluster: ClusterSpec = clients.cluster
    cluster.hosts[0].roles = [.worker]
    let port = ListeningPort(port: 6443, binary: binary)
    let reader = ClusterReader(
      cluster: cluster,
      facts: ["a": HostFacts(hostname: "a", listening: [port], manifestCluster: "test")],
      fleet: Fleet(members: []),
      clients: clients
    )
    let running = try await Time.$source.withValue(JumpingTime()) { try await reader.read() }
    let expected: [String]? = status == 200 || binary == "haproxy" ? [] : nil
    #expect(running?.readyAtPreviousServer == expected)
  }
}
