// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// Binaries with the same contents, such as the components in hyperkube.
@Suite(.needsRoot) struct SharedBinaryTests {
  private static let cache = "/var/lib/kubewright/cache"

  /// Returns /opt/a, /opt/b and /opt/c with these contents.
  private static func binaries(_ texts: String..., mayBeReplaced: Bool = false) -> [Resource] {
    zip(["a", "b", "c"], texts).map { name, text in
      .binary(
        Binary(
          path: "/opt/\(name)",
          digest: Digest(of: text),
          size: text.utf8.count,
          source: text,
          mayBeReplaced: mayBeReplaced,
          reason: "a test needs it"
        )
      )
    }
  }

  /// Installs the changes of `names`, like one stage of `up`, and returns the number of uploads.
  @discardableResult
  private static func install(_ names: String, of desired: [Resource], on sandbox: Sandbox)
    async throws -> Int
  {
    let changes = try await sandbox.changes(for: desired).filter { change in
      names.contains { change.id.name == "/opt/\($0)" }
    }
    var uploads = 0
    for case .binary(let binary) in desired where changes.contains(where: { $0.id == binary.id }) {
      let found = try await sandbox.run(HostScript.cached([binary.digest], desired: desired))
      guard found.output.isEmpty else { continue }
      try sandbox.write(binary.source, to: HostScript.cachePath(binary.digest))
      uploads += 1
    }
    let request = ApplyRequest(
      cluster: "demo",
      host: "one",
      stage: "all",
      desired: desired,
      changes: changes,
      manifest: try sandbox.manifest().entries
    )
    let result = try await sandbox.run(HostScript.apply(request))
    guard result.exitCode == 0 else { throw Unexpected(result) }
    return uploads
  }

  /// Returns the contents, the number of links and the mode of each name.
  private static func files(on sandbox: Sandbox) async throws -> [String] {
    let script =
      #"for file in /opt/* /opt/.k*; do [ ! -f $file ] || echo "$(cat $file) $(stat -c '%h %a' $file)"; done"#
    return try await sandbox.run(script).output.split(separator: "\n").map { String($0) }
  }

  @Test(arguments: Userland.allCases)
  func oneUploadAndOneFileServeAllStages(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let desired = Self.binaries("old", "old", "old")
    #expect(try await Self.install("ab", of: desired, on: sandbox) == 1)
    #expect(try await Self.install("c", of: desired, on: sandbox) == 0)
    #expect(try await Self.files(on: sandbox) == Array(repeating: "old 3 755", count: 3))
    #expect(try await sandbox.run("ls \(Self.cache)").output.isEmpty)
    // The seals are current, so a plan reads none of the files.
    for name in ["sha256sum", "openssl"] {
      try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/\(name)", mode: 0o755)
    }
    #expect(try await sandbox.changes(for: desired).isEmpty)
  }

  @Test(
    arguments: [
      (["new", "new", "new"], ["new 3 755", "new 3 755", "new 3 755"]),
      (["new", "two", "three"], ["new 1 755", "two 1 755", "three 1 755"]),
    ],
    Userland.allCases
  )
  func anUpgradeChangesOnlyTheNamesOfItsStage(
    next: (texts: [String], files: [String]),
    _ userland: Userland
  ) async throws {
    let sandbox = try await Sandbox(userland)
    try await Self.install("abc", of: Self.binaries("old", "old", "old"), on: sandbox)
    let desired = Self.binaries(next.texts[0], next.texts[1], next.texts[2])
    try await Self.install("a", of: desired, on: sandbox)
    #expect(try await Self.files(on: sandbox) == ["new 1 755", "old 2 755", "old 2 755"])
    try await Self.install("bc", of: desired, on: sandbox)
    #expect(try await Self.files(on: sandbox) == next.files)
    #expect(try await sandbox.changes(for: desired).isEmpty)
  }

  @Test(
    arguments: [
      ("rm /opt/a", 0), ("chmod 0700 /opt/b", 0), ("rm /opt/a; echo other >/opt/a", 0),
      ("echo damage >>/opt/c", 1),
    ],
    Userland.allCases
  )
  func driftIsRepaired(drift: (command: String, uploads: Int), _ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let desired = Self.binaries("old", "old", "old")
    try await Self.install("abc", of: desired, on: sandbox)
    _ = try await sandbox.run(drift.command)
    #expect(try await Self.install("abc", of: desired, on: sandbox) == drift.uploads)
    #expect(try await Self.files(on: sandbox) == Array(repeating: "old 3 755", count: 3))
  }

  @Test func filesThatOtherSoftwareMayOverwriteAreCopies() async throws {
    let sandbox = try await Sandbox()
    try await Self.install("ab", of: Self.binaries("old", "old", mayBeReplaced: true), on: sandbox)
    #expect(try await Self.files(on: sandbox) == ["old 1 755", "old 1 755"])
    // Earlier versions made copies of all binaries, which stay.
    #expect(try await sandbox.changes(for: Self.binaries("old", "old")).isEmpty)
  }
}
