// SPDX-License-Identifier: Apache-2.0

import Essentials
import Operations
import TestSupport
import Testing

@Suite struct BackupFileTests {
  /// No process has the first ID, and init has the second.
  @Test func secretsOfAKilledRunAreRemoved() async throws {
    let scratch = try Scratch()
    for name in [".work-2147483647", ".work-2147483647-A", ".work-1-A", "shop"] {
      try scratch.write("", to: ".kubewright/\(name)/key")
    }
    try await SecretDirectory.with(besideSpec: "\(scratch.path)/cluster.yaml") { _ in }
    let left = try FileManager.default.contentsOfDirectory(atPath: "\(scratch.path)/.kubewright")
    #expect(left.sorted() == [".work-1-A", "shop"])
  }

  @Test func secretsAreRemovedWithoutAnotherRun() async throws {
    let scratch = try Scratch()
    try scratch.write("", to: "a b/etcd.db")
    await SecretDirectory.remove("\(scratch.path)/a b", after: 2_147_483_647)
    #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path).isEmpty)
  }
}
