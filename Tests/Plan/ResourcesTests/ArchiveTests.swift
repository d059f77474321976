// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// Archives that hosts unpack, and binaries that they must have.
@Suite(.needsRoot) struct ArchiveTests {
  /// Packs an archive like Kata's, whose shim has `text` in it.
  private static func pack(
    _ text: String,
    in sandbox: Sandbox,
    shim: String = "shim",
    with tool: String = "zstd"
  ) async throws -> [Resource] {
    let script = """
      set -e
      cd "$1/tmp"
      rm -rf opt
      mkdir -p opt/demo/bin
      echo "$2" >"opt/demo/bin/$3"
      chmod 0755 "opt/demo/bin/$3"
      ln -s "bin/$3" "opt/demo/$2"
      echo kernel >"opt/demo/a kernel"
      tar -cf - --owner=1234 "./opt/demo/bin/$3" "./opt/demo/$2" "./opt/demo/a kernel" \\
        | "$4" -q >"archive.$4"
      ln -sf "$(command -v "$4")" "../busybox/$4"
      """
    let result = try await Command.run(["sh", "-c", script, "pack", sandbox.root, text, shim, tool])
    try #require(result.exitCode == 0, "\(result.error)")
    let archive = UnpackedArchive(
      directory: "/opt/demo",
      archive: "/tmp/archive.\(tool)",
      digest: Digest(of: text),
      top: "opt/demo",
      binaries: ["bin/shim"],
      reason: "a sandbox"
    )
    return [.unpacked(archive)]
  }

  @Test(arguments: Userland.allCases, ["zstd", "xz"])
  func installsRepairsReplacesAndRemoves(_ userland: Userland, _ tool: String) async throws {
    let sandbox = try await Sandbox(userland)
    let before = try await sandbox.snapshot()
    let old = try await Self.pack("old", in: sandbox, with: tool)
    try await sandbox.converge(old)
    #expect(try await sandbox.changes(for: old).isEmpty)
    let listing = try await sandbox.snapshot()
    for line in ["d 755 0 0 opt/demo ", "d 755 0 0 opt/demo/bin ", "f 755 0 0 opt/demo/bin/shim "] {
      #expect(listing.contains(line))
    }

    _ = try await sandbox.run("rm /opt/demo/bin/shim")
    #expect(try await sandbox.converge(old).map(\.action) == [.create])
    #expect(sandbox.text(of: "/opt/demo/old") == "old\n")

    try await sandbox.converge(Self.pack("new", in: sandbox))
    #expect(sandbox.text(of: "/opt/demo/new") == "new\n" && !sandbox.exists("/opt/demo/old"))
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(try await sandbox.snapshot() == before)
  }

  @Test(
    arguments: Userland.allCases,
    ["rm 'a kernel'", ": >'a kernel'", "rm old", "chmod -x bin/shim", "rm .kubewright-files"]
  )
  func repairsAnyLostFile(_ userland: Userland, _ damage: String) async throws {
    let sandbox = try await Sandbox(userland)
    let desired = try await Self.pack("old", in: sandbox)
    try await sandbox.converge(desired)
    #expect(try await sandbox.run("cd /opt/demo && \(damage)").exitCode == 0)
    #expect(try await sandbox.converge(desired).map(\.action) == [.create])
    #expect(sandbox.text(of: "/opt/demo/a kernel") == "kernel\n")
    #expect(try await sandbox.changes(for: desired).isEmpty)
  }

  @Test(arguments: [(true, true), (true, false), (false, true)])
  func aSandboxStaysWhileItsPodsRun(isNode: Bool, hasPod: Bool) async throws {
    let sandbox = try await Sandbox()
    try await sandbox.converge(Self.pack("old", in: sandbox))
    if isNode { try sandbox.write("", to: "/stub/active/kubelet.service") }
    let changes = try await sandbox.changes(for: [])
    try sandbox.write(try sandbox.script(for: [], changes), to: "/remove")
    let result = try await sandbox.run(
      """
      cp /usr/bin/dash /opt/demo/shim && mkfifo /tmp/idle
      /opt/demo/shim -c '\(hasPod ? "sleep 300 &" : "") : >/tmp/ready; read -r _ </tmp/idle' &
      until [ -e /tmp/ready ]; do sleep 0.1; done
      sh /remove

      """
    )
    #expect((result.exitCode != 0) == (isNode && hasPod), "\(Unexpected(result))")
    #expect(sandbox.exists("/opt/demo/bin/shim") == (isNode && hasPod))
  }

  @Test(arguments: Userland.allCases, [true, false])
  func aBadArchiveLeavesThePreviousRelease(_ userland: Userland, isCut: Bool) async throws {
    let sandbox = try await Sandbox(userland)
    try await sandbox.converge(Self.pack("old", in: sandbox))
    let new = try await Self.pack("new", in: sandbox, shim: isCut ? "shim" : "other")
    // Only the checksum at its end is missing, which tar does not notice.
    if isCut {
      _ = try await Command.run(["truncate", "-s", "-2", "\(sandbox.root)/tmp/archive.zstd"])
    }
    await #expect(throws: Unexpected.self) { try await sandbox.converge(new) }
    #expect(sandbox.text(of: "/opt/demo/bin/shim") == "old\n")
    #expect(try await sandbox.run("ls -A /opt").output == "demo\n")
  }

  @Test(arguments: Userland.allCases)
  func aDirectoryOfSomebodyElseStays(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let desired = try await Self.pack("new", in: sandbox)
    try sandbox.write("theirs\n", to: "/opt/demo/bin/shim")
    let report = try await sandbox.run(HostScript.observe(desired)).output
    let observed = try #require(try HostScript.parse(observations: report)[desired[0].id])
    #expect(UnpackedArchive.isForeign(observed))
    await #expect(throws: Unexpected.self) { try await sandbox.converge(desired) }
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(sandbox.text(of: "/opt/demo/bin/shim") == "theirs\n")
  }

  @Test(arguments: Userland.allCases)
  func findsRequiredBinaries(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("#!/bin/sh\n", to: "/opt/a shim", mode: 0o755)
    let paths = ["/opt/a shim", "systemctl", "/opt/none", "none", "/opt", "/etc/passwd"]
    let binaries = paths.map {
      Resource.requiredBinary(RequiredBinary(path: $0, packages: [], configuration: "", reason: ""))
    }
    let report = try await sandbox.run(HostScript.observe(binaries)).output
    let observed = try HostScript.parse(observations: report)
    #expect(binaries.map { observed[$0.id]?.exists } == [true, true, false, false, false, false])
    #expect(try await sandbox.changes(for: binaries).isEmpty)
  }
}
