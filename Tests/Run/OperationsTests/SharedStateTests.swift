// SPDX-License-Identifier: Apache-2.0

import Artifacts
import BackupFiles
import Engine
import Operations
import PKI
import Spec
import TestSupport
import TestTraits
import Testing
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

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
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    try scratch.write("", to: "\(person)/cluster.yaml")
    let host = DirectoryHost(moved: ["/var/lib/kubewright"], directory: "\(scratch.path)/host")
    return try await ClusterSession.with(
      cluster,
      state: state(of: person),
      artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
      needsRelease: false,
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

  @Test func `the reset of a host needs the newest version`() async throws {
    _ = try await share()
    try offer(Data(), as: 2)
    let failure = await #expect(throws: Failure.self) {
      try await with("alice") { session -> Void in
        _ = try await ResetOperation(session, hosts: ["one"], agrees: { _ in false }).run()
      }
    }
    #expect(failure?.remedy?.contains("state pull") == true)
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
        try await session.exclusively {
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
    try await Command.run("chown", "4321", alice.path)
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
    try await alice.locked {}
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
        try await session.exclusively {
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
    try await with("alice") { session in
      try await session.exclusively {
        try await session.exclusively {}
        let failure = await #expect(throws: Failure.self) { try await alice.locked {} }
        #expect(failure?.kind == .locked)
      }
    }
    try await alice.locked {}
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
