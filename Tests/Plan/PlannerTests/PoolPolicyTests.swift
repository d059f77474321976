// SPDX-License-Identifier: Apache-2.0

import Essentials
import Planner
import Spec
import TestSupport
import Testing
import Values

/// A cluster with the control plane `server` at 10.0.0.1, and the open group `pool`.
struct Pool {
  var cluster: ClusterSpec
  var nodes: [String: MemberNode] = [:]
  var now = Timestamp(seconds: 1_000_000)
  var volumes: Set<String> = []
  var stateful: Set<String> = []
  /// The members that are not listed answer unless they are silent.
  var contacts: [String: OpenGroupPolicy.Contact] = [:]
  var repairs: MemberRepairs?
  var former: [JoinAnnouncement] = []

  init(maximum: Int = 3) {
    let server = HostSpec(name: "server", ssh: nil, nodeIP: Self.address(1), roles: [.controlPlane])
    cluster = ClusterSpec(
      name: "c",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [server]
    )
    var group = OpenGroup()
    group.name = "pool"
    group.networks = [CIDR(base: Self.address(0), prefix: 24)]
    group.maximum = maximum
    cluster.openGroups = [group]
  }

  var group: OpenGroup { cluster.openGroups[0] }
  var policy: OpenGroupPolicy {
    var policy = OpenGroupPolicy(cluster, nodes: nodes, at: now)
    policy.withVolumes = volumes
    policy.withStatefulPods = stateful
    policy.repairs = repairs
    policy.formerMembers = former
    for name in cluster.members.map(\.name) {
      policy.contacts[name] =
        contacts[name] ?? (policy.silentMembers.contains(name) ? .silent : .answers)
    }
    return policy
  }

  static func address(_ number: Int) -> IPAddress { IPAddress(raw: 0x0A00_0000 + UInt32(number)) }

  static func key(_ number: Int) -> String {
    let point: String = String(("\(number)" + String(repeating: " ", count: 32)).prefix(32))
    return "ssh-ed25519 " + Data("\0\0\0\u{b}ssh-ed25519\0\0\0 \(point)".utf8).base64EncodedString()
  }

  func machine(_ name: String, _ number: Int, key: Int? = nil) throws -> JoinAnnouncement {
    let data: JSONValue = [
      "name": .string(name), "address": .string(Self.address(number).description),
      "hostKey": .string(Self.key(key ?? number)),
    ]
    return try JoinAnnouncement(data, in: group)
  }

  mutating func add(_ machine: JoinAnnouncement, silentFor minutes: Int64? = nil) {
    cluster.hosts.append(machine.host(in: group, phase: .joined))
    let since = minutes.map { now.advanced(bySeconds: -60 * $0) }
    nodes[machine.name] = MemberNode(address: machine.address, silentSince: since)
  }

  func plan(_ machines: [JoinAnnouncement] = [], isInstalled: Bool = false) -> OpenGroupPlan {
    policy.plan(answers: machines.map { ($0, .confirmed(isInstalled: isInstalled)) })
  }
}

struct PoolPolicyTests {
  @Test(arguments: [
    ("name", "$(id)"), ("name", "localhost"), ("name", "UPPER"), ("address", "example.com"),
    ("hostKey", "accept-new"), ("hostKey", "ssh-ed25519 AAAA"), ("labels", "role=admin"),
    ("providerID", "aws:///zone/i-1"), ("name", String(repeating: "a", count: 5000)),
  ])
  func aMalformedAnnouncementIsRefused(key: String, value: String) throws {
    var fields: [String: JSONValue] = [
      "name": "a", "address": "10.0.0.2", "hostKey": .string(Pool.key(2)),
    ]
    #expect(try JoinAnnouncement(.object(fields), in: Pool().group).name == "a")
    fields[key] = .string(value)
    #expect(throws: Failure.self) { try JoinAnnouncement(.object(fields), in: Pool().group) }
  }

