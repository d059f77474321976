// SPDX-License-Identifier: Apache-2.0

import Artifacts
import BackupFiles
import Engine
import Essentials
import PKI
import Spec
import Synchronization
import TestSupport
import TestTraits
import Testing
import Values

@testable import Operations
@testable import Planner

/// The state that operators share, on a control plane that may be hostile.
@Suite(.needsLinux) struct SharedStateTests {
  private static let passphrase = Sensitive("correct horse")

  private let scratch: Scratch
  private let cluster = ClusterSpec(
    name: "demo",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
    controlPlane: ControlPlaneSpec(),
    hosts: [
      HostSpec(
        name: "one",
        ssh: SSHSpec(address: "one"),
        nodeIP: IPAddress(raw: 0x0a00_0001),
        roles: Set(Role.allCases)
      )
    ]
  )

  init() throws {
    scratch = try Scratch()
    // The host belongs to a cluster.
    try scratch.write("demo\n", to: "host/manifest")
  }

  private func state(of person: String) -> StateDirectory {
    StateDirectory(besideSpec: "\(scratch.path)/\(person)/cluster.yaml", cluster: cluster.name)
  }

  /// Runs `body` for an operator with a state directory of their own.
  private func with<Result: Sendable>(
    _ person: String,
    events: @escaping EventSink = { _ in },
    lockTimeout: Duration? = nil,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    try scratch.write("", to: "\(person)/cluster.yaml")
    let host = DirectoryHost(moved: ["/var/lib/kubewright"], directory: "\(scratch.path)/host")
    return try await ClusterSession.with(
      cluster,
      state: state(of: person),
      artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
      needsRelease: false,
      lockTimeout: lockTimeout,
      fleet: { hosts in Fleet(members: hosts.map { Fleet.Member(spec: $0, transport: host) }) },
      events: events,
      artifactEvents: { _ in },
      body
    )
  }

  private func pull(_ person: String) async throws -> Int {
    try await with(person) { try await SharedState($0).pull(passphrase: Self.passphrase) }
  }

  /// Makes the host offer a file as this version.
  private func offer(_ file: Data, as version: Int) throws {
    try scratch.write(Array(file), to: "host/shared/\(version).age")
    try scratch.write("\(version)\n", to: "host/shared/version")
  }

  private func makeKeys(in state: StateDirectory) async throws {
    try scratch.write("", to: "alice/cluster.yaml")
    try state.create()
    _ = try await PKIStore(directory: state.pki).ensure(cluster: cluster)
  }

  /// Returns Alice's directory, of which the host has version 1.
  private func share() async throws -> StateDirectory {
    let alice = state(of: "alice")
    try await makeKeys(in: alice)
    let key = try EncryptedFile.Key(passphrase: Self.passphrase, work: 8)
    let none = SharedRecord(version: 0, digest: Digest(of: ""), key: try JSONEncoder().encode(key))
    try alice.record(shared: none)
    try await with("alice") { try await SharedState($0).push() }
    return alice
  }

  @Test(arguments: [true, false])
  func `a pull keeps changes if the hosts have nothing newer`(isKey: Bool) async throws {
    let alice = try await share()
    if isKey { try alice.write([1], to: "pki/new.key") }
    try alice.record(hasPendingChecks: !isKey)
    let before = try alice.digest()
    #expect(try await pull("alice") == 1)
    #expect(try alice.digest() == before)
    try await with("alice") { try await SharedState($0).push() }
    #expect(try await pull("bob") == 2)
    #expect(try state(of: "bob").digest() == before)
  }

  @Test func `a pull brings back a lost key`() async throws {
    let alice = try await share()
    let before = try alice.digest()
    try FileManager.default.removeItem(atPath: alice.pki + "/service-account.key")
    _ = try await pull("alice")
    #expect(try alice.digest() == before)
  }

  @Test(arguments: [true, false])
  func `a newer version sets changes aside`(isChanged: Bool) async throws {
    let alice = try await share()
    _ = try await pull("bob")
    try state(of: "bob").update { $0.add(changedWorkers: ["b"]) }
    try await with("bob") { try await SharedState($0).push() }
    try alice.record(hasPendingChecks: isChanged)
    let before = try alice.digest()
    #expect(try await pull("alice") == 2)
    #expect(try alice.read().changedWorkers == ["b"])
    let aside = StateDirectory(unpackedIn: "\(alice.path)/unshared-\(before.short)")
    #expect((try? aside.digest()) == (isChanged ? before : nil))
  }

