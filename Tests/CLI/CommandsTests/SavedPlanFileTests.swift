// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import Testing
import Values

@testable import Commands
@testable import Planner

@Suite struct SavedPlanFileTests {
  @Test func onlyItsOwnerReadsADigestWithoutAKey() throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let plan = ClusterPlan(cluster: "demo", version: "v1", credentials: [], stages: [])
    let files = SavedPlan.KeyedDigest(method: .scrypt, salt: "salt", digest: Digest(of: "files"))
    let path: String = "\(scratch.path)/plan.json"
    try SavedPlan(plan, again: plan, spec: Digest(of: "spec"), files: files).write(to: path)
    let mode = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions]
    #expect(mode as? Int == 0o600)
  }

  @Test(arguments: [1, 3])
  func aPlanOfAnotherFormatApprovesNothing(format: Int) throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let text = #"{"format": \#(format), "cluster": "a", "spec": "\#(Digest(of: ""))", "items": {}}"#
    try scratch.write(text, to: "plan.json")
    let failure = #expect(throws: Failure.self) { try SavedPlan(file: "\(scratch.path)/plan.json") }
    #expect(failure?.why == "it has the format \(format), and this version reads 2")
  }
}