  @Test(arguments: [
    ("new", 9, 9, nil), ("new", 300, 9, "not in join.networks"), ("server", 9, 9, "host server"),
    ("new", 1, 9, "host server"), ("live", 9, 9, "host live"), ("new", 2, 9, "host live"),
    ("silent", 9, 9, "until the silent member"), ("live", 9, 2, nil), ("live", 1, 2, "host server"),
    ("silent", 3, 9, nil), ("silent", 9, 3, nil),
    ("foreign", 9, 9, "node foreign"), ("new", 4, 9, "node foreign"), ("foreign", 4, 9, nil),
  ])
  func namesAndAddressesOfLiveHostsAreNotTaken(name: String, number: Int, key: Int, words: String?)
    throws
  {
    var pool = Pool()
    pool.add(try pool.machine("live", 2))
    pool.add(try pool.machine("silent", 3), silentFor: 1)
    pool.nodes["foreign"] = MemberNode(address: Pool.address(4), silentSince: nil)
    let refusal = pool.policy.refusal(of: try pool.machine(name, number, key: key))
    #expect(words.map { refusal?.contains($0) == true } ?? (refusal == nil), "\(refusal ?? "")")
  }

  @Test func aForgedAnnouncementTakesNoRoom() throws {
    let pool = Pool(maximum: 1)
    let plan = pool.policy.plan(
      answers: [
        (try pool.machine("forged", 2), .failed("no login")),
        (try pool.machine("first", 3), .confirmed(isInstalled: false)),
        (try pool.machine("second", 4), .confirmed(isInstalled: false)),
      ]
    )
    #expect(plan.joining.map(\.name) == ["first"])
    #expect(plan.notes.map(\.reason) == ["no login", "the group pool is full (join.max is 1)"])
  }

  @Test func onlyAMemberWithoutANodeOrAKubeletJoinsAgain() throws {
    var pool = Pool()
    let machine = try pool.machine("m", 2)
    func phases(isInstalled: Bool) -> [Membership.Phase?] {
      let answers = [(machine, OpenGroupPolicy.Response.confirmed(isInstalled: isInstalled))]
      let plan = pool.policy.plan(answers: answers)
      #expect(plan.removals.isEmpty)
      return plan.joining.map { $0.membership?.phase }
    }
    #expect(phases(isInstalled: true) == [.returning])
    pool.nodes["m"] = MemberNode(address: machine.address, silentSince: nil, hasSubnet: false)
    #expect(phases(isInstalled: true) == [.returning])
    pool.nodes["m"] = MemberNode(address: machine.address, silentSince: nil)
    #expect(phases(isInstalled: true) == [.joining], "only the record was lost")
    pool.add(machine, silentFor: 1)
    #expect(phases(isInstalled: true).isEmpty, "it has rebooted")
    #expect(phases(isInstalled: false) == [.joining])
    pool.nodes["m"] = nil
    #expect(phases(isInstalled: true) == [.joining])
  }

  @Test(arguments: [nil, 1] as [Int64?])
  func membersThatSwapAddressesMoveOnlyTogether(silence: Int64?) throws {
    var pool = Pool()
    for number in 2...4 { pool.add(try pool.machine("m\(number)", number), silentFor: silence) }
    pool.volumes = ["m2", "m3", "m4"]
    pool.contacts = ["m2": .replaced, "m3": .replaced, "m4": .replaced]
    let moves: [JoinAnnouncement] = [
      try pool.machine("m2", 3, key: 2), try pool.machine("m3", 4, key: 3),
      try pool.machine("m4", 2, key: 4),
    ]
    #expect(moves.allSatisfy { pool.policy.refusal(of: $0) == nil })
    let early = pool.plan(Array(moves.prefix(2)), isInstalled: true)
    #expect(!early.changesMembers && early.waiting == moves.prefix(2).map(\.title))
    let plan = pool.plan(moves, isInstalled: true)
    #expect(plan.joining.map(\.nodeIP) == moves.map(\.address))
    #expect(plan.removals.isEmpty && plan.notes.isEmpty && plan.waiting.isEmpty)
  }

  @Test func eachFailureDoublesThePause() throws {
    let machine = try Pool().machine("m", 2)
    let start = Timestamp(seconds: 0)
    func note(after notes: [MachineNote]) -> MachineNote {
      MachineNote(
        failed: machine.title,
        hostKey: machine.hostKey,
        "no space",
        after: notes,
        at: start
      )
    }
    let first = note(after: [])
    #expect(!first.pauses(machine, at: Timestamp(seconds: 300)))
    #expect(note(after: [first]).pauses(machine, at: Timestamp(seconds: 599)))
    #expect(!first.pauses(try Pool().machine("m", 2, key: 9), at: start), "it was reinstalled")
  }

