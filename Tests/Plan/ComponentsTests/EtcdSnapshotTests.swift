// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Components

/// The script that makes snapshots, with a fake etcdctl.
@Suite(.needsRoot) struct EtcdSnapshotTests {
  private static let script = String(decoding: PackageResources.etcd_snapshot_sh, as: UTF8.self)

  /// A host with snapshots, named `etcd-1.db` and so on.
  private static func host() async throws -> Sandbox {
    let sandbox = try await Sandbox()
    // A snapshot ends with the digest of everything before.
    let digest = Digest(of: "data").hex
    let octets = stride(from: 0, to: digest.count, by: 2).compactMap {
      UInt8(digest.dropFirst($0).prefix(2), radix: 16)
    }
    let end = octets.map { "\\\(String(Int($0) + 512, radix: 8).dropFirst())" }.joined()
    try sandbox.write(
      "#!/bin/sh\nfor file; do :; done\n[ $file != status ] || exit 0\nprintf 'data\(end)' >\"$file\"\n",
      to: "/local/bin/etcdctl",
      mode: 0o755
    )
    try sandbox.write(
      "#!/bin/sh\necho x >>/stub/count\nwc -l </stub/count\n",
      to: "/stub/date",
      mode: 0o755
    )
    try sandbox.write("data", to: "/var/lib/etcd/member/snap/db")
    try sandbox.write("", to: "/var/lib/etcd-snapshots/.kept")
    return sandbox
  }

  private static func save(_ arguments: String, on sandbox: Sandbox) async throws -> [Substring] {
    let result = try await sandbox.run("set -- \(arguments)\n" + script)
    try #require(result.exitCode == 0, "\(result.error)")
    return try await sandbox.run("ls /var/lib/etcd-snapshots\n").output.split(separator: "\n")
  }

  @Test("the snapshot from before an upgrade outlives those of its steps")
  func upgrade() async throws {
    let sandbox = try await Self.host()
    for _ in 1...3 { _ = try await Self.save("2 '' v1.36.3", on: sandbox) }
    let first = "before-v1.36.3.db"
    #expect(try await Self.save("2", on: sandbox) == [first[...], "etcd-3.db", "etcd-4.db"])
    #expect(
      try await Self.save("2 '' v1.37.3", on: sandbox)
        == [first[...], "before-v1.37.3.db", "etcd-4.db", "etcd-5.db"]
    )
    _ = try await sandbox.run("touch -d '32 days ago' /var/lib/etcd-snapshots/before-*\n")
    #expect(try await Self.save("2", on: sandbox) == ["etcd-5.db", "etcd-6.db"])
  }

  @Test(arguments: ["v1.36.3", "v1.36.4"])
  func anUpgradeAfterARestoreGetsItsOwnSnapshot(release: String) async throws {
    let sandbox = try await Self.host()
    _ = try await Self.save("1 '' v1.36.3", on: sandbox)
    _ = try await sandbox.run(
      "cd /var/lib/etcd-snapshots; touch -d '9 days ago' before-*; touch -d '8 days ago' .restored\n"
    )
    for number in 2...3 {
      #expect(
        try await Self.save("1 '' \(release)", on: sandbox).joined(separator: " ")
          == "before-earlier-v1.36.3.db before-\(release).db etcd-\(number).db"
      )
    }
  }

  @Test func onlyATakeoverThatBeginsAgainGetsANewSnapshot() async throws {
    let sandbox = try await Self.host()
    let tool = """
      #!/bin/sh
      for file; do :; done
      if [ $file = status ]; then echo '{"dbSize":'$SIZE}; else date >$file; fi
      exit $CODE
      """
    try sandbox.write(tool, to: "/local/bin/etcdctl", mode: 0o755)
    let script = Shell.library(PackageResources.adoption_snapshot_sh)
    for (how, fault, texts) in [
      ("new", nil, ["1\n", nil]), ("resumed", nil, ["1\n", nil]), ("new", "CODE=1", ["1\n", nil]),
      ("new", "SIZE=999999999999999", ["1\n", nil]), ("new", nil, ["2\n", "1\n"]),
      ("new", nil, ["3\n", "1\n"]),
    ] as [(String, String?, [String?])] {
      let result = try await sandbox.run(
        "\(script)\nsave_adopted a \(how)\n",
        environment: [fault ?? "SIZE=9"]
      )
      let found: [String?] = ["", "-first"].map {
        sandbox.text(of: "/var/lib/etcd-snapshots/before-adoption\($0).db")
      }
      #expect((result.exitCode == 0) == (fault == nil), "\(result.error)")
      #expect(found == texts)
    }
  }

  @Test func aMemberThatDoesNotAnswerIsNamed() async throws {
    let sandbox = try await Self.host()
    try sandbox.write("#!/bin/sh\nexit 1\n", to: "/local/bin/etcdctl", mode: 0o755)
    let result = try await sandbox.run("set -- 2\n" + Self.script)
    #expect(result.exitCode == 1 && result.error.contains("the member does not answer"))
  }

  @Test("a full disk keeps only the newest snapshot")
  func fullDisk() async throws {
    let sandbox = try await Self.host()
    for _ in 1...3 { _ = try await Self.save("9 '' v1.36.3", on: sandbox) }
    let free = """
      #!/bin/sh
      echo head
      for file in /var/lib/etcd-snapshots/before-*; do [ ! -e "$file" ] || free=0; done
      echo "/dev/sda 1 1 ${free:-9999999} 1% /"

      """
    try sandbox.write(free, to: "/stub/df", mode: 0o755)
    #expect(try await Self.save("9", on: sandbox) == ["etcd-3.db", "etcd-4.db"])
  }
}
