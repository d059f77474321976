// SPDX-License-Identifier: Apache-2.0

import Manifests
import Planner
import Spec
import Testing
import Values

struct PoolDepartureTests {
  enum Sign: Sendable {
    case overdue, statefulPod, attachedVolume, localVolume, notice, taint, deletedNode
    case otherKey, answers, rejectsLogin
  }

  enum Fate: Sendable { case stays, held, removed }

  private static let fates: [([Sign], Fate)] = [
    ([], .stays), ([.overdue], .removed), ([.overdue, .answers], .stays),
    ([.overdue, .rejectsLogin], .stays), ([.otherKey], .stays),
    ([.overdue, .statefulPod], .held), ([.overdue, .attachedVolume], .held),
    ([.statefulPod, .notice, .answers], .removed), ([.attachedVolume, .taint], .removed),
    ([.statefulPod, .taint, .answers], .stays), ([.statefulPod, .deletedNode], .removed),
    ([.overdue, .statefulPod, .otherKey], .removed), ([.deletedNode, .answers], .stays),
    ([.overdue, .localVolume], .held), ([.localVolume, .notice], .held),
    ([.localVolume, .taint], .held), ([.overdue, .localVolume, .otherKey], .held),
    ([.localVolume, .deletedNode], .removed),
  ]

  @Test(arguments: fates)
  func aSilentMemberLeavesOnlyIfNothingCanRunTwice(signs: [Sign], fate: Fate) throws {
    var pool = Pool()
    pool.add(try pool.machine("m", 2), silentFor: signs.contains(.overdue) ? 30 : 29)
    for sign in signs {
      switch sign {
      case .overdue: break
      case .statefulPod: pool.stateful = ["m"]
      case .attachedVolume: pool.nodes["m"]?.hasAttachedVolumes = true
      case .localVolume: pool.volumes = ["m"]
      case .notice: pool.nodes["m"]?.departure = .notice
      case .taint: pool.nodes["m"]?.departure = .taint
      case .deletedNode: pool.nodes["m"] = nil
      case .otherKey: pool.contacts["m"] = .replaced
      case .answers: pool.contacts["m"] = .answers
      case .rejectsLogin: pool.contacts["m"] = .rejectsLogin
      }
    }
    let plan = pool.plan()
    #expect(Array(plan.removals.keys) == (fate == .removed ? ["m"] : []))
    #expect(plan.notes.map(\.kind) == (fate == .held ? [.held] : []))
  }

  private static let objects: [(String, String, String, MemberNode.Departure?)] = [
    ("True", "boot", "a", .notice), ("Unknown", "earlier boot", "a", nil),
    ("True", "", "node.kubernetes.io/out-of-service", nil),
    ("Unknown", "", "node.kubernetes.io/out-of-service", .taint),
    ("Unknown", "", "node.cloudprovider.kubernetes.io/shutdown", .taint),
    ("Unknown", "", "node.kubernetes.io/unreachable", nil),
  ]

  @Test(arguments: objects)
  func evidenceInANode(ready: String, notice: String, taint: String, wanted: MemberNode.Departure?)
  {
    let condition: JSONValue = [
      "type": "Ready", "status": .string(ready), "lastTransitionTime": "2026-01-31T12:00:00Z",
    ]
    let node: JSONValue = [
      "metadata": ["annotations": ["kubewright/powered-off": .string(notice)]],
      "spec": ["taints": [["key": .string(taint)]]],
      "status": ["nodeInfo": ["bootID": "boot"], "conditions": [condition]],
    ]
    #expect(MemberNode(NodeView(node), address: nil).departure == wanted)
  }

  @Test func aGroupRecoversFromAScaleToZero() throws {
    var pool = Pool(maximum: 2)
    pool.add(try pool.machine("a", 2), silentFor: 1)
    pool.add(try pool.machine("b", 3), silentFor: 600)
    pool.stateful = ["b"]
    let plan = pool.plan(try [("c", 4), ("d", 5), ("e", 6)].map { try pool.machine($0.0, $0.1) })
    #expect(plan.joining.map(\.name) == ["c", "d"] && plan.removals.isEmpty)
  }

  @Test func aMachineAtItsAddressReplacesAHeldMember() throws {
    var pool = Pool()
    pool.add(try pool.machine("m", 2), silentFor: 60)
    pool.stateful = ["m"]
    let successor = try pool.machine("m", 2, key: 9)
    let plan = pool.plan([successor])
    #expect(plan.removals["m"] != nil && plan.joining.count == 1 && plan.notes.isEmpty)
    pool.volumes = ["m"]
    #expect(!pool.plan([successor]).changesMembers)
  }

