// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Findings

struct PolicyUnenforcedTests {
  @Test func itFailsStatusButIsNoOutageAndExplainsNoFailure() {
    var fixture = ClusterFixture()
    fixture.api?.unenforcedPolicies = ["shop/deny"]
    let findings: [Finding] = fixture.findings
    #expect(findings.failsStatus && !findings.isBroken && fixture.evidence.isCalm)
    #expect(findings.explaining("an error").isEmpty)
    #expect(findings.text.contains("shop/deny"))
  }
}
