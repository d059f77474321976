// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// Binaries that other software may replace.
@Suite(.needsRoot) struct ReplaceableTests {
  private static func plugin(_ text: String = "ours\n") -> Binary {
    Binary(
      path: "/opt/cni/bin/loopback",
      digest: Digest(of: text),
      size: text.utf8.count,
      source: text,
      url: "file:///mirror/loopback",
      mayBeReplaced: true,
      reason: "a plugin"
    )
  }

  private static func exclusive(_ binary: Binary) -> Binary {
    var binary = binary
    binary.mayBeReplaced = false
    return binary
  }

  @Test("theirs stays, and only where it is allowed to", arguments: Userland.allCases)
  func replaced(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let plugin = Self.plugin()
    try await sandbox.converge([.binary(plugin)])
    try sandbox.write("theirs\n", to: plugin.path, mode: 0o755)
    #expect(try await sandbox.changes(for: [.binary(plugin)]).isEmpty)
    let change = try #require(
      try await sandbox.changes(for: [.binary(Self.exclusive(plugin))]).first
    )
    #expect(change.action == .update && change.summary.contains("content"))
  }

  @Test("a binary that has not changed is not read", arguments: Userland.wrappable)
  func sealed(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try await sandbox.converge([.binary(Self.plugin())])
    for name in ["sha256sum", "openssl"] {
      try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/\(name)", mode: 0o755)
    }
    #expect(try await sandbox.changes(for: [.binary(Self.plugin())]).isEmpty)
  }

  @Test(
    "what is missing, or ours and of another version, is put there",
    arguments: Userland.allCases
  )
  func missing(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("there before us\n", to: Self.plugin().path, mode: 0o755)
    try await sandbox.converge([.binary(Self.plugin())])
    #expect(sandbox.text(of: Self.plugin().path) == "ours\n")
    let newer = Self.plugin("ours, newer\n")
    #expect(try await sandbox.converge([.binary(newer)]).map(\.action) == [.update])
    #expect(sandbox.text(of: newer.path) == "ours, newer\n")
    _ = try await Command.run("rm", sandbox.root + newer.path)
    #expect(try await sandbox.converge([.binary(newer)]).map(\.action) == [.create])
  }
}
