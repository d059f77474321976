// SPDX-License-Identifier: Apache-2.0

import Engine
import Planner
import Spec
import Testing
import Values

@testable import Operations

struct PatchFaultTests {
  enum Moment: Sendable {
    case beforeServers, afterServers, betweenReboots, inReboot, afterReboots

    var record: StateRecord {
      var record = StateRecord()
      switch self {
      case .beforeServers, .afterServers:
        record.unfinishedRun = UnfinishedRun(upgrade: KubernetesVersion(1, 34, 3))
        record.unfinishedRun?.hasChangedServers = self == .afterServers
      case .betweenReboots, .inReboot:
        record.reboot = RebootRecord(RebootRequest(isIfNeeded: true), pending: ["a"], after: nil)
        if self == .inReboot { record.reboot?.boots = ["a": "1"] }
      case .afterReboots: break
      }
      return record
    }
  }

  private static let rows: [(Moment, [Failure.Kind], PatchFault)] = [
    (.beforeServers, [.artifact], .early),
    (.beforeServers, [.step], .early),
    (.afterServers, [.artifact], .passing),
    (.afterServers, [.unreachable], .passing),
    (.afterServers, [.step, .locked], .passing),
    (.afterServers, [.deadline], .regression),
    (.afterServers, [.unreachable, .step], .regression),
    (.afterServers, [], .regression),
    (.betweenReboots, [.deadline], .early),
    (.betweenReboots, [.unreachable], .passing),
    (.betweenReboots, [.preflight], .passing),
    (.inReboot, [.deadline], .regression),
    (.afterReboots, [.step], .regression),
  ]

  @Test(arguments: rows)
  func onlyARegressionHalts(moment: Moment, kinds: [Failure.Kind], wanted: PatchFault) {
    #expect(
      PatchFault(Failures(kinds.map { Failure($0, "fails") }), moment.record, PatchFault.Members())
        == wanted
    )
  }

  /// Each letter is a host; x, y and z are members, and x was silent before the run.
  private static let memberRows: [(Moment, String, String, PatchFault)] = [
    (.afterServers, "", "y", .passing),
    (.inReboot, "y", "y", .passing),
    (.inReboot, "yz", "yz", .regression),
    (.inReboot, "xy", "y", .regression),
    (.inReboot, "x", "y", .passing),
    (.betweenReboots, "x", "", .early),
    (.betweenReboots, "a", "", .regression),
  ]

  @Test(arguments: memberRows)
  func membersHaltOnlyIfTheirChangeTakesSeveralDown(
    moment: Moment,
    changing: String,
    lost: String,
    wanted: PatchFault
  ) {
    var record: StateRecord = moment.record
    for host in changing { record.set(baseline: Baseline(.reboot), of: String(host)) }
    let members: PatchFault.Members =
      PatchFault.Members(all: ["x", "y", "z"], absent: ["x"], lost: Set(lost.map(String.init)))
    #expect(PatchFault(Failure(.deadline, "fails"), record, members) == wanted)
  }

  /// The hours count from a Thursday at midnight.
  @Test(arguments: [
    ("Sat 02:00-06:00", 0, 23, false), ("Sat 02:00-06:00", 0, 24, true),
    ("Thu 02:00-06:00", 1, 5, false), ("Thu 02:00-06:00", 1, 6, true),
    ("Thu 02:00-06:00", 5, 7, false),
  ])
  func aMissingListMattersAfterADayOrAWindow(window: String, from: Int, to: Int, wanted: Bool)
    throws
  {
    let isOverdue: Bool = PatchChoice.isOverdue(
      missingSince: Timestamp(seconds: Int64(from) * 3600),
      window: try #require(WeeklyWindow(window)),
      at: Timestamp(seconds: Int64(to) * 3600)
    )
    #expect(isOverdue == wanted)
  }
}
