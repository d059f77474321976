// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import Facts
import Operations
import Planner
import Spec
import TestSupport
import Testing
import Values

/// Stored state in each format, and how this version handles a newer format.
@Suite struct StateFormatTests {
  static let formats: [Int] = Array(0...StateRecord.format)
  static let passphrase = Sensitive("only a test")

  static func fixture(_ name: String, of format: Int) -> String {
    let tests = #filePath.split(separator: "/").dropLast(3).map { "/" + $0 }.joined()
    return "\(tests)/Fixtures/State/format-\(format)/\(name)"
  }

  /// Checks the record of the cluster in the fixtures.
  static func expectWhole(_ record: StateRecord, hosts: [String] = ["node-1", "node-2"]) {
    #expect(
      record.podSubnets.mapValues(\.description)
        == ["node-1": "10.244.0.0/24", "node-2": "10.244.1.0/24"]
    )
    #expect(record.etcd.phase == .running && record.etcd.release == KubernetesVersion(1, 34, 3))
    #expect(Array(record.etcd.initialClusters.keys) == ["node-1"])
    #expect(record.managedNodeLabels["node-2"]?.labels.contains("tier") == true)
    #expect(record.hosts.map(\.name) == hosts)
    #expect(record.changedWorkers.isEmpty)
  }

  /// Runs `body` with a copy of a fixture's directory as `.kubewright/c`.
  private func with(format: Int, _ body: (StateDirectory, Scratch) throws -> Void) throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "c")
    try scratch.write("", to: ".kubewright/.gitignore")
    try FileManager.default.copyItem(atPath: Self.fixture("folder", of: format), toPath: state.path)
    try body(state, scratch)
  }

  private func files(of state: StateDirectory) throws -> [String: Data] {
    let names = try FileManager.default.contentsOfDirectory(atPath: state.path)
    return names.filter { $0.hasSuffix(".json") }.reduce(into: [:]) {
      $0[$1] = FileManager.default.contents(atPath: "\(state.path)/\($1)")
    }
  }

  private func reopened(_ scratch: Scratch) -> StateDirectory {
    StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "c")
  }

  @Test(arguments: formats) func `a directory opens whole, and only a write changes it`(format: Int)
    throws
  {
    try with(format: format) { state, scratch in
      let before = try files(of: state)
      let record = try state.read()
      Self.expectWhole(record)
      #expect(try state.facts().mapValues(\.hostname) == ["node-1": "node-1", "node-2": "node-2"])
      #expect(try files(of: state) == before)
      try state.update { _ in }
      #expect(try reopened(scratch).read() == record)
      #expect(try Set(files(of: state).keys) == ["state.json"])
    }
  }

  @Test(arguments: formats) func `a backup opens whole, without its hosts`(format: Int) async throws
  {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let state = reopened(scratch)
    try await SecretDirectory.with(besideSpec: "\(scratch.path)/cluster.yaml") { directory in
      try await ClusterBackup(Self.fixture("backup.age", of: format))
        .unpack(into: directory, passphrase: Self.passphrase)
      try ClusterBackup.bringKeys(from: directory, to: state, for: [])
    }
    #expect(state.hasAuthorities)
    Self.expectWhole(try state.read(), hosts: [])
  }

  @Test func `pending checks, EKS and an unfinished run are migrated`() throws {
    try with(format: 0) { state, scratch in
      try state.write(Array(#"{"arePending": true}"#.utf8), to: "checks.json")
      let eks = """
        {"cluster": "c", "region": "r", "endpoint": "e", "authority": "a",
         "authenticator": {"iam": {}}}
        """
      try state.write(Array(eks.utf8), to: "eks.json")
      let lines = try scratch.text(of: ".kubewright/c/journal.jsonl").split(separator: "\n")
      try state.write(Array(lines.dropLast().joined(separator: "\n").utf8), to: "journal.jsonl")
      try state.update { _ in }
      try scratch.remove(".kubewright/c/journal.jsonl")
      let record = try reopened(scratch).read()
      #expect(record.hasPendingChecks && record.eks?.region == "r")
      #expect(record.changedWorkers == ["node-1", "node-2"])
    }
  }

  /// The migration writes `state.json`, and then removes the other files one by one.
  @Test(arguments: 0...5) func `an interrupted migration loses nothing`(left: Int) throws {
    try with(format: 0) { state, scratch in
      let previous = try files(of: state)
      let record = try state.read()
      try state.update { _ in }
      let migrated = try files(of: state)
      for (name, bytes) in previous.sorted(by: { $0.key < $1.key }).prefix(left) {
        try state.write(Array(bytes), to: name)
      }
      #expect(try reopened(scratch).read() == record)
      try reopened(scratch).update { _ in }
      #expect(try files(of: state) == migrated)
    }
  }

  @Test(arguments: [
    (#""format" : 1"#, #""format" : 99"#, "has format 99"),
    (#""format" : 1"#, #""format" : 1, "more" : 1"#, "unknown key .more"),
    (#""isLeaving""#, #""more" : [], "isLeaving""#, "unknown key .hosts[0].more"),
    (#""format" : 1"#, #""format" : "1""#, "is damaged"),
  ])
  func `a record that would lose a part is refused, and stays`(
    old: String,
    new: String,
    error: String
  ) throws {
    try with(format: 1) { state, scratch in
      let text = try scratch.text(of: ".kubewright/c/state.json").replacing(old, with: new)
      try state.write(Array(text.utf8), to: "state.json")
      let failure = try #require(throws: Failure.self) { try state.update { _ in } }
      #expect(failure.kind == .state && failure.description.contains(error), "\(failure)")
      #expect(try scratch.text(of: ".kubewright/c/state.json") == text)
    }
  }

  /// Adds keys to the record of a fixture.
  private func add(_ keys: JSONValue, to state: StateDirectory, _ scratch: Scratch) throws {
    let text: String = try scratch.text(of: ".kubewright/c/state.json")
    let stored: JSONValue = try #require(JSONValue.parse(Array(text.utf8)))
    try state.write(stored.merging(keys).encoded, to: "state.json")
  }

  @Test(arguments: [
    (
      "[{folder: a}, {folder: folder}]  # folder", "[{directory: a}, {directory: folder}]  # folder"
    ),
    ("[{directory: é}, {'folder': b}]", "[{directory: é}, {'directory': b}]"),
    ("\n      - build\n      - folder: a\n", "\n      - build\n      - directory: a\n"),
    ("[{mirror: 'https://m.example/folder'}]", "[{mirror: 'https://m.example/folder'}]"),
  ])
  func `the stored spec is migrated, and its patch continues`(old: String, new: String) throws {
    let start: String = "spec:\n  hostDefaults: {labels: {folder: a}}\n  artifacts:\n    sources: "
    let before: String = start + old
    let after: String = start + new
    try with(format: 1) { state, scratch in
      let patching: JSONValue = ["phase": "upgrading", "spec": .string(Digest(of: before).hex)]
      try add(["agreedSpec": .string(before), "patching": patching], to: state, scratch)
      let record: StateRecord = try state.read()
      #expect(record.agreedSpec == after)
      #expect(record.patching?.spec == Digest(of: after))
      #expect(Migrations.spec(after) == after)
    }
  }

  @Test(arguments: [0, 1]) func `a cluster of an earlier format keeps its defaults`(format: Int)
    throws
  {
    try with(format: format) { state, _ in
      let record: StateRecord = try state.read()
      #expect(record.keptDefaults == SafeDefault.allCases)
    }
  }

  @Test func `a key of the applied spec is not kept, so that its line may go`() throws {
    try with(format: 1) { state, scratch in
      let text: String = "spec: {controlPlane: {podSecurity: baseline}, network: {policy: none}}"
      try add(["agreedSpec": .string(text)], to: state, scratch)
      let record: StateRecord = try state.read()
      #expect(record.keptDefaults == [.podFirewall, .cloudMetadata])
    }
  }

  @Test func `the directory of a removed cluster keeps no defaults`() throws {
    try with(format: 1) { state, scratch in
      try add(["etcd": ["phase": "none"]], to: state, scratch)
      let record: StateRecord = try state.read()
      #expect(record.keptDefaults == nil)
    }
  }

  @Test func `keys that early records lack are filled in`() throws {
    try with(format: 1) { state, scratch in
      let member: JSONValue = ["roles": ["worker"], "login": "x", "group": "pool"]
      let listed: JSONValue = ["roles": ["worker"], "login": "y"]
      let removed: JSONValue = ["a": member, "b": member, "c": listed]
      let run: JSONValue = ["upgrade": "v1.35.0"]
      try add(
        ["unfinishedRun": run, "removedHosts": removed, "departedMembers": ["a"]],
        to: state,
        scratch
      )
      try state.update { _ in }
      let text: String = try scratch.text(of: ".kubewright/c/state.json")
      let stored: JSONValue = try #require(JSONValue.parse(Array(text.utf8)))
      #expect(stored["format"]?.integer == StateRecord.format)
      #expect(stored["unfinishedRun"]?["hasChangedServers"]?.bool == true)
      #expect(stored["departedMembers"] == JSONValue.strings(["b", "a"]))
    }
  }

  @Test(arguments: [1, 2]) func `a record with usesNodeKeys opens, and loses only that`(format: Int)
    throws
  {
    try with(format: format) { state, scratch in
      let record: StateRecord = try state.read()
      try add(["usesNodeKeys": true], to: state, scratch)
      try state.update { _ in }
      #expect(try reopened(scratch).read() == record)
      #expect(try !scratch.text(of: ".kubewright/c/state.json").contains("usesNodeKeys"))
    }
  }

  @Test func `a migration is no local change of the shared state`() throws {
    try with(format: 1) { state, scratch in
      try scratch.write("key", to: ".kubewright/c/pki/a")
      let record = Digest(of: try scratch.text(of: ".kubewright/c/state.json"))
      let recorded = Digest(of: "\(record)\na \(Digest(of: "key"))\n")
      let found: Digest = try state.digest()
      #expect(found == recorded)
    }
  }

  @Test func `a damaged spec is no missing one`() throws {
    var record = StateRecord()
    let missing: ClusterSpec? = try record.appliedSpec()
    #expect(missing == nil)
    record.agreedSpec = "spec: {"
    let damaged: StateRecord = record
    let failure = try #require(throws: Failure.self) { try damaged.appliedSpec() }
    #expect(failure.kind == .state)
  }

  @Test(arguments: [(0, true), (1, false), (2, false), (2, true), (3, false)])
  func `a lost record is no empty one`(format: Int, isWritten: Bool) throws {
    try with(format: format) { state, scratch in
      if isWritten { try state.update { _ in } }
      try scratch.remove(".kubewright/c/state.json")
      let failure = try #require(throws: Failure.self) { try state.read() }
      #expect(failure.what.hasSuffix("state.json is missing"))
    }
  }
}
