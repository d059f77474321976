// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Spec
import TestSupport
import Testing
import Values

@testable import Planner

private let binaries = ProcessInfo.processInfo.environment["KUBEWRIGHT_PROGRAMS"] ?? "/nowhere"

/// The scripts of a restore with the real etcd.
@Suite(.serialized, .enabled(if: FileManager.default.fileExists(atPath: "\(binaries)/etcdctl")))
struct RestoreRealBinaryTests {
  private static let host = HostSpec(
    name: "a",
    ssh: SSHSpec(address: "a"),
    nodeIP: IPAddress(raw: 0x0a00_0001),
    roles: Set(Role.allCases)
  )
  private static let id = EtcdIdentity.id(of: [Etcd.peerURL(of: host)], token: "t")

  /// A cluster with the release that the real etcd reports.
  private static func spec() async throws -> ClusterSpec {
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [host]
    )
    let result = try await Command.run("\(binaries)/etcd", "--version")
    let numbers: [Int] = result.output.split { !$0.isNumber }.compactMap { Int($0) }
    guard numbers.count >= 3 else { throw Unexpected(result) }
    cluster.etcd.version = KubernetesVersion(numbers[0], numbers[1], numbers[2])
    return cluster
  }

  /// Runs `commands` against an etcd with the member's data; `c` is its client.
  @discardableResult
  private static func withMember(_ sandbox: Sandbox, _ commands: String) async throws -> String {
    let result = try await sandbox.run(
      """
      cd /tmp
      /usr/local/bin/etcd --data-dir /var/lib/etcd --quota-backend-bytes 3000000 \\
        --listen-client-urls unix://c:0 --advertise-client-urls unix://c:0 \\
        --listen-peer-urls unix://p:0 >log 2>&1 &
      c() { ETCDCTL_API=3 /usr/local/bin/etcdctl --endpoints unix://c:0 --command-timeout 60s "$@"; }
      c get / && { \(commands)
      }; status=$?
      kill $! && wait
      exit $status
      """
    )
    guard result.exitCode == 0 else { throw Unexpected(result) }
    return result.output
  }

  /// A member with more Secrets than one page has, and its snapshot /root/s.db.
  private static func member(_ userland: Userland, then commands: String = ":") async throws
    -> Sandbox
  {
    let sandbox = try await Sandbox(userland)
    for path in ["/local/bin/.keep", "/etc/etcd/pki/ca.crt", "/var/lib/kubewright/manifest"]
      + ["active", "enabled"].map({ "/stub/\($0)/etcd.service" })
    {
      try sandbox.write("former", to: path)
    }
    try sandbox.write("root:x:0:0::/root:/bin/sh\netcd:x:9:9::/:/bin/false\n", to: "/etc/passwd")
    try sandbox.write("root:x:0:\netcd:x:9:\n", to: "/etc/group")
    let tools = EtcdSnapshots.tools(of: try await spec())
    for name in ["etcd"] + tools {
      _ = try await Command.run("cp", "\(binaries)/\(name)", sandbox.root + "/local/bin")
    }
    try await withMember(
      sandbox,
      """
      { echo; for n in $(seq 120); do echo put /registry/secrets/a/s$n k8s:enc:secretbox:v1:key1:x; done
        echo; echo; } | c txn
      c put /registry/secrets/z/z k8s:enc:aescbc:v1:key2:x && c put /registry/namespaces/a x
      \(commands)
      c snapshot save /root/s.db
      """
    )
    return sandbox
  }

  @discardableResult
  private static func run(
    _ work: EtcdRestore.Work,
    _ arguments: String...,
    on sandbox: Sandbox,
    fails: Bool = false
  ) async throws -> Command.Result {
    let cluster = try await spec()
    let scripts = EtcdRestore(stamp: "NOW", id: id)
      .seeding(host, of: cluster, token: "t", architecture: .amd64, cached: [:])
    let result = try await sandbox.run(
      "state=/var/lib/kubewright\n" + scripts.script(work, arguments)
    )
    guard (result.exitCode != 0) == fails else { throw Unexpected(result) }
    return result
  }

  private static func cluster(on sandbox: Sandbox) async throws -> String? {
    EtcdDisk(try await sandbox.run(EtcdDisk.script()).output).cluster
  }

  @Test(arguments: [Userland.dash, .busybox])
  func fullDataIsHealedAndTheSwitchCanBeUndone(_ userland: Userland) async throws {
    let fill = "while head -c 900000 /dev/zero | c put /filler; do :; done"
    let sandbox = try await Self.member(userland, then: fill)
    let previous = try await Self.cluster(on: sandbox)
    try await Self.run(.begin, "0", on: sandbox)
    let report = try #require(
      RestoreDataReport(try await Self.run(.validate, "/root/s.db", on: sandbox).output)
    )
    #expect(report.objects == 122 && report.names == ["namespace/a"])
    #expect(report.keys == ["key1", "key2"] && report.alarms == ["NOSPACE"])
    #expect(sandbox.text(of: "/stub/log") == nil, "the proof touches no service")

    let mark = "/var/lib/etcd-snapshots/.restored"
    try sandbox.write("", to: "/var/lib/etcd-snapshots/before-v1.33.1.db")
    for _ in 1...2 {
      try await Self.run(.keep, "/etc/etcd/pki/ca.crt", "/etc/etcd/new", on: sandbox)
      try await Self.run(.switch, "seed", on: sandbox)
      for path in ["pki/ca.crt", "new"] { try sandbox.write("new", to: "/etc/etcd/\(path)") }
      #expect(try await Self.cluster(on: sandbox) == Self.id)
      #expect(RestoreDataReport(try await Self.run(.report, on: sandbox).output) == report)
    }
    #expect(try await Self.withMember(sandbox, "c alarm list && c put /a b") == "OK\n")

    #expect(sandbox.text(of: mark) != nil)
    for _ in 1...2 { try await Self.run(.undo, on: sandbox) }
    #expect(sandbox.text(of: mark) == nil)
    try await Self.run(.resume, on: sandbox)
    #expect(try await Self.cluster(on: sandbox) == previous)
    #expect(sandbox.text(of: "/etc/etcd/pki/ca.crt") == "former")
    #expect(sandbox.text(of: "/etc/etcd/new") == nil)
    #expect(try await sandbox.run("ls /stub/active").output == "etcd.service\n")
    #expect(
      try await sandbox.run(EtcdRestore.end + "ls /var/lib/etcd").output
        == "member\nreplaced-NOW-1\n"
    )
  }

  /// The restore replaces /opt/a and /opt/b, and is undone before it reaches /opt/c.
  @Test(arguments: [Userland.dash, .busybox])
  func anUndoKeepsTheNamesOfOneBinaryLinked(_ userland: Userland) async throws {
    let sandbox = try await Self.member(userland)
    try sandbox.write("old\n", to: "/opt/a", mode: 0o755)
    _ = try await sandbox.run("cd /opt; ln a b; ln a c")
    try await Self.run(.keep, "/opt/a", "/opt/b", "/opt/c", on: sandbox)
    try await Self.run(.stop, on: sandbox)
    _ = try await sandbox.run("cd /opt; rm a b; echo new >a; ln a b")
    try await Self.run(.undo, on: sandbox)
    let result = try await sandbox.run(EtcdRestore.end + "cat /opt/*; stat -c %h /opt/*")
    #expect(result.output == "old\nold\nold\n3\n3\n3\n")
  }

  @Test func aMemberKeepsTheWritesSinceTheValidation() async throws {
    let sandbox = try await Self.member(.dash)
    try await Self.run(.begin, "0", on: sandbox)
    try await Self.run(.validate, on: sandbox)
    try await Self.withMember(sandbox, "c put /late write")
    try await Self.run(.keep, on: sandbox)
    try await Self.run(.refresh, on: sandbox)
    try await Self.run(.switch, "seed", on: sandbox)
    #expect(try await Self.cluster(on: sandbox) == Self.id)
    #expect(try await Self.withMember(sandbox, "c get /late") == "/late\nwrite\n")
  }

  @Test func aLaterRestoreHasAHigherRevision() async throws {
    let sandbox = try await Self.member(.dash)
    let tool: String = EtcdSnapshots.restoringTool(of: try await Self.spec())
    let snapshot: String = "ETCDCTL_API=3 /usr/local/bin/\(tool) snapshot"
    let help: String = try await sandbox.run("\(snapshot) restore --help 2>&1").output
    let made: String = "\(EtcdRestore.beside)/\(Self.id)/data/member/snap/db"
    for (time, file) in [(1_800_000, "s.db"), (1_800_060, "snap/db"), (1_800_120, "s.db")] {
      try sandbox.write("#!/bin/sh\necho \(time)\n", to: "/stub/date", mode: 0o755)
      try await Self.run(.begin, "0", on: sandbox)
      try await Self.run(.validate, "/root/\(file)", on: sandbox)
      let status = try await sandbox.run(
        "mkdir -p /root/snap; cp \(made) /root/snap; \(snapshot) status -w fields \(made)"
      )
      #expect(status.output.contains("\"Revision\" : \(time)") == help.contains("--bump-revision"))
    }
  }

  @Test func badFilesAreRefusedAndLeaveNothing() async throws {
    let sandbox = try await Self.member(.dash)
    let cases = [
      ("head -c 20000 s.db", "cut off or damaged"), ("gzip <s.db", "unpack it"),
      ("{ head -c -1 s.db; tail -c 1 s.db | tr '\\0-\\377' '\\1-\\377\\0'; }", "sha256"),
    ]
    for (command, error) in cases {
      _ = try await sandbox.run("cd /root; \(command) >bad.db")
      try await Self.run(.begin, "0", on: sandbox)
      #expect(
        try await Self.run(.validate, "/root/bad.db", on: sandbox, fails: true).error.contains(
          error
        )
      )
      try await Self.run(.switch, "seed", on: sandbox, fails: true)
    }
    let missing = try await Self.run(.validate, "/root/none", on: sandbox, fails: true)
    #expect(missing.exitCode == EtcdRestore.missingExitCode)
    #expect(
      try await Self.run(.begin, "\(1 << 40)", on: sandbox, fails: true).error.contains("space")
    )
    try await Self.run(.discard, on: sandbox)
    #expect(try await sandbox.run("ls /var/lib/etcd; ls /run").output == "member\nsystemd\n")
    #expect(sandbox.text(of: "/stub/log") == nil)
  }
}
