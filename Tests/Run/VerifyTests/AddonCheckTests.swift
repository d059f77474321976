// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Verify

@Suite struct AddonCheckTests {
  private func reason(status: Int, _ body: String) -> String? {
    do {
      try AddonChecks.check(status: status, Array(body.utf8), ready: ["a", "b"], server: "m")
      return nil
    } catch {
      return (error as? CheckFailure)?.reason
    }
  }

  private func item(_ name: String) -> String {
    #"{"metadata": {"name": "\#(name)"}, "usage": {"cpu": "1n", "memory": "1Ki"}}"#
  }

  @Test func requiresMetricsOfEveryReadyNode() {
    #expect(reason(status: 200, #"{"items": [\#(item("b")), \#(item("a"))]}"#) == nil)
    #expect(reason(status: 200, #"{"items": [\#(item("b"))]}"#) == "missing for a")
    let bare = #"{"metadata": {"name": "a"}}"#
    #expect(reason(status: 200, #"{"items": [\#(item("b")), \#(bare)]}"#) == "missing for a")
    #expect(reason(status: 200, "x") == "missing for a, b")
  }

  @Test func reportsTheServersError() {
    #expect(
      reason(status: 503, #"{"message": "the server is currently unable"}"#)
        == "the API server on m answers HTTP 503: the server is currently unable"
    )
    #expect(reason(status: 404, "404 page not found") == "the API server on m answers HTTP 404")
  }
}
