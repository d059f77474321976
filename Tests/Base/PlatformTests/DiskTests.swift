// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing

struct DiskTests {
  @Test func aTreeIsMovedWithItsLinks() async throws {
    let scratch: Scratch = try Scratch()
    let script: String = "mkdir -p a/b && echo text >a/b/file && ln -s none a/link && mkfifo a/pipe"
    _ = try await LocalCommand(["sh", "-c", script], directory: scratch.path).outcome()
    try Disk.settle("\(scratch.path)/a", at: "\(scratch.path)/c")
    #expect(try scratch.text(of: "c/b/file") == "text\n")
    #expect(throws: (any Error).self) { try Disk.settle("\(scratch.path)/a") }
  }

  @Test(
    .needsRoot,
    arguments: ["size=1m", "size=64m,nr_inodes=9", "size=64m", "size=0,nr_inodes=0"]
  )
  func aFullDiskAcceptsNoFiles(options: String) async throws {
    let scratch: Scratch = try Scratch()
    let mount = LocalCommand(
      "mount",
      "-t",
      "tmpfs",
      "-o",
      options,
      "tmpfs",
      scratch.path
    )
    try #require(try await mount.outcome().exitCode == 0)
    let accepts: Bool = Disk.acceptsFiles(in: scratch.path)
    _ = try await LocalCommand("umount", "-l", scratch.path).outcome()
    #expect(accepts == ["size=64m", "size=0,nr_inodes=0"].contains(options))
  }
}
