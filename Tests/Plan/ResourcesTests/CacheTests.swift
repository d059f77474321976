// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// The cache of binaries, which hosts keep between an upload and the installation.
@Suite(.needsRoot) struct CacheTests {
  @Test("only files that the host's binaries need stay", arguments: Userland.allCases)
  func cleaning(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let wanted = ["a", "b"].map { name in
      Binary(
        path: "/opt/\(name)",
        digest: Digest(of: name),
        size: 1,
        source: name,
        reason: "a test needs it"
      )
    }
    let directory = "/var/lib/kubewright/cache"
    let kept = wanted.map(\.digest.hex)
    let old = Digest(of: "old").hex
    for name in [kept[0], "\(kept[1]).77.part", old, "\(old).new"] {
      try sandbox.write("x", to: "\(directory)/\(name)")
    }
    let script = HostScript.cached(wanted.map(\.digest), desired: wanted.map { .binary($0) })
    // The second time, there is nothing to do.
    for _ in 1...2 {
      let result = try await sandbox.run(script)
      #expect(result.exitCode == 0 && result.error.isEmpty && result.output == "\(kept[0])\n")
      #expect(
        sandbox.exists("\(directory)/\(kept[0])")
          && sandbox.exists("\(directory)/\(kept[1]).77.part")
      )
      #expect(!sandbox.exists("\(directory)/\(old)") && !sandbox.exists("\(directory)/\(old).new"))
    }
    // A new host has no cache yet.
    let new = try await Sandbox(userland).run(script)
    #expect(new.exitCode == 0 && new.error.isEmpty && new.output.isEmpty)
  }
}
