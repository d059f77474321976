// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// What `reset` does to the directories in which a cluster keeps its data.
@Suite(.needsRoot) struct DataDirectoryTests {
  private static let path = "/var/lib/kubelet"
  private static let directory = Resource.directory(
    Directory(path: path, ownsContents: true, reason: "a test")
  )

  @Test("a new disk is emptied, and keeps its lost+found", arguments: Userland.allCases)
  func ownDisk(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    #expect(try await sandbox.run("mkdir -p \(Self.path)/lost+found").exitCode == 0)
    let before = try await sandbox.snapshot()
    try await sandbox.converge([Self.directory])
    try sandbox.write("secret", to: "\(Self.path)/pods/one/token")
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(try await sandbox.snapshot() == before)
  }

  @Test("a disk with somebody's files is not emptied", arguments: Userland.allCases)
  func usedDisk(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    for name in ["lost+found/#12", "notes"] { try sandbox.write("", to: "\(Self.path)/\(name)") }
    let before = try await sandbox.snapshot()
    try await sandbox.converge([Self.directory])
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(try await sandbox.snapshot() == before)
  }

  @Test("immutable files go too, but not those behind a link", arguments: Userland.wrappable)
  func immutable(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try await sandbox.converge([Self.directory])
    try sandbox.write("", to: "/opt/theirs/file")
    let marked = try await sandbox.run(
      """
      mkdir -p \(Self.path)/pods/mount
      ln -s /opt/theirs \(Self.path)/pods/link
      ln -s /opt/theirs \(Self.path)/link
      chattr +i \(Self.path)/pods/mount /opt/theirs/file
      """
    )
    let result = try await sandbox.reset()
    let after = try await sandbox.run("lsattr -l /opt/theirs/file; chattr -R -i /opt /var")
    #expect(marked.exitCode == 0, "\(marked.error)")
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    #expect(!sandbox.exists(Self.path))
    #expect(after.output.contains("Immutable"))
  }
}
