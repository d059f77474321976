// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Testing

@testable import Verify

@Suite struct AddonCheckTests {
  private func reason(status: Int, _ body: String) async -> String? {
    let client = SecureClient(base: "") { _, _, _ in .init(status: status, body: Array(body.utf8)) }
    do {
      try await AddonChecks.checkMetrics(
        of: ["a", "b"],
        KubernetesAPI(client: client),
        server: "m"
      )
      return nil
    } catch {
      return (error as? CheckFailure)?.reason
    }
  }

  private func item(_ name: String) -> String {
    #"{"metadata": {"name": "\#(name)"}, "usage": {"cpu": "1n", "memory": "1Ki"}}"#
  }

  @Test func requiresMetricsOfEveryReadyNode() async {
    #expect(await reason(status: 200, #"{"items": [\#(item("b")), \#(item("a"))]}"#) == nil)
    #expect(await reason(status: 200, #"{"items": [\#(item("b"))]}"#) == "missing for a")
    let bare = #"{"metadata": {"name": "a"}}"#
    #expect(await reason(status: 200, #"{"items": [\#(item("b")), \#(bare)]}"#) == "missing for a")
    #expect(await reason(status: 200, "x") == "the API server on m answers HTTP 200: x")
  }

  @Test func reportsTheServersError() async {
    #expect(
      await reason(status: 503, #"{"message": "the server is currently unable"}"#)
        == "the API server on m answers HTTP 503: the server is currently unable"
    )
    #expect(await reason(status: 404, "404 page not found") == "missing for a, b")
  }
}
