// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing
import Values

@testable import Commands
@testable import Planner

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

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
}
