// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import Findings

/// What differs from the spec on the path of a failure is its first cause.
struct DifferenceTests {
  private static let up = "run `kubewright up`"

  private func planning(
    _ fixture: inout ClusterFixture,
    _ found: [(String?, Difference.Use)],
    continues: Bool = false
  ) {
    var planned = PlannedChanges(hosts: found.compactMap(\.0), skipped: [], hasObjects: true)
    planned.differences = found.map { Difference(on: $0, "thing", summary: "missing", uses: [$1]) }
    planned.continuesRun = continues
    fixture.evidence.planned = planned
  }

  private func cutOff(_ reply: String = "refused connect: No route to host") -> ClusterFixture {
    var fixture = ClusterFixture()
    for host in ["b", "c"] { fixture.say(host, "link api.example:6443 \(reply)") }
    return fixture
  }

  private func heads(_ fixture: ClusterFixture) -> [String] {
    fixture.findings.map { "\($0.rule) \($0.host ?? "-")" }
  }

  @Test func aHealthyClusterNeedsNoPlan() {
    var evidence = ClusterFixture().evidence
    evidence.api = .given(APIEvidence())
    #expect(!evidence.needsPlan)
    evidence.hosts = cutOff().evidence.hosts
    #expect(evidence.needsPlan)
  }

  @Test(arguments: [
    ("a" as String?, Difference.Use.traffic, ["differs-from-spec a"]),
    ("a", .service("etcd"), ["node-cut-off a"]),
    ("b", .traffic, ["node-cut-off b", "node-cut-off c"]),
    (nil, .addon, ["node-cut-off a"]),
  ])
  func bothEndsOfAConnectionCount(host: String?, use: Difference.Use, expected: [String]) throws {
    var fixture = cutOff()
    planning(&fixture, [(host, use)])
    #expect(heads(fixture) == expected)
    let first = try #require(fixture.findings.first)
    #expect(first.evidence.contains("connect: No route to host"))
    #expect((first.remedies.first == Self.up) == (use == .traffic))
    #expect(
      first.host == "b"
        || first.evidence.contains("b, c: does not reach the API at api.example:6443")
    )
  }

  @Test func workThatARunHasLeftIsNoCauseOnOtherHosts() {
    var fixture = cutOff()
    planning(&fixture, [("a", .traffic)], continues: true)
    #expect(heads(fixture) == ["node-cut-off a"])
  }

  @Test func aNameThatDoesNotResolveStaysWithItsHost() {
    let fixture = cutOff("unresolved api.example: Name or service not known")
    #expect(heads(fixture) == ["node-cut-off b", "node-cut-off c"])
    #expect(
      fixture.findings.text.contains("cannot resolve")
        && !fixture.findings.text.contains("firewall")
    )
  }

  @Test func ourOwnObjectExplainsFailedProbes() throws {
    var fixture = ClusterFixture()
    fixture.attempt(nil, failingFrom: "bcd")
    planning(&fixture, [(nil, .addon)])
    let first = try #require(fixture.findings.first)
    #expect(
      first.evidence.first == "`up` would change thing: missing"
        && first.remedies[0].hasPrefix(Self.up)
    )
  }

  @Test(arguments: [true, false]) func historyNeverOverrulesADifference(differs: Bool) {
    var fixture = ClusterFixture()
    fixture.stick("kube-system")
    fixture.evidence.unrepaired = ["b"]
    planning(&fixture, [("b", differs ? .pods : .service("etcd"))])
    #expect(fixture.findings.first?.remedies.first?.hasPrefix(Self.up) == differs)
    #expect(fixture.findings.text.contains("has not repaired it") != differs)
  }

  @Test(arguments: [true, false]) func aDiskThatHasRoomAgainIsNotCalledFull(lacksImage: Bool) throws
  {
    var fixture = ClusterFixture()
    let condition: JSONValue = ["type": "DiskPressure", "status": "True"]
    fixture["b"].node = NodeEvidence(NodeView(["status": ["conditions": [condition]]]))
    planning(&fixture, lacksImage ? [("b", .pods)] : [])
    let first = try #require(fixture.findings.first)
    #expect(first.what.hasSuffix("a disk was full") && !first.description.contains("free space"))
    #expect(first.remedies[0].hasPrefix(lacksImage ? Self.up : "wait"))
  }

  @Test func aHealthCheckKeepsItsError() {
    var fixture = ClusterFixture()
    fixture.say("b", "unit kubelet.service active failing\nsaid kubelet.service HTTP 500")
    #expect(fixture.findings.first?.evidence == ["HTTP 500"])
  }
}
