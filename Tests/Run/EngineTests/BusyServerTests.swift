// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Testing
import Values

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
    // Callers would take the object for one that cannot be read, and go on without it.
    #expect(failure?.isServerError != true)
  }
}
