// SPDX-License-Identifier: Apache-2.0

import Essentials
import Resources
import TestSupport
import TestTraits
import Testing

/// The data of an etcd service that somebody else set up.
@Suite(.needsRoot) struct EtcdDataTests {
  private static func desired(_ directory: String) -> [Resource] {
    [.etcdData(EtcdData(directory: directory, reason: "stays"))]
  }

  private static func host(_ userland: Userland, data: [String]) async throws -> Sandbox {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("root:x:0:0::/:/bin/sh\netcd:x:77:77::/:/bin/sh\n", to: "/etc/passwd")
    try sandbox.write("root:x:0:\netcd:x:77:\n", to: "/etc/group")
    try sandbox.write("", to: "/var/lib/etcd/.keep")
    try sandbox.write("", to: "/etc/systemd/system/etcd.service")
    for directory in data {
      try sandbox.write("state of \(directory)", to: "\(directory)/member/snap/db")
    }
    return sandbox
  }

  @Test(arguments: Userland.allCases)
  func `the service ends, and its data get another owner in their directory`(_ userland: Userland)
    async throws
  {
    let sandbox = try await Self.host(userland, data: ["/opt/data"])
    // The second time, an interrupted run begins again.
    for _ in 1...2 {
      let changes = try await sandbox.converge(Self.desired("/opt/data"))
      #expect(changes.map(\.summary) == ["linked from /var/lib/etcd"])
      let files = try await sandbox.snapshot()
      #expect(files.contains("l 777 0 0 var/lib/etcd/member -> /opt/data/member"))
      #expect(files.contains("77 77 opt/data/member/snap/db"))
    }
    #expect(sandbox.unitCalls().contains("stop etcd.service"))
    #expect(try sandbox.manifest().entries.isEmpty)
  }

  @Test func `after a reload, a switch has the data without the service`() async throws {
    let sandbox = try await Self.host(.dash, data: ["/opt/data"])
    try FileManager.default.removeItem(atPath: sandbox.root + "/etc/systemd/system/etcd.service")
    try await sandbox.converge(Self.desired("/opt/data"))
    #expect(try await sandbox.snapshot().contains("var/lib/etcd/member -> /opt/data/member"))
    #expect(sandbox.unitCalls() == [])
  }

  @Test func `data in etcd's usual directory only get another owner`() async throws {
    let sandbox = try await Self.host(.dash, data: ["/var/lib/etcd"])
    try await sandbox.converge(Self.desired("/var/lib/etcd"))
    #expect(try await sandbox.snapshot().contains("d 755 77 77 var/lib/etcd/member -> "))
  }

  @Test(
    "a reset keeps the data if the directory is older, but the host can join again",
    arguments: Userland.allCases
  )
  func reset(_ userland: Userland) async throws {
    for isOlder in [true, false] {
      let sandbox = try await Sandbox(userland)
      if isOlder { try sandbox.write("older", to: "/var/lib/etcd/member/wal/0.wal") }
      let directory = Directory(path: "/var/lib/etcd", ownsContents: true, reason: "etcd's data")
      try await sandbox.converge([.directory(directory)])
      try sandbox.write("newest", to: "/var/lib/etcd/member/wal/0.wal")
      #expect(try await sandbox.reset().exitCode == 0)
      #expect(!sandbox.exists("/var/lib/etcd/member"))
      let kept = try await sandbox.run("cat /var/lib/etcd/replaced-*/wal/0.wal\n").output
      #expect(kept == (isOlder ? "newest" : ""))
    }
  }

  @Test func `data of two clusters stay apart`() async throws {
    let sandbox = try await Self.host(.dash, data: ["/opt/data", "/var/lib/etcd"])
    let failure = await #expect(throws: Unexpected.self) {
      try await sandbox.converge(Self.desired("/opt/data"))
    }
    #expect(failure?.description.contains("both /opt/data and /var/lib/etcd have data") == true)
    #expect(sandbox.unitCalls() == [], "etcd still runs")
  }
}
