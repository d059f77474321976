// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@Suite struct EndpointStatusTests {
  @Test(arguments: [
    (EndpointStatus.foreign("CN=portal, signed by CN=x"), "another server answers", "pass TLS"),
    (.silent, "no server answers", "forwards to the control-plane hosts, port 7443"),
    (.unresolved, "cannot resolve the endpoint api", "DNS"),
  ])
  func offersARemedy(_ status: EndpointStatus, _ what: String, _ remedy: String) throws {
    let endpoint = Endpoint(host: "api", port: 443)
    let failure = try #require(status.failure(of: endpoint, apiPort: 7443, seenBy: "w"))
    #expect(failure.host == "w" && failure.what.hasPrefix(what))
    #expect(failure.remedy?.contains(remedy) == true)
    #expect(failure.remedy?.contains("or remove spec.controlPlane.endpoint") == true)
    #expect(EndpointStatus.ours.failure(of: endpoint, apiPort: 7443, seenBy: "w") == nil)
  }
}
