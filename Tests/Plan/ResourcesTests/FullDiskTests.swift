// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// Scripts on a host whose disk is full.
@Suite(.needsRoot) struct FullDiskTests {
  private static let state = "/var/lib/kubewright"

  @Test("the manifest stays as it was", arguments: Userland.allCases, [false, true])
  func manifest(_ userland: Userland, adds: Bool) async throws {
    let sandbox = try await Sandbox(userland)
    try await sandbox.converge([Samples.files[2], Samples.files[3]])
    let before = try #require(sandbox.text(of: HostScript.manifestPath))
    let desired = [Samples.files[2]] + (adds ? [Samples.files[3], Samples.files[5]] : [])
    let changes = try await sandbox.changes(for: desired)
    #expect(changes.map(\.action) == [adds ? .create : .remove])
    let result = try await sandbox.run(
      sandbox.script(for: desired, changes),
      after: """
        cp -a \(Self.state) /tmp/state
        mount -t tmpfs -o size=64k full \(Self.state)
        cp -a /tmp/state/. \(Self.state)
        rm -f \(Self.state)/tmp/*
        """,
      filling: Self.state,
      before: """
        cp \(HostScript.manifestPath) /tmp/manifest
        ls \(Self.state) >/tmp/list
        """
    )
    #expect(result.exitCode == 1)
    #expect(result.error.contains("\(HostScript.manifestPath) stays as it was; is the disk full?"))
    #expect(sandbox.text(of: "/tmp/manifest") == before)
    #expect(sandbox.text(of: "/tmp/list")?.contains("manifest.new") == false)
  }

  @Test("a mounted file keeps its contents", arguments: Userland.allCases)
  func mountedFile(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let block = ManagedBlock(
      path: "/etc/hosts",
      label: "hosts",
      lines: (0..<300).map { "10.0.1.\($0 % 250) a-host-with-a-long-name-\($0)" },
      reason: "names"
    )
    let desired: [Resource] = [.block(block)]
    let result = try await sandbox.run(
      sandbox.script(for: desired, await sandbox.changes(for: desired)),
      after: """
        mkdir /tmp/full
        mount -t tmpfs -o size=64k full /tmp/full
        cp /etc/hosts /tmp/full/hosts
        mount --bind /tmp/full/hosts /etc/hosts
        """,
      filling: "/tmp/full",
      before: "cp /etc/hosts /tmp/hosts"
    )
    #expect(result.exitCode == 1)
    #expect(sandbox.text(of: "/tmp/hosts") == "127.0.0.1 localhost\n")
  }
}

extension Sandbox {
  /// Runs `script` between two scripts, with no space left on the file system of `directory`.
  fileprivate func run(
    _ script: String,
    after preparation: String,
    filling directory: String,
    before conclusion: String
  ) async throws -> Command.Result {
    try write(script, to: "/tmp/program")
    let shell = "/usr/bin/" + userland.shell.joined(separator: " ")
    return try await run(
      """
      \(preparation)
      cat /dev/zero >\(directory)/filler 2>/dev/null
      \(shell) /tmp/program
      code=$?
      \(conclusion)
      exit "$code"

      """
    )
  }
}
