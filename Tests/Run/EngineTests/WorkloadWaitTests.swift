// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing
import Values

@testable import Engine

@Suite struct WorkloadWaitTests {
  @Test func theWatchEndsAWaitThatGetsNoAnswer() async throws {
    let loop = WorkloadWait(timeout: .seconds(60), events: { _ in })
    let stall: WorkloadWait.Stall? = try await Time.$source.withValue(JumpingTime()) {
      try await loop.stall(until: "etcd is healthy", watch: { "etcd.service crashes" }) {
        throw Failure(.unreachable, "no answer")
      }
    }
    #expect(stall?.failure.why == "etcd.service crashes\nno answer")
  }

  @Test(arguments: [(Duration.seconds(10), 5, true), (.seconds(10), 30, false), (nil, 30, true)])
  func denialsEndAWaitOnlyAfterTheirLimit(limit: Duration?, denials: Int, passes: Bool) async {
    let loop = WorkloadWait(timeout: .seconds(600), events: { _ in }, denialLimit: limit)
    var polls: Int = 0
    let hasPassed: Bool? = try? await Time.$source.withValue(JumpingTime()) {
      try await loop.stall(until: "the API accepts us") {
        polls += 1
        guard polls > denials else { throw Failure(.forbidden, "denied") }
        return WorkloadWait.PollResult(lags: [])
      } == nil
    }
    #expect(hasPassed == (passes ? true : nil))
  }
}
