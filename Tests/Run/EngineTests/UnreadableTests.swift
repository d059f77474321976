// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import PKI
import Planner
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects

/// Something that cannot be read does not count as absent.
@Suite struct UnreadableTests {
  @Test(arguments: [(404, 0), (500, 1)])
  func aClaimWithAnUnreadableOwnerMayBeLost(status: Int, count: Int) async throws {
    let owner: JSONValue = ["apiVersion": "example.com/v1", "kind": "Database", "name": "db"]
    let metadata: JSONValue = ["name": "data", "namespace": "default", "ownerReferences": [owner]]
    let claims: JSONValue = ["items": [["metadata": metadata]]]
    let client = SecureClient(base: "") { _, path, _ in
      if path.contains("claims") { return SecureClient.Reply(status: 200, body: claims.encoded) }
      return SecureClient.Reply(status: path.contains("example.com") ? status : 404, body: [])
    }
    let job: JSONValue = ["apiVersion": "batch/v1", "kind": "Job", "metadata": ["name": "maker"]]
    var stored = StoredDataReader(api: KubernetesAPI(client: client))
    let losses: [Loss] = try await stored.answering {
      try $0.losses(replacing: APIObject(job, reason: ""))
    }
    #expect(losses.count == count)
    #expect(losses.allSatisfy { $0.detail.contains("cannot read its owner") })
  }

  @Test func factsThatCannotBeListedAreAnError() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let records = RecordFiles(in: scratch.path)
    #expect(try records.facts().isEmpty)
    try scratch.write("", to: "facts")
    #expect(throws: Failure.self) { try records.facts().count }
  }

  @Test func soAreKeys() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    try scratch.write("", to: "encryption")
    #expect(throws: Failure.self) { try PKIStore(directory: scratch.path).encryptionKeyRotation() }
  }
}
