// SPDX-License-Identifier: Apache-2.0

import Facts
import Testing
import Values

@testable import AWS

/// What an instance's metadata says of a node.
struct InstanceIdentityTests {
  private static func identity(_ changed: [String: String] = [:]) async throws -> InstanceIdentity {
    let values = InstanceMetadataTests.values.merging(changed) { _, new in new }
    let exchange = ScriptedExchange { request, _ in
      if request.method == "PUT" { return .ok("tok") }
      let path = String(request.path.dropFirst("/latest/meta-data/".count))
      return values[path].map { .ok($0) } ?? .status(404)
    }
    return try await InstanceIdentity(InstanceMetadata(system: .test(exchange: exchange)))
  }

  @Test("names and networks are read")
  func reads() async throws {
    let found = try await Self.identity()
    #expect(found.id == "i-0abc" && found.type == "m5.large" && found.region == "us-west-2")
    #expect(found.nodeName == "ip-10-0-1-5.us-west-2.compute.internal")
    #expect(found.address.description == "10.0.1.5" && found.vpcNetworks.count == 2)
    #expect(found.ipv6Address?.description == "2001:db8::5")
    #expect(found.showsTags == true && found.tags == nil)
    #expect(found.profile == .absent)
  }

  @Test("the profile is read with its role")
  func profile() async throws {
    let arn = "arn:aws:iam::123456789012:instance-profile/nodes"
    let found = try await Self.identity([
      "iam/info": #"{"Code": "Success", "InstanceProfileArn": "\#(arn)"}"#,
      "iam/security-credentials/": "node-role",
    ])
    #expect(found.profile?.roleARN == "arn:aws:iam::123456789012:role/node-role")
  }

  @Test(
    "values that would become part of paths and files are checked",
    arguments: [
      ("instance-id", "i-0 abc"), ("instance-type", "../m5"), ("local-ipv4", "10.0.1"),
      ("placement/availability-zone", "$(reboot)"), ("local-hostname", "<html>"),
    ]
  )
  func refuses(_ name: String, _ value: String) async throws {
    let failure = await #expect(throws: Failure.self) { try await Self.identity([name: value]) }
    #expect(failure?.what.contains(name) == true, "\(String(describing: failure))")
  }
}
