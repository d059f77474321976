// SPDX-License-Identifier: Apache-2.0

import AWS
import Spec
import Testing

@testable import Engine

@Suite struct EKSEndpointsTests {
  /// The environment and the profile of whoever runs this test do not matter.
  @Test func theSpecsEndpointsHavePrecedence() async throws {
    var spec = EKSSpec()
    spec.region = "us-west-2"
    spec.endpoints.sts = "https://sts.example"
    let environment = try await spec.withAWS(region: nil) { $0.system.environment }
    #expect(environment["AWS_ENDPOINT_URL_STS"] == "https://sts.example")
    #expect(environment["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"] == "false")
  }
}
