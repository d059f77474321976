// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Findings

/// Advice is checked against the plan and the evidence before it is printed.
struct AdviceTests {
  private static func recommendsUp(_ finding: Finding) -> Bool {
    finding.remedies.contains { $0.hasPrefix("run `kubewright up`") }
  }

  @Test(arguments: RuleTests.cases + RuleTests.general)
  func anEmptyPlanIsNeverRecommended(_ faultCase: RuleTests.Case) {
    var fixture = ClusterFixture()
    faultCase.injectFault(&fixture)
    fixture.evidence.planned = PlannedChanges(hosts: [], skipped: [], hasObjects: false)
    for finding in fixture.findings
    where finding.severity == .broken && finding.rule != EtcdAlarm.name {
      #expect(!Self.recommendsUp(finding) && !finding.remedies.isEmpty)
    }
  }

  @Test(arguments: [(["b"], false, true), (["c"], false, false), ([], true, false)])
  func upRepairsAServiceOnlyIfItChangesItsHost(hosts: [String], hasObjects: Bool, helps: Bool)
    throws
  {
    var fixture = ClusterFixture()
    fixture.say("b", "unit kubelet.service failed unknown")
    #expect(fixture.evidence.needsPlan)
    fixture.evidence.planned = PlannedChanges(hosts: hosts, skipped: [], hasObjects: hasObjects)
    #expect(Self.recommendsUp(try #require(fixture.findings.first)) == helps)
  }

  @Test(arguments: [(Failure.Kind.forbidden, false), (.unauthenticated, false), (.deadline, true)])
  func aKubeletThatAnswersHasAnOpenPort(kind: Failure.Kind, blamesPort: Bool) {
    var fixture = ClusterFixture()
    fixture["b"].node?.proxyError = Failure(kind, "no")
    #expect(fixture.findings.text.contains("open its port") == blamesPort)
  }

