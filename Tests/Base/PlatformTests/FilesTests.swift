// SPDX-License-Identifier: Apache-2.0

import Platform
import Testing
import Values

struct FilesTests {
  @Test(arguments: [("a", "."), ("/a", "/"), ("a/b", "a"), ("/a/b/", "/a"), ("../a/b", "../a")])
  func parentDirectories(_ path: String, _ parent: String) {
    #expect(path.parentDirectory == parent)
  }

  @Test func aDirectoryInPathIsNoCommand() throws {
    let scratch = try PrivateDirectory()
    defer { withExtendedLifetime(scratch) {} }
    for name in ["a/tool", "b", "c"] { try Files.makeDirectory("\(scratch.path)/\(name)") }
    try Files.writeUnsynced("", to: "\(scratch.path)/b/tool")
    try Files.writeUnsynced("", to: "\(scratch.path)/c/tool", mode: 0o755)
    let searchPath: String = ["a", "b", "c"].map { "\(scratch.path)/\($0)" }.joined(separator: ":")
    #expect(Files.executable("tool", in: searchPath) == "\(scratch.path)/c/tool")
  }
}
