// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import AWS

struct PrivateDNSNameTests {
  @Test(arguments: [
    ("ip-10-0-0-1.eu-west-1.compute.internal", "eu-west-1", true),
    ("i-0abc.EU-WEST-1.compute.internal", "eu-west-1", true),
    ("ip-10-0-0-1.ec2.internal", "us-east-1", true),
    ("ip-10-0-0-1.ec2.internal", "eu-west-1", false),
    ("ip-10-0-0-1.us-east-1.compute.internal", "us-east-1", false),
    ("ip-10-0-0-1.us-west-2.compute.internal", "eu-west-1", false),
    ("ip-10-0-0-1.dev.eu-west-1.compute.internal", "eu-west-1", false),
    ("ip-10-0-0-1.corp.example", "eu-west-1", false), ("ip-10-0-0-1", "eu-west-1", false),
  ])
  func onlyTheRegionsDomainIsTheDefault(_ name: String, _ region: String, _ isDefault: Bool) {
    #expect(PrivateDNSName.isDefault(name, in: region) == isDefault)
  }

  /// EC2 does not know the instance at first, and has no name for it before answer number `named`.
  @Test(
    arguments: [(3, ["i-1"], "ip-1", 4), (3, [], nil, 1), (99, ["i-1"], "", 21)]
      as [(Int, Set<String>, String?, Int)]
  )
  func waitsForTheNamesOfNewInstances(
    named: Int,
    awaited: Set<String>,
    name: String?,
    requests: Int
  ) async throws {
    let exchange = ScriptedExchange { _, earlier in
      let instance = """
        <item><instancesSet><item><instanceId>i-1</instanceId>
        <privateDnsName>\(earlier < named ? "" : "ip-1")</privateDnsName></item></instancesSet></item>
        """
      let found = "<reservationSet>\(earlier == 0 ? "" : instance)</reservationSet>"
      return .ok("<DescribeInstancesResponse>\(found)</DescribeInstancesResponse>")
    }
    let context = try AWSContext(system: .test(CredentialChainTests.keys, exchange: exchange))
    let ec2 = try context.ec2(try #require(Region("eu-west-1")))
    #expect(try await ec2.instances(["i-1"], naming: awaited).first?.privateDNSName == name)
    #expect(exchange.requests.count == requests)
  }
}
