// SPDX-License-Identifier: Apache-2.0

import Components
import TestSupport
import TestTraits
import Testing

/// The hash of a member, with fakes that answer as etcdctl 3.3.15, 3.5.16 and 3.6.14 do.
@Suite(.needsRoot) struct EtcdHashTests {
  private static func run(etcdctl: String) async throws -> Command.Result {
    let sandbox = try await Sandbox()
    try sandbox.write("#!/bin/sh\n\(etcdctl)\n", to: "/local/bin/etcdctl", mode: 0o755)
    return try await sandbox.run(Etcd.hashScript)
  }

  @Test(arguments: [
    #"[ "$ETCDCTL_API" = 3 ] || exit 3; echo URL, 42"#, "echo URL, 42",
    #"[ -z "$ETCDCTL_API" ] || echo unrecognized variable >&2; echo URL, 42, 7"#,
  ])
  func allReleasesGiveTheSameLineWithoutAWarning(_ etcdctl: String) async throws {
    let result = try await Self.run(etcdctl: etcdctl)
    #expect(result.output == "URL, 42\n")
    #expect(result.error.isEmpty)
  }

  @Test func aSilentMemberHasNoHash() async throws {
    let result = try await Self.run(etcdctl: "exit 1")
    #expect(result.exitCode == 1 && result.output.isEmpty)
  }
}
