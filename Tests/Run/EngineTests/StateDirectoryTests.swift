// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import Facts
import Planner
import Platform
import TestSupport
import Testing
import Values

@Suite struct StateDirectoryTests {
  private func with(_ body: (StateDirectory, String) async throws -> Void) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    try await body(
      StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "c1"),
      scratch.path
    )
  }

  private func mode(_ path: String) -> mode_t {
    var info = stat()
    return lstat(path, &info) == 0 ? info.st_mode & 0o7777 : 0
  }

  @Test func itIsBesideTheSpecAndPrivate() async throws {
    try await with { state, directory in
      #expect(!state.exists)
      try state.create()
      #expect(state.exists)
      #expect(state.path == "\(directory)/.kubewright/c1")
      #expect(mode(state.path) == 0o700)
      try state.write([1, 2, 3], to: "file")
      #expect(mode("\(state.path)/file") == 0o600)
    }
  }

  @Test(arguments: [
    (5000, 4990, "a", 5000), (5000, 4990, "b", 4990), (5000, 3000, "a", 3000), (900, 10, "a", 10),
  ])
  func aLittleFreeSpaceIsNotWorthAWrite(_ old: Int, _ new: Int, _ name: String, _ expected: Int)
    async throws
  {
    try await with { state, _ in
      try state.create()
      try state.record(HostFacts(hostname: "a", freeMiB: old), of: "a")
      try state.record(HostFacts(hostname: name, freeMiB: new), of: "a")
      let recorded = try state.facts()["a"]
      #expect(recorded?.freeMiB == expected)
    }
  }

  @Test("git ignores the directory, also one of an earlier version")
  func ignoredByGit() async throws {
    try await with { state, directory in
      try FileManager.default.createDirectory(
        atPath: state.path,
        withIntermediateDirectories: true
      )
      for own in ["*\n", "mine\n"] {
        _ = try state.lock()
        let file = URL(filePath: "\(directory)/.kubewright/.gitignore")
        #expect(String(decoding: try Data(contentsOf: file), as: UTF8.self) == own)
        try Data("mine\n".utf8).write(to: file)
      }
    }
  }

  @Test func recordsCanBeReadAgain() async throws {
    try await with { state, _ in
      try state.create()
      let facts = HostFacts(hostname: "a", addresses: [IPAddress(raw: 1)], swaps: ["/dev/sda2"])
      try state.record(facts, of: "a")
      #expect(try state.facts() == ["a": facts])
      let subnets = [
        "a": try #require(PerFamily<CIDR>(text: "10.16.0.0/24")),
        "b": try #require(PerFamily<CIDR>(text: "10.16.1.0/24,fd00::/64")),
      ]
      try state.record(podSubnets: subnets)
      #expect(try state.podSubnets() == subnets)
      let nodes = subnets.map {
        OtherNode(name: $0, address: PerFamily(IPAddress(raw: 1)), podSubnet: $1)
      }
      try state.record(otherNodes: nodes)
      #expect(try state.otherNodes() == nodes)
    }
  }

  @Test func aNewDirectoryHasNoRecords() async throws {
    try await with { state, _ in
      let facts = try state.facts()
      let subnets = try state.podSubnets()
      #expect(facts.isEmpty)
      #expect(subnets.isEmpty)
    }
  }

  @Test(arguments: ["", "{", "[]", "{\"a\": \"10.0.0.1/8\"}", "\u{0}\u{1}"])
  func aDamagedFileIsReportedAndKept(text: String) async throws {
    try await with { state, _ in
      try state.create()
      try state.write(Array(text.utf8), to: "pod-subnets.json")
      let failure = try #require(throws: Failure.self) { try state.podSubnets() }
      #expect(failure.kind == .state)
      #expect(failure.what.contains("is damaged"))
      let file = URL(filePath: "\(state.path)/pod-subnets.json")
      #expect(try Data(contentsOf: file) == Data(text.utf8))
    }
  }

  @Test func symbolicLinksAreNotFollowed() async throws {
    try await with { state, directory in
      try state.create()
      let elsewhere = "\(directory)/elsewhere"
      symlink(elsewhere, "\(state.path)/file")
      try state.write([1], to: "file")
      #expect(access(elsewhere, F_OK) != 0)
    }
  }

  @Test func onlyOneRunHoldsTheLock() async throws {
    try await with { state, _ in
      try withExtendedLifetime(state.lock(for: "the first run")) {
        let failure = try #require(throws: Failure.self) { try state.lock() }
        #expect(failure.kind == .locked)
        #expect(failure.why?.hasPrefix("the first run holds the lock") == true)
      }
      // The lock is free again.
      _ = try state.lock()
    }
  }

  @Test func aDirectoryThatCannotBeCreatedIsReported() async throws {
    try await with { _, directory in
      let blocked = StateDirectory(besideSpec: "\(directory)/file/cluster.yaml", cluster: "c1")
      #expect(FileManager.default.createFile(atPath: "\(directory)/file", contents: nil))
      let failure = try #require(throws: Failure.self) { try blocked.create() }
      #expect(failure.kind == .state)
      #expect(failure.why == "Not a directory")
    }
  }

  @Test func labelsAndTaintsAreRecorded() throws {
    let marks = ["a": ManagedNodeLabels(labels: ["tier"], taints: ["dedicated:NoSchedule"])]
    let scratch = try Scratch()
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "test")
    #expect(try state.managedNodeLabels().isEmpty)
    try state.create()
    try state.record(managedNodeLabels: marks)
    #expect(try state.managedNodeLabels() == marks)
  }
}
