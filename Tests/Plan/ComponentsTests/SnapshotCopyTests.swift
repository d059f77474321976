// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

@testable import Components

@Suite(.needsRoot) struct SnapshotCopyTests {
  private static let directory = "/var/lib/etcd-snapshots"
  private static let probe = SnapshotCopy.probe(seconds: 600)

  private static func host(copiesState: Bool, _ userland: Userland = .dash) async throws -> Sandbox
  {
    let host = try await Sandbox(userland)
    let script = SnapshotCopy.script(copiesState: copiesState)
    try host.write(script, to: EtcdSnapshots.copyScript, mode: 0o700)
    try host.write(
      "#!/bin/sh\necho log >&2\nprintf data >\(directory)/etcd-2.db\necho \(directory)/etcd-2.db\n",
      to: "/local/libexec/kubewright-etcd-snapshot",
      mode: 0o755
    )
    try host.write("older", to: "\(directory)/etcd-1.db")
    try host.write("keys", to: "/var/lib/kubewright/shared/7.age")
    try host.write("7\n", to: "/var/lib/kubewright/shared/version")
    return host
  }

  private static func set(_ command: String, on host: Sandbox) throws {
    try host.write("#!/bin/sh\n\(command)\n", to: SnapshotCopy.command, mode: 0o700)
  }

  @Test func aCommandWithAFixedNameKeepsItsSnapshot() async throws {
    let host = try await Self.host(copiesState: false)
    try Self.set("cat \"$@\" >>/opt/latest", on: host)
    _ = try await host.run("\(EtcdSnapshots.copyScript) \(Self.directory)/etcd-1.db\n")
    #expect(host.text(of: "/opt/latest") == "older")
    #expect(host.text(of: "\(Self.directory)/.copied") == "data\n")
  }

  @Test func aProbeLacksTheVariablesOfALogin() async throws {
    let host = try await Self.host(copiesState: false)
    #expect(try await host.run(Self.probe).output == "nothing\n")
    try Self.set("[ -z \"$HOME\" ]", on: host)
    #expect(try await host.run(Self.probe, environment: ["HOME=/root"]).output == "data\n")
  }

  @Test(arguments: Userland.allCases)
  func eachSetupIsTriedOnce(userland: Userland) async throws {
    let host = try await Self.host(copiesState: true, userland)
    for command in ["cp \"$1\" /opt", "cp -f \"$1\" /opt"] {
      try Self.set(command, on: host)
      #expect(try await host.run(Self.probe + Self.probe).output == "data+keys\n")
    }
    #expect(host.text(of: "/opt/etcd-2.db") == "data")
    #expect(host.text(of: "/opt/etcd-2.state") == "keys")
    #expect(host.text(of: "\(Self.directory)/.copied") == "data+keys\n")
    let unshared = try await host.run("rm -r /var/lib/kubewright/shared\n" + Self.probe)
    #expect(unshared.output == "data\n")
  }

  @Test func copiesGoOnAfterTheSharingHasEnded() async throws {
    let host = try await Self.host(copiesState: true)
    try Self.set("cp \"$1\" /opt", on: host)
    #expect(try await host.run(SharedStateScripts.abandon(as: 8)).exitCode == 0)
    #expect(try await host.run(Self.probe).output == "data\n")
  }

  @Test(
    arguments: [
      ("exit 3", 600, "exit status 3", nil),
      ("case $1 in *.state) exit 4; esac", 600, "exit status 4", "data\n"),
      ("sleep 600", 1, "--timeout", nil),
    ] as [(String, Int64, String, String?)]
  )
  func aFailedProbeIsRepeated(command: String, limit: Int64, error: String, mark: String?)
    async throws
  {
    let host = try await Self.host(copiesState: true)
    try Self.set(command, on: host)
    for _ in 1...2 {
      let result = try await host.run(SnapshotCopy.probe(seconds: limit))
      #expect(result.exitCode == 1 && result.error.contains(error), "\(result.error)")
    }
    #expect(host.text(of: "\(Self.directory)/.copied") == mark)
    #expect(try await host.run("ls \(Self.directory)\n").output == "etcd-1.db\n")
  }
}
