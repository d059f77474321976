// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Testing

@testable import Engine
@testable import Planner

/// When drains may begin after API servers have restarted.
struct ClientEvidenceTests {
  private func line(_ resource: String, _ count: String) -> String {
    "apiserver_longrunning_requests{group=\"\",resource=\"\(resource)\",verb=\"WATCH\"} \(count)"
  }

  /// Each character is a sample: the number of watches, and the scheduler's last renewal.
  @Test(
    arguments: [
      ("33", "ab", 1), ("2233", "abcd", 3), ("3233", "abcd", 3), ("3?33", "abcd", 3),
      ("333", "aab", 2), ("333", "aaa", nil), ("333", "-a-", nil), ("444", "abc", nil),
    ] as [(String, String, Int?)]
  )
  func watchesStayOpenWhileLeadersRenew(counts: String, times: String, end: Int?) throws {
    let baseline = try #require(OpenWatches(metrics: [[line("pods", "3")]]))
    var evidence = ClientReconnectDetector(baseline: baseline)
    var passed: [Bool] = []
    for (count, time) in zip(counts, times) {
      var renewals = ["kube-controller-manager": "\(passed.count)"]
      if time != "-" { renewals["kube-scheduler"] = "\(time)" }
      let watches = OpenWatches(metrics: [[line("pods", "\(count)")]])
      passed.append(evidence.add(watches, renewals: renewals) == nil)
    }
    #expect(passed.firstIndex(of: true) == end)
  }

  @Test(arguments: [("2", 120), ("2?", 120), ("23", 120), ("3", 60), ("24", 60), ("?", 60)])
  func aMissingWatchGetsTwoBackoffs(counts: String, seconds: Int) throws {
    var evidence = ClientReconnectDetector(
      baseline: try #require(OpenWatches(metrics: [[line("pods", "3")]]))
    )
    for count in counts {
      _ = evidence.add(OpenWatches(metrics: [[line("pods", "\(count)")]]), renewals: [:])
    }
    #expect(evidence.limit == .seconds(seconds))
  }

  @Test(arguments: [("33", "3"), ("233", "3"), ("?3?3", "3"), ("2323", "?"), ("????", "?")])
  func aBaselineNeedsTwoEqualSamples(counts: String, result: String) async throws {
    var samples: [OpenWatches?] = counts.map { OpenWatches(metrics: [[line("pods", "\($0)")]]) }
    let found = try await WatchBaseline.settled { samples.isEmpty ? nil : samples.removeFirst() }
    var expected = WatchBaseline.unknown
    if let watches = OpenWatches(metrics: [[line("pods", result)]]) { expected = .counted(watches) }
    #expect(found == expected)
  }

  @Test func watchesAddUpOverServersAndReleases() throws {
    let previous = line("endpoints", "2")
    let before = try #require(OpenWatches(metrics: [[previous], [previous, line("pods", "0")]]))
    let after = [[line("endpointslices", "3"), line("secrets", "9")], [line("endpoints", "1")]]
    #expect(OpenWatches(metrics: after) == before)
    #expect(OpenWatches(metrics: [[previous], []]) == nil)
  }

  @Test func watchesAreCountedBeforeServersChange() {
    let steps = [
      Step(action: .change([]), hosts: ["cp"], stage: .etcd),
      Step(action: .change([]), hosts: ["a"], stage: .workers),
      Step(action: .reboot(isIfNeeded: false), hosts: ["cp"]),
      Step(action: .reboot(isIfNeeded: false), hosts: ["a"]),
    ]
    let phases = steps.map { WatchBaseline.phase(before: $0, servers: ["cp"]) }
    #expect(phases == [.count, .discard, .count, .keep])
  }

  /// After four restarts of its API server, a kubelet of 1.33 saw an eviction 100 s after the last one.
  @Test(arguments: [(0, 300, 120), (61, 300, 59), (120, 300, 0), (3600, 300, 0), (10, 30, 20)])
  func withoutACountDrainsWaitForTwoBackoffs(age: Int, timeout: Int, wait: Int) async {
    let found = ["cp": ServiceStart(earliest: "1", latest: "1", age: .seconds(age))]
    let pause = await ReconnectedServers().remainingPause(after: found, limit: .seconds(timeout))
    #expect(pause == .seconds(wait))
  }

  /// The service started between 12:00:10 and 12:00:11.5.
  @Test(arguments: [
    ("11:00:00.000000", "12:00:05.000000", true), ("11:00:00.000000", "12:00:11.000000", true),
    // It has taken a free lease at once.
    ("12:00:10.900000", "12:00:10.900000", false),
    // The clock was set forward since it took the lease.
    ("11:00:00.000000", "12:00:12.000000", false),
  ])
  func onlyTheLeaseOfAnEndedProcessIsReleased(acquired: String, renewed: String, isOver: Bool) {
    let day = "2026-01-31T"
    let start = ServiceStart(
      earliest: "\(day)12:00:10Z",
      latest: "\(day)12:00:11.500000Z",
      age: .zero
    )
    #expect(
      start.outlives(leaseAcquired: "\(day)\(acquired)Z", renewed: "\(day)\(renewed)Z") == isOver
    )
  }

  @Test func evidenceHoldsUntilTheNextStart() async {
    let followed = ReconnectedServers()
    let first = ["cp": ServiceStart(earliest: "1", latest: "1", age: .seconds(9))]
    let second = ["cp": ServiceStart(earliest: "2", latest: "2", age: .seconds(3))]
    await followed.record(first)
    #expect(await followed.youngest(of: first) == nil)
    #expect(await followed.youngest(of: second) == .seconds(3))
  }
}
