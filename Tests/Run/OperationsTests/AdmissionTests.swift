// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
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

/// Each pair of an operation and unfinished work, from the record to the runner's answer.
@Suite(.needsLinux) struct AdmissionTests {
  private static let operations: [(String, OperationKind)] = [
    ("up", .up), ("renew", .renew), ("members", .changeMembers), ("join", .join),
    ("reboot", .reboot), ("patch", .patch), ("finish-patch", .finishPatch), ("reset", .reset),
    ("restore", .restore), ("undo", .undoRestore), ("recover", .recover),
    ("rotate-ca", .rotate(.authority(.etcd))), ("rotate-secrets", .rotate(.secrets)),
    ("expired", .replaceExpiredCAs), ("reissue", .reissue), ("revoke", .revoke),
    ("defragment", .defragment), ("volume", .changeVolumes), ("edit", .editState),
  ]

  enum Work: CaseIterable {
    case up, reboot, takeover, stoppedRestore, lockedOut, recovery, revocation, rotation, patch,
      halt

    /// The operations that finish the work, and those that it refuses.
    var answers: (continues: String, refuses: String) {
      let changes = "up renew members join reboot patch finish-patch"
      let keys = "rotate-ca rotate-secrets expired reissue revoke defragment volume"
      return switch self {
      case .up, .takeover: ("up", "patch")
      case .reboot: ("reboot", "patch")
      case .stoppedRestore: ("restore undo", "\(changes) recover \(keys)")
      case .lockedOut: ("recover", "\(changes) \(keys)")
      case .recovery: ("recover", "patch finish-patch rotate-ca rotate-secrets reissue revoke")
      case .revocation: ("revoke", "join patch finish-patch rotate-ca rotate-secrets")
      case .rotation: ("rotate-secrets", "patch finish-patch")
      case .patch: ("finish-patch", "patch")
      case .halt: ("edit", "patch finish-patch")
      }
    }

    func begin(in session: ClusterSession) throws {
      if self == .rotation { try PKIStore(directory: session.state.pki).addEncryptionKey() }
      try session.state.update { record in
        var patching = PatchRecord()
        patching.phase = self == .patch ? .upgrading : .halted
        switch self {
        case .up: record.unfinishedRun = UnfinishedRun(upgrade: nil)
        case .reboot: record.reboot = RebootRecord(RebootRequest(), pending: ["a"], after: nil)
        case .takeover: record.adopt(kubeletsOf: session.cluster.hosts)
        case .stoppedRestore: record.etcd = EtcdRecord(.restoring)
        case .lockedOut: record.recovery = .lockedOut
        case .recovery: record.recovery = .signing
        case .revocation:
          record.revocation = RevocationRecord(
            hosts: [],
            includesOperator: true,
            replacesAllKeys: true
          )
        case .patch, .halt: record.patching = patching
        case .rotation: break
        }
      }
    }
  }

  /// Runs `body` for a cluster with keys, whose only host is empty.
  private func with(during work: Work, _ body: (ClusterSession) async throws -> Void) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let host = HostSpec(
      name: "a",
      ssh: SSHSpec(address: "a"),
      nodeIP: IPAddress(raw: 0x7f00_0002),
      roles: Set(Role.allCases)
    )
    let cluster = ClusterSpec(
      name: "c",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [host]
    )
    let state = StateDirectory(besideSpec: try scratch.write("", to: "spec"), cluster: "c")
    try state.create()
    _ = try await PKIStore(directory: state.pki).ensure(cluster: cluster)
    try await ClusterSession.with(
      cluster,
      state: state,
      artifacts: ArtifactStore(cache: scratch.path),
      needsRelease: false,
      fleet: { _ in Fleet(members: []) },
      events: { _ in },
      artifactEvents: { _ in },
      { session in
        try work.begin(in: session)
        try await body(session)
      }
    )
  }

  @Test(arguments: Work.allCases) func `the runner follows the table`(work: Work) async throws {
    try await with(during: work) { session in
      let unfinished = try session.unfinishedOperations()
      try #require(unfinished.count == 1)
      var refused: [String] = []
      for (name, operation) in Self.operations {
        do { try await session.exclusively(operation) { _ in } } catch let failure as Failure {
          #expect(failure.kind == .state && failure.remedy != nil)
          refused.append(name)
        }
      }
      let continuing = Self.operations.filter {
        $0.1.admission(during: unfinished[0]) == .continues
      }
      #expect(refused.joined(separator: " ") == work.answers.refuses)
      #expect(continuing.map(\.0).joined(separator: " ") == work.answers.continues)
    }
  }

  @Test(arguments: Work.allCases)
  func `a reset ends all work except the replacement of keys`(work: Work) async throws {
    try await with(during: work) { session in
      try ResetOperation(session, hosts: []) { _ in true }.forget(["a"], and: [], reach: .member)
      #expect(
        try session.unfinishedOperations().isEmpty != [.rotation, .revocation].contains(work)
      )
    }
  }

  @Test func `a reset ends a rotation whose old key was only on the hosts`() async throws {
    try await with(during: .up) { session in
      try session.state.update { $0.setEndingRotations { _ in [.authority(.etcd), .tokens] } }
      #expect(
        try session.unfinishedOperations()
          == [.rotation(.authority(.etcd)), .rotation(.tokens), .up(upgradingTo: nil)]
      )
      try ResetOperation(session, hosts: []) { _ in true }.forget(["a"], and: [], reach: .member)
      #expect(try session.unfinishedOperations().isEmpty)
    }
  }

  @Test(arguments: [OperationKind.reboot, .defragment, .renew])
  func `a spec that was applied during the wait for the lock stops its followers`(
    operation: OperationKind
  ) async throws {
    try await with(during: .up) { session in
      try session.state.update { $0.agreedSpec = "another" }
      let failure = await #expect(throws: Failure.self) {
        try await session.exclusively(operation) { _ in }
      }
      #expect(failure?.kind == .locked)
    }
  }

  @Test(arguments: [Work.stoppedRestore, .lockedOut])
  func `plan refuses what up refuses`(work: Work) async throws {
    try await with(during: work) { session in
      let failure = await #expect(throws: Failure.self) { try await PlanOperation(session).run() }
      let refusal = try session.refusal(of: .up)
      #expect(failure == refusal)
    }
  }

  @Test func `each step confirms the lock, and one that writes gets a journal entry`() async throws
  {
    try await with(during: .up) { session in
      let order = Mutex<[String]>([])
      let sharing = StateDirectory.Sharing(
        push: {},
        confirmLock: { writes in order.withLock { $0.append("lock \(writes)") } }
      )
      let steps = [("look", Impact.reads), ("change", .replacesCredentials)].map { title, impact in
        ProcedureStep(title, impact) { order.withLock { $0.append(title) } }
      }
      for agrees in [false, true] {
        try await CommandRun.$current.withValue(CommandRun()) {
          try await StateDirectory.$sharing.withValue(sharing) {
            _ = try await session.carryOut(Procedure(plan: 0, steps: steps), timeout: .zero) { _ in
              agrees
            }
          }
        }
      }
      #expect(order.withLock { $0 } == ["lock false", "look", "lock true", "change"])
      #expect(Journal.recent(in: session.state.path).map(\.subject) == ["change"])
    }
  }
}
