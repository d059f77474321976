// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Findings

/// When a finding about etcd asks for a restore, and from where.
struct EtcdRecoveryTests {
  @Test func aDatabaseThatIsOlderThanTheSnapshotIsDamaged() {
    var fixture = ClusterFixture()
    fixture.damage("a")
    fixture["a"].logs["etcd.service"] = [
      "database file (/var/lib/etcd/member/snap/db index 7) does not match with snapshot (index 9)"
    ]
    #expect(fixture.findings.map(\.rule) == ["etcd-damaged"])
  }

  @Test func damageIsRepairedFromTheOtherMembersOrElseFromTheNewestSnapshot() {
    var fixture = ClusterFixture()
    fixture.damage("a")
    #expect(
      fixture.findings.flatMap(\.remedies).map { $0.hasSuffix("from the other members") } == [true]
    )
    fixture.damage("b")
    fixture.say("c", "unit etcd.service activating unknown")
    fixture["c"].member = .unasked
    #expect(fixture.findings.first?.remedies.first?.hasSuffix("restore --from c`") == true)
    fixture.say("c", "written 900")
    #expect(fixture.findings.first?.remedies.first?.hasPrefix("restore the newest") == true)
    for host in ["a", "b"] { fixture.say(host, "written 800") }
    #expect(fixture.findings.first?.remedies.first?.hasSuffix("restore --from c`") == true)
    fixture = ClusterFixture()
    for host in ["a", "b", "c"] { fixture.damage(host) }
    #expect(
      fixture.findings.first?.description == """
        broken: a: etcd's database is damaged
            panic: freepages: failed to get all reachable pages
          fix: restore the newest snapshot, which is 90 s old: `kubewright restore --from a --snapshot /var/lib/etcd-snapshots/etcd-1.db`
          else: run `kubewright restore BACKUP` with your newest backup
        """
    )
  }

  @Test func aNewSnapshotOfOldDataIsNotTheNewest() {
    var fixture = ClusterFixture()
    for host in ["a", "b", "c"] { fixture.damage(host) }
    fixture.say("a", "written 100")
    #expect(fixture.findings.first?.remedies.first?.contains("--from b --snapshot") == true)
  }

  @Test(arguments: [["a", "b"], ["a", "b", "c"]])
  func aLostMajorityNeedsARestore(hosts: [String]) {
    var fixture = ClusterFixture()
    fixture["c"].member = .unasked
    for host in hosts { fixture.kill(host) }
    fixture.api = nil
    #expect(fixture.findings.text.contains("use `kubewright restore`"))
  }

  @Test func aSurvivorThatStillNamesALeaderDoesNotHideTheRestore() {
    var fixture = ClusterFixture()
    for host in ["b", "c"] { fixture.kill(host) }
    fixture.loseAPI()
    #expect(fixture.findings.text.contains("so is etcd's quorum"))
    #expect(!fixture.findings.text.contains("replace the host or remove it from the spec"))
  }

  @Test func anAlarmWithoutHashesAsksForEtcdctlFirst() {
    var fixture = ClusterFixture()
    fixture.corrupt("xxx")
    #expect(!fixture.findings.text.contains("etcdctl"))
    for host in ["a", "c"] { fixture.member(host) { $0.isCorrupt = true } }
    #expect(fixture.findings.text.contains("fix: if etcdctl is missing on a, c, add a source"))
  }

  @Test func failedLoginsAreNoReasonForARestore() {
    var fixture = ClusterFixture()
    for host in ["a", "b"] { fixture.kill(host) }
    #expect(fixture.findings.text.contains("does not answer"))
    #expect(!fixture.findings.text.contains("restore"))
  }

  @Test func membersThatWereNotAskedAreNoReasonForARestore() {
    var fixture = ClusterFixture()
    fixture.kill("a")
    fixture.api = nil
    for host in ["b", "c"] { fixture[host].member = .unasked }
    #expect(fixture.findings.map(\.what) == ["does not answer"])
    #expect(!fixture.findings.text.contains("restore"))
  }

  @Test(arguments: [("yxx", "from the other members"), ("xxx", "disarms"), ("xyz", "--from c")])
  func corruptionNeedsARestoreOnlyWithoutAGoodMajority(data: String, remedy: String) {
    var fixture = ClusterFixture()
    fixture.corrupt(data)
    #expect(fixture.findings.text.contains(remedy))
    #expect(fixture.findings.text.contains("restore") == (data == "xyz"))
  }
}
