// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Essentials
import Findings
import PKI
import Planner
import Spec
import Synchronization
import TestSupport
import TestTraits
import Testing
import Values

@testable import Operations

/// The operators' lock on control planes that are directories, and what `status` learns about runs.
@Suite(.needsLinux, .needsPackages) struct OperatorLockTests {
  /// Each pause counts as a minute, and takes no time.
  private final class FastTime: TimeSource {
    private let pauses = Atomic(0)
    var now: Duration { .seconds(60 * pauses.load(ordering: .relaxed)) }
    func sleep(for duration: Duration) { pauses.add(1, ordering: .relaxed) }
  }

  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private static func hosts(_ names: String) -> [HostSpec] {
    zip(names.map(String.init), names.utf8).map { name, byte in
      let address = IPAddress(raw: 0x7f00_0000 + UInt32(byte))
      return HostSpec(
        name: name,
        ssh: SSHSpec(address: name),
        nodeIP: address,
        roles: [.controlPlane, .etcd]
      )
    }
  }

  /// Runs `body` for a new operator, who has version 1; each letter is a control plane.
  private func with(
    _ names: String,
    previous: String = "",
    _ body: (ClusterSession) async throws -> Void
  ) async throws {
    let state = StateDirectory(
      besideSpec: try scratch.write("", to: "\(UUID())/spec"),
      cluster: "c"
    )
    try state.create()
    try state.record(shared: SharedRecord(version: 1, digest: Digest(of: ""), key: Data()))
    try state.record(knownHosts: Self.hosts(previous).compactMap(KnownHost.init))
    let release = KubernetesSpec(version: KubernetesVersion(1, 34, 3))
    @Sendable func member(_ host: HostSpec) -> Fleet.Member {
      let directory = "\(scratch.path)/\(host.name)"
      return Fleet.Member(
        spec: host,
        transport: DirectoryHost(moved: ["/var/lib/kubewright"], directory: directory)
      )
    }
    try await Time.$source.withValue(FastTime()) {
      try await ClusterSession.with(
        ClusterSpec(
          name: "c",
          kubernetes: release,
          controlPlane: ControlPlaneSpec(),
          hosts: Self.hosts(names)
        ),
        state: state,
        artifacts: ArtifactStore(cache: scratch.path),
        needsRelease: false,
        fleet: { Fleet(members: $0.map(member)) },
        events: { _ in },
        artifactEvents: { _ in },
        body
      )
    }
  }

  private func locked(
    _ names: String,
    previous: String = "",
    _ body: (StateDirectory) async throws -> Void = { _ in }
  ) async throws {
    try await with(names, previous: previous) { session in
      // Not through `exclusively`, which would take a nested call for the same run.
      let lock = try await take(session)
      try await lock.run { try await body(session.state) }
    }
  }