  /// Lets Bob store a version whose record names this worker.
  private func change(_ worker: String) async throws {
    _ = try await pull("bob")
    try state(of: "bob").update { $0.add(changedWorkers: [worker]) }
    try await with("bob") { try await SharedState($0).push() }
  }

  /// Returns what a command that only reads sees, and what it says.
  private func read(_ person: String) async throws -> (workers: [String], notes: String) {
    let notes = Mutex("")
    let workers = try await with(
      person,
      events: { if case .note(let text) = $0 { notes.withLock { $0 += text } } },
      { try $0.state.read().changedWorkers }
    )
    return (workers, notes.withLock { $0 })
  }

  private func refusal(of person: String) async throws -> Failure? {
    await #expect(throws: Failure.self) {
      try await with(person) { try await $0.exclusively(.up) { _ in } }
    }
  }

  @Test func `a command starts from the newest version, without a passphrase`() async throws {
    let alice = try await share()
    for worker in ["a", "b"] { try await change(worker) }
    #expect(try await read("alice") == (["a", "b"], "pulled version 3 of the shared state"))
    #expect(try alice.digest() == state(of: "bob").digest())
    #expect(try await read("alice").notes == "")
    #expect(try await with("alice") { try await SharedState($0).pull(passphrase: nil) } == 3)
  }

  @Test func `an operation gets the version that was stored while it waited`() async throws {
    _ = try await share()
    let seen = try await with("alice") { session in
      try await change("a")
      return try await session.exclusively(.up) { try $0.state.read().changedWorkers }
    }
    #expect(seen == ["a"])
  }

  @Test func `a command reads a copy while a run uses the directory`() async throws {
    let alice = try await share()
    try await change("a")
    let lock = try alice.lock()
    defer { withExtendedLifetime(lock) {} }
    #expect(try await read("alice").workers == ["a"])
    #expect(try alice.shared()?.version == 1 && alice.read().changedWorkers == [])
    let left = try FileManager.default.contentsOfDirectory(atPath: alice.path + "/..")
    #expect(left.sorted() == [".gitignore", "demo"])
  }

  @Test(arguments: [false, true])
  func `only changes of its own keep a directory from following`(wasPulling: Bool) async throws {
    let alice = try await share()
    try await change("a")
    try alice.record(hasPendingChecks: true)
    var known = try #require(try alice.shared())
    known.isReceiving = wasPulling ? true : nil
    try alice.record(shared: known)
    let (workers, notes) = try await read("alice")
    #expect(workers == (wasPulling ? ["a"] : []))
    guard !wasPulling else { return }
    #expect(notes.contains("were never shared"))
    #expect(try await refusal(of: "alice")?.remedy?.contains("state pull") == true)
    #expect(try alice.read().hasPendingChecks)
  }

  @Test func `an unread plan does not undo a spec that a command has pulled`() async throws {
    _ = try await share()
    _ = try await pull("bob")
    try state(of: "bob").update { $0.agreedSpec = "newer" }
    try await with("bob") { try await SharedState($0).push() }
    var draft = ClusterPlan(cluster: "demo", version: "", credentials: [], stages: [])
    draft.rollback = "older"
    let plan = draft
    // The first command pulls, and the second must still know of it.
    _ = try await read("alice")
    await #expect(throws: Failure.self) {
      try await with("alice") { try $0.requireNoSilentRollback(by: plan) }
    }
    try await with("bob") { try $0.requireNoSilentRollback(by: plan) }
  }

  @Test func `a waiting command outlasts the reboot of the only server`() async throws {
    _ = try await share()
    _ = try await pull("bob")
    let down = "\(scratch.path)/host/down"
    let events: EventSink = { event in
      guard case .waiting(_, let detail) = event else { return }
      // The holder reboots the server, which then returns without a lock.
      if detail.contains("holds the lock") {
        _ = FileManager.default.createFile(atPath: down, contents: nil)
      } else {
        try? scratch.remove("host/run")
        try? scratch.remove("host/shared/lock")
        try? scratch.remove("host/down")
      }
    }
    try await with("alice") { session in
      let lock = try await OperatorLock.take(
        session,
        for: "a",
        readsFirst: false,
        isOptional: false
      )
      try await lock?.run {
        try await Time.$source.withValue(ShortPauses()) {
          try await with("bob", events: events, lockTimeout: .seconds(600)) {
            try await $0.exclusively(.up) { _ in }
          }
        }
      }
    }
  }

  private struct ShortPauses: TimeSource {
    let real = Time.source
    var now: Duration { real.now }
    func sleep(for duration: Duration) async throws { try await real.sleep(for: duration / 100) }
  }

  @Test func `a new passphrase needs a person`() async throws {
    _ = try await share()
    _ = try await pull("bob")
    let other = Sensitive("another passphrase")
    let key = try JSONEncoder().encode(EncryptedFile.Key(passphrase: other, work: 8))
    try state(of: "bob").record(shared: SharedRecord(version: 1, digest: Digest(of: ""), key: key))
    try await with("bob") { try await SharedState($0).push() }
    #expect(try await refusal(of: "alice")?.what == "the shared state has a new passphrase")
    #expect(try await with("alice") { try await SharedState($0).pull(passphrase: other) } == 2)
  }

  @Test func `sharing again with the same passphrase locks nobody out`() async throws {
    _ = try await share()
    _ = try await pull("bob")
    try await with("alice") { try await SharedState($0).begin(passphrase: Self.passphrase) }
    #expect(try await read("bob").notes == "pulled version 2 of the shared state")
  }

  @Test(arguments: [(true, "damaged or forged"), (false, "an old copy")])
  func `no command takes a forged version`(isAltered: Bool, wanted: String) async throws {
    let alice = try await share()
    var file = try Data(contentsOf: URL(filePath: "\(scratch.path)/host/shared/1.age"))
    if isAltered { file[file.count - 1] ^= 1 }
    try offer(file, as: 2)
    #expect(try await read("alice").notes.contains(wanted))
    #expect(try await refusal(of: "alice")?.what.contains(wanted) == true)
    #expect(try alice.shared()?.version == 1)
  }

  @Test func `without a server, a command says how old its copy is`() async throws {
    let alice = try await share()
    try FileManager.default.setAttributes(
      [.modificationDate: Date(timeIntervalSinceNow: -3.5 * 86_400)],
      ofItemAtPath: alice.path + "/shared.json"
    )
    try scratch.write("", to: "host/down")
    #expect(try await read("alice").notes.hasSuffix("uses version 1, which is 3 days old"))
    try await with("alice") { session in
      await #expect(throws: Failures.self) { try await session.exclusively(.up) { _ in } }
      try await session.exclusively(.reset) { _ in }
    }
  }

  @Test(arguments: ["alice", "bob"])
  func `a command waits for the lock, and names its holder`(person: String) async throws {
    _ = try await share()
    _ = try await pull("bob")
    let (notes, signal) = AsyncStream.makeStream(of: String.self)
    let waiter = try await with("alice") { session in
      try await session.exclusively(.reboot) { session in
        let waiter = Task.detached {
          defer { signal.finish() }
          return try await with(
            person,
            events: { if case .note(let text) = $0 { signal.yield(text) } },
            lockTimeout: .seconds(600)
          ) { try await $0.exclusively(.up) { try $0.state.read().changedWorkers } }
        }
        #expect(await notes.first { _ in true }?.contains("(reboot) holds the lock") == true)
        try session.state.update { $0.add(changedWorkers: ["a"]) }
        return waiter
      }
    }
    #expect(try await waiter.value == ["a"])
  }

  @Test func `a version that was stored without an answer is no conflict`() async throws {
    let alice = try await share()
    try alice.record(hasPendingChecks: true)
    // The host gets the file, and reports a failure.
    try scratch.write("", to: "host/shared/version.new/obstacle")
    try await with("alice") { try await SharedState($0).push() }
    #expect(try alice.shared()?.version == 1)
    try scratch.remove("host/shared/version.new")
    try scratch.write("2\n", to: "host/shared/version")
    try alice.update { $0.add(changedWorkers: ["a"]) }
    try await with("alice") { try await SharedState($0).push() }
    #expect(try await pull("bob") == 3)
  }

  @Test func `an interrupted run has shared its records, each once`() async throws {
    let alice = try await share()
    await #expect(throws: CancellationError.self) {
      try await with("alice") { session -> Void in
        try await session.exclusively(.up) { _ in
          try alice.update { $0.add(changedWorkers: ["a"]) }
          for _ in 1...2 { try await alice.share() }
          throw CancellationError()
        }
      }
    }
    #expect(try await pull("bob") == 2)
    #expect(try state(of: "bob").read().changedWorkers == ["a"])
  }

  @Test(.needsRoot)
  func `root leaves a directory to its owner`() async throws {
    let alice = try await share()
    func ofRoot() async throws -> String {
      try await Command.run("find", alice.path, "!", "-uid", "4321").output
    }
    try await Command.run("chown", "4321", alice.path, alice.path + "/origin")
    _ = try await pull("alice")
    #expect(try await ofRoot() == "")
    try FileManager.default.removeItem(atPath: alice.pki + "/certs")
    _ = try await PKIStore(directory: alice.pki).ensure(cluster: cluster)
    try alice.record(hasPendingChecks: true)
    await Journal(in: alice, run: "1").add(.done)
    _ = try alice.setAside()
    #expect(try await ofRoot() == "")

    let soft = try scratch.write("", to: "soft")
    let hard = try scratch.write("", to: "hard")
    try await Command.run("ln", "-s", soft, alice.path)
    try await Command.run("ln", hard, alice.path)
    _ = try alice.lock()
    #expect(try await Command.run("stat", "-c", "%u", soft, hard).output == "0\n0\n")
  }

  @Test func `a run reports only the last version that it stores`() async throws {
    _ = try await share()
    try await confirmation { reported in
      let events: EventSink = { event in
        guard case .note(let note) = event else { return }
        #expect(note == "stored version 3 of the shared state")
        reported()
      }
      try await with("alice", events: events) { session in
        try await session.exclusively(.up) { _ in
          for isPending in [true, false] {
            try session.state.record(hasPendingChecks: isPending)
            try await session.state.share()
          }
        }
      }
    }
  }

  @Test func `a host of another owner gets no state`() async throws {
    let alice = try await share()
    try scratch.write(Digest(of: "other").hex + "\n", to: "host/owner")
    try alice.record(hasPendingChecks: true)
    try await with("alice") { try await SharedState($0).push() }
    let error = await #expect(throws: (any Error).self) {
      try await with("alice") { try await SharedState($0).begin(passphrase: Self.passphrase) }
    }
    #expect("\(error as Any)".contains("with another CA"))
    #expect(try await pull("bob") == 1)
  }

  @Test func `an old copy is no newer version`() async throws {
    let alice = try await share()
    let old = try Data(contentsOf: URL(filePath: "\(scratch.path)/host/shared/1.age"))
    try alice.record(hasPendingChecks: true)
    try await with("alice") { try await SharedState($0).push() }
    #expect(try await pull("bob") == 2)

    try offer(old, as: 3)
    for person in ["bob", "carol"] {
      let failure = await #expect(throws: Failure.self) { try await pull(person) }
      #expect(failure?.why == "it has version 1, not 3")
      #expect(!state(of: person).hasAuthorities || person == "bob")
    }
    try offer(old, as: 1)
    let failure = await #expect(throws: Failure.self) { try await pull("bob") }
    #expect(failure?.why?.contains("this machine has a newer one") == true)
  }

  @Test(arguments: StateFormatTests.formats)
  func `a copy of each format opens whole`(format: Int) async throws {
    let file = StateFormatTests.fixture("shared.age", of: format)
    try offer(try Data(contentsOf: URL(filePath: file)), as: 1)
    try await with("bob") { session in
      _ = try await SharedState(session).pull(passphrase: StateFormatTests.passphrase)
      try await SharedState(session).push()
    }
    #expect(try state(of: "bob").hasAuthorities && state(of: "bob").shared()?.version == 1)
    StateFormatTests.expectWhole(try state(of: "bob").read())
  }

  @Test func `an operation holds the lock from its start to its end`() async throws {
    let alice = state(of: "alice")
    try await with("alice") { try await $0.exclusively(.reset) { _ in } }
    #expect(!alice.exists)
    try alice.create()
    try await with("alice") { session in
      try await session.exclusively(.reset) { _ in
        try await session.exclusively(.up) { _ in }
        let failure = #expect(throws: Failure.self) { try alice.lock() }
        #expect(failure?.kind == .locked)
      }
    }
    _ = try alice.lock()
  }

  @Test func `copies without a version can still be read`() async throws {
    let alice = state(of: "alice")
    try await makeKeys(in: alice)
    let archive = "\(scratch.path)/old.tar.gz"
    try await Command.run("tar", "-czf", archive, "-C", alice.path, "pki")
    let file = EncryptedFile("\(scratch.path)/old.age")
    try file.write(archive, key: EncryptedFile.Key(passphrase: Self.passphrase, work: 8))
    try offer(try Data(contentsOf: URL(filePath: file.path)), as: 7)
    #expect(try await pull("bob") == 7)
    #expect(state(of: "bob").hasAuthorities)
  }
}
