// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Engine

/// How the start of a service is read from a host's answer.
@Suite struct ServiceStartTests {
  @Test(
    "the latest time is exact if the host can tell it, and else 2 s after the earliest",
    arguments: [
      ("12.00 102.875", "40.750000"), ("12.00 102.1875", "40.062500"),
      ("12.00 102.%N", "41.000000"), ("12.00 102.", "41.000000"),
      ("12.00 nan", "41.000000"), ("10.00 500.5", "41.000000"), ("900.00 102.875", "41.000000"),
    ]
  )
  func times(_ clocks: String, _ latest: String) throws {
    let start = try #require(ServiceStart(answer: "9875000 90 \(clocks)\n"))
    #expect(start.earliest == "1970-01-01T00:01:39Z")
    #expect(start.latest == "1970-01-01T00:01:\(latest)Z")
  }

  @Test func age() {
    #expect(ServiceStart(answer: "9875000 90 70.00 160.0")?.age == .seconds(60))
  }

  @Test(arguments: ["", " 90 12.00 102.0", "0 90 12.00 102.0", "1 1e300 1 1", "1 90 inf 1"])
  func noStart(_ answer: String) {
    #expect(ServiceStart(answer: answer) == nil)
  }
}