  /// Tries a few times, because a lock outlives its run for a moment.
  private func take(_ session: ClusterSession, readsFirst: Bool = false) async throws
    -> OperatorLock
  {
    var attempts = 5
    while true {
      do {
        return try #require(
          try await OperatorLock.take(
            session,
            for: "test",
            readsFirst: readsFirst,
            isOptional: false
          )
        )
      } catch let failure as Failure where failure.kind == .locked && attempts > 1 { attempts -= 1 }
    }
  }

  private func error(of body: () async throws -> Void) async -> String {
    do { try await body() } catch { return "\(error)" }
    return ""
  }

  /// Confirms the lock as steps do, until that fails or `isDone`.
  private func steps(_ state: StateDirectory, until isDone: () -> Bool = { false }) async throws {
    for _ in 0..<600 where !isDone() {
      try await state.confirmLock()
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  @Test(arguments: 1...6) func `exactly one side of a split has enough hosts`(count: Int) {
    let voters = (0..<count).map { "\($0)" }
    for mask in 0..<(1 << count) {
      let side = Set(voters.indices.filter { (mask >> $0) & 1 == 1 }.map { voters[$0] })
      let other = Set(voters).subtracting(side)
      #expect(OperatorLock.isEnough(side, of: voters) != OperatorLock.isEnough(other, of: voters))
    }
  }

  @Test(arguments: [
    ("abc", "a", true), ("abc", "bc", false), ("a", "a", false), ("ab", "b", true),
    ("ab", "a", false), ("bd", "a", true), ("c", "ab", true), ("def", "abc", true),
  ])
  func `dead hosts count while the spec has them`(spec: String, dead: String, runs: Bool)
    async throws
  {
    for host in dead { try scratch.write("", to: "\(host)/down") }
    let text = await error { try await locked(spec, previous: dead) }
    #expect(runs ? text.isEmpty : text.contains("cannot lock the cluster without"), "\(text)")
  }

  @Test func `a script that fails holds nothing`() async throws {
    try scratch.write("", to: "a/run")
    let text = await error { try await locked("a") }
    #expect(text.contains("a: cannot take the operators' lock"))
  }

  @Test(arguments: ["abc", "cde", "def"]) func `another spec is locked out too`(spec: String)
    async throws
  {
    try await locked("abc") { _ in
      let text = await error { try await locked(spec, previous: "abc") }
      #expect(text.hasPrefix("another operator"))
    }
    try await locked(spec, previous: "abc")
  }

  @Test(.timeLimit(.minutes(5)), arguments: [false, true])
  func `only a write waits for a previous control plane`(writes: Bool) async throws {
    try await locked("a") { _ in
      try scratch.write("", to: "a/silent")
      let text = await error {
        try await with("b", previous: "a") { session in
          try await take(session, readsFirst: true).run {
            try await session.state.share()
            if writes { try scratch.remove("a/silent") }
            try await session.state.confirmLock(writes: writes)
          }
        }
      }
      #expect(writes ? text.hasPrefix("another operator") : text.isEmpty, "\(text)")
    }
  }

  @Test func `the only host is locked again after its reboot`() async throws {
    try await locked("a") { state in
      try scratch.remove("a/run")
      try await steps(state) { (try? scratch.text(of: "a/run/operator")) != nil }
      let text = await error { try await locked("a") }
      #expect(text.hasPrefix("another operator"))
    }
  }

  @Test(arguments: [("shared/version", "are newer"), ("down", "cannot lock the cluster")])
  func `a run stops for good without its lock or the newest state`(file: String, wanted: String)
    async throws
  {
    try await locked("abc") { state in
      for host in "ab" {
        try scratch.write("2\n", to: "\(host)/\(file)")
        try scratch.remove("\(host)/run")
      }
      let text = await error { try await steps(state) }
      for host in "ab" { try scratch.remove("\(host)/\(file)") }
      let later = await error { try await state.share() }
      #expect(text.contains(wanted) && later == text)
    }
  }

  @Test func `the service changes nothing with an outdated state`() async throws {
    try await with("abc") { session in
      try await session.withAppliedSpec(.renew) { _ in }
      try scratch.write("2\n", to: "b/shared/version")
      let text = await error {
        try await session.withAppliedSpec(.renew) { _ in throw CancellationError() }
      }
      #expect(text.contains("b: cannot read the shared state"))
    }
  }

  @Test func `the service changes nothing after another spec was applied`() async throws {
    try await with("a") { session in
      try session.state.update { $0.agreedSpec = "another" }
      let text = await error {
        try await session.withAppliedSpec(.renew) { _ in throw CancellationError() }
      }
      #expect(text.contains("another spec was applied"))
    }
  }

  @Test func `a run stops if another has taken its lock`() async throws {
    try await locked("a") { state in
      let first = StateDirectory.sharing
      try scratch.remove("a/run")
      try await locked("a") { _ in
        let text = await error {
          try await StateDirectory.$sharing.withValue(first) { try await steps(state) }
        }
        #expect(text.hasPrefix("another operator"))
      }
    }
  }

  @Test(.timeLimit(.minutes(5))) func `a silent server delays no command`() async throws {
    for host in "ab" { try scratch.write("1\n", to: "\(host)/shared/version") }
    try scratch.write("", to: "c/silent")
    try await with("abc") { session in
      guard case .current = session.freshness else { throw Failure(.state, "\(session.freshness)") }
    }
  }

  @Test func `status sees other runs`() async throws {
    try await with("a") { session in
      var seen = [try await session.activity()]
      seen.append(try await session.withDirectory(for: "test") { try await $0.activity() })
      var person = ""
      try await locked("a") { _ in
        seen.append(try await session.activity())
        person = String(try scratch.text(of: "a/run/operator").dropLast())
      }
      try scratch.write("2\n", to: "a/shared/version")
      seen.append(try await session.current().activity())
      #expect(seen == [.idle, .running(by: nil), .running(by: person), .outdated])
    }
  }

  @Test func `status knows each unfinished operation`() async throws {
    try await with("a") { session in
      let cluster = session.cluster
      let store = PKIStore(directory: session.state.pki)
      func commands() throws -> [String] {
        var evidence = Evidence(cluster, hosts: [])
        evidence.unfinished = try session.unfinishedOperations()
        return evidence.findings.flatMap(\.remedies).map {
          String($0.drop { $0 != "`" }.dropFirst(12).dropLast())
        }
      }
      _ = try await store.ensure(cluster: cluster)
      var seen = [try commands()]
      try session.state.update {
        $0.unfinishedRun = UnfinishedRun(upgrade: nil)
        $0.reboot = RebootRecord(RebootRequest(updates: true), pending: ["a"], after: nil)
      }
      seen.append(try commands())
      try store.trustNew(.etcd, in: cluster)
      try store.addEncryptionKey()
      try store.addTokenKey(in: cluster)
      seen.append(try commands())
      try session.state.record(etcd: EtcdRecord(.restoring))
      seen.append(try commands())
      let wanted: [[String]] = [
        [], ["up", "reboot --update"],
        ["certs rotate-ca etcd", "secrets rotate-key", "tokens rotate-key", "reboot --update"],
        ["restore SAME-ARGUMENTS", "restore --undo"],
      ]
      #expect(seen == wanted)
    }
  }
}
