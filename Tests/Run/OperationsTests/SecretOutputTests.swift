// SPDX-License-Identifier: Apache-2.0

import Operations
import Platform
import TestSupport
import TestTraits
import Testing
import Values

@Suite(.needsPackages) struct SecretOutputTests {
  private static let name: String = "a [1].conf"

  /// Protects a file of mode 0644 after `script` has run beside it.
  private static func protect(in scratch: Scratch, after script: String) async throws {
    let path: String = try scratch.write("", to: name, mode: 0o644)
    try await Command.run("sh", "-c", "cd \"$0\" || exit; \(script)", scratch.path)
    let descriptor: Int32 = open(path, O_WRONLY | O_CLOEXEC)
    defer { close(descriptor) }
    _ = try await SecretOutput.protect(descriptor)
  }

  @Test func onlyTheOwnerReadsTheFile() async throws {
    let scratch = try Scratch()
    try await Self.protect(in: scratch, after: ":")
    let found = try await Command.run("find", scratch.path, "-type", "f", "-perm", "600")
    #expect(found.output == "\(scratch.path)/\(Self.name)\n")
  }

  @Test func gitIgnoresTheFile() async throws {
    let scratch = try Scratch()
    try await Self.protect(in: scratch, after: "git init -q")
    let script: String = "cd \"$0\" && git add -A && git ls-files"
    let added = try await Command.run("sh", "-c", script, scratch.path)
    #expect(added.output == ".gitignore\n", "\(added.error)")
  }

  @Test func aTrackedFileGetsNoSecret() async throws {
    let scratch = try Scratch()
    let failure = await #expect(throws: Failure.self) {
      try await Self.protect(in: scratch, after: "git init -q; git add -A")
    }
    #expect(failure?.what.hasPrefix("git tracks") == true)
  }
}