  @Test(arguments: [true, false]) func aFreshLeaseProvesThatTheMachineRuns(renews: Bool) {
    var fixture = ClusterFixture()
    fixture["b"].answer = .failed(Failure(.unreachable, "no route"))
    fixture["b"].renewsLease = renews
    let text = fixture.findings.text
    #expect(text.contains("fix: if it has another address now, correct ssh.address") == renews)
    #expect(
      text.contains("start the machine") != renews && text.contains("if it is lost") != renews
    )
  }

  @Test func lostLayersLeadToARebuild() {
    var fixture = ClusterFixture()
    let pod = StuckPod(
      [:],
      reason: "FailedCreatePodSandBox",
      message: "failed to stat parent: no file"
    )
    fixture["b"].node?.stuckPods = [pod]
    #expect(
      fixture.findings.first?.remedies.first?.hasSuffix("`kubewright up --rebuild b`") == true
    )
  }

  /// `up` points the kubelet to /etc/resolv.conf if systemd-resolved's file is missing.
  @Test(arguments: [
    ("/etc/resolv.conf", "`touch /etc/resolv.conf`"),
    ("/run/systemd/resolve/resolv.conf", "`kubewright up`"),
  ])
  func theFirstRemedyFitsTheMissingResolverFile(path: String, command: String) {
    var fixture = ClusterFixture()
    let message = "Failed to create pod sandbox: open \(path): no such file or directory"
    fixture["b"].node?.stuckPods = [
      StuckPod([:], reason: "FailedCreatePodSandBox", message: message)
    ]
    #expect(fixture.findings.first?.remedies.first?.contains(command) == true)
  }

  @Test(.needsLinux) func theEndOfAnAllowListBlocksNothing() async throws {
    let rules = """
      *filter
      [9:0] -A INPUT -s 10.0.0.0/24 -j ACCEPT
      [9:0] -A INPUT -p tcp --dport 2379 -j DROP
      [9:0] -A FORWARD -j KUBE-FORWARD
      [0:0] -A FORWARD -p tcp --dport 53 -j DROP
      [9:0] -A FORWARD -p udp --dport 53 -j DROP
      """
    let evidence = ClusterFixture().evidence
    let script =
      HostSample.script(forChangesOn: evidence.hosts[0].spec, in: evidence.cluster)
      .replacing(/\nchanges [^\n]*\n$/, with: "\n")
      + "timeout() { echo \(Shell.quote(rules)); }; filters iptables"
    let output = try await Command.run(["dash", "-c", script]).output
    #expect(output == "filter iptables filter FORWARD -p udp --dport 53 -j DROP\n")
  }

  @Test(arguments: ["b", "c"]) func aMemberOfEtcdGetsNoNewSystem(host: String) {
    var fixture = ClusterFixture(workers: ["b"])
    fixture.say(host, "unit kubelet.service failed unknown")
    #expect(fixture.findings.text.contains("up --rebuild \(host)"))
    #expect(fixture.findings.text.contains("reset --host") == (host == "b"))
  }

  @Test func aFailedRunStillHasToFinishItsWork() {
    var fixture = ClusterFixture()
    fixture.api?.missingObjects = ["service/kube-dns"]
    fixture.evidence.unrepaired = [nil]
    fixture.evidence.planned = PlannedChanges(hosts: [], skipped: [], hasObjects: true)
    #expect(fixture.findings.map(Self.recommendsUp) == [true])
  }

  @Test func adviceExplainsFailedChecks() {
    var fixture = ClusterFixture()
    fixture.failChecks(on: "b")
    fixture.say("c", "disk /x 1 rw 4096 1000000 50000 0 0")
    #expect(fixture.findings.explaining("").map(\.rule) == ["checks-failed", "disk-full"])
  }

  @Test func aFullDiskIsSearchedFromItsRoot() {
    var fixture = ClusterFixture()
    fixture.say("b", "disk /var/lib/kubelet 7 rw 4096 1000000 0 0 0\nroot 7 /var")
    #expect(fixture.findings.text.contains("find /var -xdev -type f"))
  }

  @Test func aStoppedProcessComesFirst() {
    var fixture = ClusterFixture()
    fixture["b"].node?.waitingPods = ["shop/web-1"]
    fixture["b"].changes = HostChanges([
      "frozen 77 dbus-daemon", "frozen 1 systemd", "frozen $(x) y",
    ])
    #expect(fixture.findings.first?.remedies.first == "on b, run `kill -CONT 77`")
  }

  @Test(
    arguments: [
      (
        ["filter iptables raw PREROUTING -p udp -m udp --dport 53 -j DROP"],
        "iptables -w -t raw -D PREROUTING -p udp -m udp --dport 53 -j DROP"
      ),
      (
        ["filter iptables filter INPUT -s 10.0.0.2/32 -j REJECT"],
        "iptables -w -t filter -D INPUT -s 10.0.0.2/32 -j REJECT"
      ),
      (["filter iptables filter INPUT -j REJECT"], nil),
      (["filter iptables filter INPUT -s 198.51.100.7/32 -p tcp --dport 443 -j DROP"], nil),
      (["filter iptables filter INPUT ! -s 10.0.0.0/24 -j DROP"], nil),
      (["filter iptables filter INPUT -p tcp --dport 25 -j DROP"], nil),
      (["filter iptables filter INPUT -s 10.0.0.2/32 -m comment --comment $(reboot) -j DROP"], nil),
      (["rule -4 5270: from all lookup 52", "diverted 10.244.2.2"], "ip -4 rule del pref 5270"),
      (["filter iptables filter INPUT ! -s 10.0.0.0/24 -p tcp --dport 2379 -j DROP"], nil),
      (["filter iptables filter INPUT -i wan0 -p tcp --dport 2379 -j DROP"], nil),
      (["rule -4 100: from 192.0.2.5 lookup 100", "diverted 10.244.2.2"], nil),
      (["rule -4 5270: from all lookup 52"], nil),
      (["rule -4 5210: from all fwmark 0x80000/0xff0000 unreachable", "diverted 10.244.2.2"], nil),
      (["rule -4 300: from all to 192.0.2.0/24 prohibit", "diverted 10.244.2.2"], nil),
      (["rule -4 32766: from all lookup main", "diverted 10.244.2.2"], nil),
      (["route blackhole 10.0.0.2", "diverted 10.0.0.2"], "ip route del blackhole 10.0.0.2"),
      (["route blackhole 10.244.0.0/16"], nil),
      (["route 10.244.2.0/25 via 10.0.0.9 dev eth0"], "ip route del 10.244.2.0/25 via 10.0.0.9"),
      (
        ["route 10.0.0.2 via 10.0.0.9 dev eth0", "silent 10.0.0.9"],
        "ip route del 10.0.0.2 via 10.0.0.9"
      ),
      (["route 10.244.2.0/24 via 10.0.0.3 dev eth0", "silent 10.0.0.3"], nil),
    ] as [([String], String?)]
  )
  func onlyWhatNamesTheClusterBlocksIt(lines: [String], command: String?) throws {
    let words = lines.map { $0.split(separator: " ").map(String.init) }
    let subnet = try #require(CIDR("10.244.2.0/24"))
    let found = TrafficBlock.all(
      in: words,
      of: ClusterFixture().evidence.cluster,
      subnets: [subnet]
    )
    #expect(found.map(\.command) == [command].compactMap(\.self))
  }

  @Test(arguments: [
    ("a", ["traffic-blocked a", "kubelet-unreachable b"]), ("b", ["kubelet-unreachable b"]),
  ])
  func aBlockAtEitherEndComesFirst(host: String, found: [String]) {
    var fixture = ClusterFixture()
    fixture[host].changes = HostChanges([
      "network filter iptables raw OUTPUT -p tcp --dport 10250 -j DROP"
    ])
    #expect(fixture.findings.isEmpty)
    fixture["b"].node?.proxyError = Failure(.deadline, "no answer")
    #expect(fixture.findings.map { "\($0.rule) \($0.host ?? "")" } == found)
    #expect(fixture.findings.first?.remedies.first?.contains("iptables -w -t raw -D") == true)
  }
}
