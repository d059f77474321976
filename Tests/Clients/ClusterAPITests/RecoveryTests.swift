// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Testing
import Values

struct RecoveryTests {
  private actor Server {
    var requests = 0

    func answer(_ path: String, silences: Int, readiness: Int) throws -> SecureClient.Reply {
      if path == "/readyz" { return SecureClient.Reply(status: readiness, body: []) }
      requests += 1
      if requests <= silences { throw Failure(.unreachable, "no answer") }
      return SecureClient.Reply(status: 200, body: Array("{}".utf8))
    }
  }

  @Test(arguments: [(true, 3, 200, 4), (true, 99, 200, 11), (true, 3, 500, 1), (false, 3, 200, 1)])
  func onlyARunAsksAReadyServerAgain(isRun: Bool, silences: Int, readiness: Int, requests: Int)
    async throws
  {
    let server = Server()
    let api = KubernetesAPI(
      client: SecureClient(base: "https://a") { _, path, _ in
        try await server.answer(path, silences: silences, readiness: readiness)
      }
    )
    var found: JSONValue?
    func read() async { found = try? await api.get("/api/v1/services") }
    if isRun { try await KubernetesAPI.outlastingRecovery { await read() } } else { await read() }
    #expect(await server.requests == requests)
    #expect((found != nil) == (requests > silences))
  }
}
