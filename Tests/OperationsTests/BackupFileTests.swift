// SPDX-License-Identifier: Apache-2.0

import FoundationEssentials
import Operations
import TestSupport
import Testing
import Values

@Suite struct BackupFileTests {
  @Test(arguments: [("", "is a folder"), ("snap.db", "--from HOST --snapshot"), ("no", "read")])
  func restoreNamesWhatIsNoBackup(name: String, error: String) throws {
    let scratch = try Scratch()
    let page: [UInt8] = Array(repeating: 0, count: 16) + [0xED, 0xDA, 0x0C, 0xED, 2]
    try scratch.write(page, to: "snap.db")
    let failure = #expect(throws: Failure.self) {
      try ClusterBackup("\(scratch.path)/\(name)").requireFile()
    }
    #expect(failure?.description.contains(error) == true)
    try ClusterBackup(try scratch.write("age-encryption.org/v1\n", to: "a.backup")).requireFile()
  }

  /// No process has the first ID, and init has the second.
  @Test func secretsOfAKilledRunAreRemoved() async throws {
    let scratch = try Scratch()
    for name in [".work-2147483647", ".work-2147483647-A", ".work-1-A", "shop"] {
      try scratch.write("", to: ".kubewright/\(name)/key")
    }
    try await SecretFolder.with(besideSpec: "\(scratch.path)/cluster.yaml") { _ in }
    let left = try FileManager.default.contentsOfDirectory(atPath: "\(scratch.path)/.kubewright")
    #expect(left.sorted() == [".work-1-A", "shop"])
  }
}