  @Test(
    arguments: [nil, 60] as [Int64?],
    [.silent, .replaced, .answers] as [OpenGroupPolicy.Contact]
  )
  func itsHostKeyMovesAMember(silence: Int64?, old: OpenGroupPolicy.Contact) throws {
    var pool = Pool(maximum: 1)
    pool.add(try pool.machine("m", 2), silentFor: silence)
    pool.contacts["m"] = old
    let plan = pool.plan([try pool.machine("m", 9, key: 2)], isInstalled: true)
    #expect(plan.joining.map(\.nodeIP) == (old == .answers ? [] : [Pool.address(9)]))
    #expect(plan.removals.isEmpty && plan.joining.allSatisfy { $0.membership?.phase == .joining })
  }

  @Test(arguments: [true, false], [true, false])
  func aFullGroupTakesBackOnlyAFormerNode(wasMember: Bool, isInstalled: Bool) throws {
    var pool = Pool(maximum: 1)
    pool.add(try pool.machine("live", 2))
    let machine = try pool.machine("back", 3)
    pool.former = wasMember ? [machine] : []
    #expect(
      pool.plan([machine], isInstalled: isInstalled).changesMembers == (wasMember && isInstalled)
    )
  }

  @Test func aCloneDoesNotTakeOverANode() throws {
    var pool = Pool()
    pool.add(try pool.machine("m", 2), silentFor: 60)
    pool.stateful = ["m"]
    #expect(!pool.plan([try pool.machine("m", 9, key: 2)], isInstalled: false).changesMembers)
  }

  @Test func aMemberThatMovesIsNotReplaced() throws {
    var pool = Pool()
    pool.add(try pool.machine("a", 2), silentFor: 1)
    pool.add(try pool.machine("b", 3), silentFor: 1)
    let machines = [try pool.machine("a", 3, key: 2), try pool.machine("b", 9, key: 3)]
    let plan = pool.plan(machines, isInstalled: true)
    #expect(plan.removals.isEmpty && plan.joining.map(\.nodeIP) == machines.map(\.address))
  }

  enum Fault: Sendable {
    case notReady, skipped, cordoned, localVolume, wholeGroupSkipped, wholeGroupSilent
  }

  private static let histories: [(Fault, [String])] = [
    (.notReady, ["30 returning", "90 returning", "150 removed"]),
    (.skipped, ["30 joining", "90 joining", "150 removed"]), (.cordoned, []),
    (.localVolume, ["30 returning", "90 returning"]),
    (.wholeGroupSkipped, ["30 joining", "90 joining"]),
    (.wholeGroupSilent, ["30 joining", "90 joining"]),
  ]

  /// Lists what happens to a member that stays broken, by minute, for nearly a day.
  @Test(arguments: histories)
  func repairsHaveALimit(fault: Fault, wanted: [String]) throws {
    var pool = Pool()
    pool.add(try pool.machine("m", 2))
    pool.add(try pool.machine("other", 3))
    let start = pool.now
    var skipped: [String: String] = [:]
    switch fault {
    case .skipped: skipped = ["m": "damaged"]
    case .wholeGroupSkipped: skipped = ["m": "clock", "other": "clock"]
    case .wholeGroupSilent:
      for name in ["m", "other"] {
        pool.nodes[name] = MemberNode(address: nil, silentSince: start)
        pool.contacts[name] = .answers
      }
    default: pool.nodes["m"]?.unreadySince = start
    }
    pool.nodes["m"]?.isCordoned = fault == .cordoned
    pool.volumes = fault == .localVolume ? ["m"] : []
    var repairs = MemberRepairs()
    var found: [String] = []
    for minute: Int64 in stride(from: 0, to: 1440, by: 10) {
      pool.now = start.advanced(bySeconds: 60 * minute)
      #expect(!pool.plan().changesMembers, "only the service repairs")
      repairs.note(skipped: skipped, of: pool.cluster.members, at: pool.now)
      var service = pool
      service.repairs = repairs
      let plan = service.plan()
      #expect(plan.faults.count <= 1)
      for member in pool.cluster.members where plan.faults[member.name] != nil {
        repairs.noteAttempt(on: member, at: pool.now)
      }
      if plan.faults["m"] != nil {
        found.append("\(minute) \(plan.joining.first?.membership?.phase.rawValue ?? "removed")")
      }
      pool.cluster.hosts.removeAll { plan.removals[$0.name] != nil }
    }
    #expect(found == wanted)
  }
}
