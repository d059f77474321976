// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Components

/// The scripts that read whose data a member has, and that keep it from starting.
@Suite(.needsRoot) struct EtcdGuardTests {
  /// The beginning of the log of the first of `initialMembers`, from etcd 3.4.16 with the token
  /// `test`.
  private static let log =
    "040000000000008408041000000000001f000000000000810801109de1fead031a1508cda583d4f3caded5cd0110"
    + "de979ff6bbf9baca0f000e00000000000082080510f8af98c902"
  private static let initialMembers = (1...3).map { "https://127.0.0.\($0):42380" }
  private static let id = "f94ebcbbec7cbde"

  private static func host(_ userland: Userland, settings: String, log: String = log) async throws
    -> Sandbox
  {
    let sandbox = try await Sandbox(userland)
    let bytes = try #require(Hex.decode(log.utf8)) + [UInt8](repeating: 0, count: 160)
    let text = bytes.map { "\\\(String(Int($0) + 512, radix: 8).dropFirst())" }.joined()
    try sandbox.write(settings, to: EtcdGuard.settings)
    try sandbox.write("", to: "/var/lib/etcd/member/wal/0.wal")
    _ = try await sandbox.run("printf '\(text)' >/var/lib/etcd/member/wal/0.wal\n")
    return sandbox
  }

  private static func start(on sandbox: Sandbox) async throws -> Command.Result {
    try await sandbox.run(
      "set -- before\n\(EtcdGuard.reading)\n\(Shell.library(PackageResources.etcd_guard_sh))\n"
    )
  }

  @Test func theIDIsKnownBeforeTheClusterStarts() {
    #expect(EtcdIdentity.id(of: Self.initialMembers, token: "test") == Self.id)
  }

  @Test(arguments: Userland.allCases) func theDataSaysWhoseItIs(_ userland: Userland) async throws {
    let sandbox = try await Self.host(userland, settings: "id 2\nreplaces 1\npeer https://b\n")
    let expected = EtcdIdentity(id: "2", replaced: ["1"])
    #expect(
      EtcdDisk(try await sandbox.run(EtcdDisk.script()).output)
        == EtcdDisk(cluster: Self.id, member: 0xcdab_7a57_3a80_d2cd, expected: expected)
    )
    let refused = try await Self.start(on: sandbox)
    #expect(refused.exitCode == 1 && refused.error.contains("but this host belongs to 2"))
  }

  @Test(
    "its own data starts, and etcd itself judges a log that cannot be read",
    arguments: [("id \(id)\n", log), ("", log), ("id 2\n", ""), ("id 2\n", "ff")]
  )
  func starts(settings: String, log: String) async throws {
    let result = try await Self.start(on: Self.host(.dash, settings: settings, log: log))
    #expect(result.exitCode == 0 && result.error.isEmpty)
  }

  @Test func aHostRemembersThatAPeerKnewOfARestore() async throws {
    let sandbox = try await Self.host(.dash, settings: "id \(Self.id)\npeer https://b\n")
    for (answer, code) in [("exit 1", 0), ("echo 2", 1), ("exit 1", 1)] {
      try sandbox.write("#!/bin/sh\n\(answer)\n", to: "/local/bin/etcdctl", mode: 0o755)
      #expect(try await Self.start(on: sandbox).exitCode == code)
    }
    #expect(
      EtcdDisk(try await sandbox.run(EtcdDisk.script()).output).expected.replaced == [Self.id]
    )
  }
}