  @Test func aSilentMachineIsPausedForUpToFiveMinutes() throws {
    let pool = Pool()
    let machine = try pool.machine("m", 2)
    var notes: [MachineNote] = []
    for pause: Int64 in [15, 30, 60, 120, 240, 300, 300] {
      let answers = [(machine: machine, answer: OpenGroupPolicy.Response.silent("timed out"))]
      notes =
        pool.policy.plan(answers: answers, after: notes).notes
      let note = try #require(notes.first)
      #expect(note.pauses(machine, at: pool.now.advanced(bySeconds: pause - 1)))
      #expect(!note.pauses(machine, at: pool.now.advanced(bySeconds: pause)))
    }
  }

  /// Draws machines that start and end, reused addresses, partitions, and an operator who deletes nodes.
  @Test(arguments: 0..<50 as Range<UInt64>)
  func randomHistories(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    var pool = Pool(maximum: 5)
    pool.stateful = ["m2", "m5", "m8", "m11"]
    var running: [JoinAnnouncement] = []
    var cutOff: [JoinAnnouncement] = []
    for step in 0..<120 {
      let number = Int.random(in: 2...12, using: &random)
      switch step < 100 ? Int.random(in: 0..<6, using: &random) : 3 {
      case 0, 1:
        guard !running.contains(where: { $0.address == Pool.address(number) }) else { break }
        running.append(try pool.machine("m\(number)", number, key: 100 + step))
      case 2: running.removeAll { $0.address == Pool.address(number) }
      case 3: cutOff = []
      case 4: cutOff = running.filter { _ in number > 6 || Bool.random(using: &random) }
      default: break
      }
      pool.now = pool.now.advanced(bySeconds: 1200)
      let reachable = running.filter { !cutOff.contains($0) }
      let live = pool.cluster.members.filter { member in
        reachable.contains { $0.hostKey == member.ssh?.hostKey }
      }.map(\.name)
      for member in pool.cluster.members {
        let since = pool.nodes[member.name]?.silentSince ?? pool.now
        pool.nodes[member.name] =
          MemberNode(address: member.nodeIP, silentSince: live.contains(member.name) ? nil : since)
      }
      let deleted = pool.policy.silentMembers.filter { step >= 100 || $0 == "m\(number)" }
      for name in deleted { pool.nodes[name] = nil }
      let new = reachable.filter { !pool.policy.isKnown($0) && pool.policy.refusal(of: $0) == nil }
      let plan = pool.plan(new)
      #expect(!plan.removals.keys.contains(where: live.contains))
      let lost = plan.removals.keys.filter { name in
        pool.stateful.contains(name) && !deleted.contains(name)
          && cutOff.contains { old in
            pool.cluster.members.contains { $0.name == name && old.isFrom($0) }
          }
          && running.contains { old in
            pool.cluster.members.contains { $0.name == name && old.isFrom($0) }
          }
      }
      #expect(lost.isEmpty, "a stateful pod would run twice")
      pool.cluster.hosts.removeAll { plan.removals[$0.name] != nil }
      for name in plan.removals.keys { pool.nodes[name] = nil }
      for machine in new where plan.joining.contains(where: { $0.name == machine.name }) {
        pool.add(machine)
      }
      let members = pool.cluster.members
      #expect(Set(members.map(\.nodeIP)).count == members.count)
      #expect(plan.joining.isEmpty || live.count + plan.joining.count <= 5)
    }
    #expect((min(5, running.count)...running.count).contains(pool.cluster.members.count))
  }

  @Test func onlyAnOldEnoughPatchOfTheSameMinorIsChosen() {
    func day(_ number: Int64) -> Timestamp { Timestamp(seconds: number * 86_400) }
    func release(_ patch: Int) -> KubernetesVersion { KubernetesVersion(1, 34, patch) }
    var choice = PatchChoice()
    choice.note(release(2), at: day(0))
    choice.note(release(2), at: day(3))
    choice.note(release(3), at: day(5))
    #expect(choice.release(after: release(1), days: 7, at: day(6)) == nil)
    #expect(choice.release(after: release(1), days: 7, at: day(7)) == release(2))
    #expect(choice.release(after: release(1), days: 7, at: day(12)) == release(3))
    #expect(choice.release(after: release(4), days: 7, at: day(12)) == nil)
    #expect(choice.release(after: KubernetesVersion(1, 33, 1), days: 7, at: day(12)) == nil)
    choice.note(release(2), at: day(12))
    #expect(choice.release(after: release(1), days: 7, at: day(12)) == release(2), "3 is withdrawn")
  }
}
