// SPDX-License-Identifier: Apache-2.0

import Facts
import Manifests
import TestSupport
import TestTraits
import Testing
import Values

@testable import Findings

/// What stands beside a finding, whatever rule has made it.
struct ContextTests {
  @Test func aBrokenPartHasWhatDiffersOnItsHost() {
    var fixture = ClusterFixture()
    fixture.say("b", "unit kubelet.service inactive unknown\ngone /etc/a")
    fixture["b"].recordedFacts = HostFacts(hostname: "b", kernel: "6.1", swaps: [])
    fixture["b"].facts = HostFacts(hostname: "b", kernel: "7.2", swaps: ["/swap"])
    fixture["b"].changes = HostChanges([
      "edited /etc/b", "package 300 runc", "failed kubelet.service", "failed data.mount",
    ])
    #expect(fixture.evidence.suspects == ["b"])
    #expect(
      fixture.findings.map(\.evidence) == [
        [
          "gone since the last `up`: /etc/a", "its swap is on, and was off at the last `up`",
          "changed since the last `up`: /etc/b", "changed packages: runc (5 minutes ago)",
          "other failed units: data.mount", "its kernel is 7.2, and was 6.1 at the last `up`",
        ]
      ]
    )
  }

  @Test func aFindingWithoutAHostHasWhatDiffersOnTheServers() {
    var fixture = ClusterFixture()
    fixture.api?.leases = ["kube-scheduler": 900]
    for host in ["a", "b"] { fixture[host].changes = HostChanges(["edited /etc/\(host)"]) }
    #expect(
      fixture.findings.first?.evidence.dropFirst() == ["a: changed since the last `up`: /etc/a"]
    )
  }

  @Test(arguments: RuleTests.cases + RuleTests.general)
  func afterAFailedUpNoRemedyIsOnlyAnotherUp(_ faultCase: RuleTests.Case) {
    var fixture = ClusterFixture()
    faultCase.injectFault(&fixture)
    fixture.evidence.unrepaired = ["a", "b", "c", nil]
    for finding in fixture.findings
    where finding.severity == .broken && !finding.isUnfinishedWork && finding.rule != EtcdAlarm.name
    {
      #expect(finding.remedies.first?.hasPrefix("run `kubewright up`") == false)
    }
  }

  @Test(arguments: RuleTests.cases + RuleTests.general)
  func aWayLeadsOnFromAnUpWithoutChanges(_ faultCase: RuleTests.Case) {
    var fixture = ClusterFixture()
    faultCase.injectFault(&fixture)
    guard let first = fixture.findings.first, first.severity == .broken else { return }
    #expect(first.remedies.contains { $0 != first.repair })
  }

  @Test(arguments: [(1, true), (4, false)])
  func aKnownErrorOfARecentRunCounts(laterRuns: Int, counts: Bool) {
    var fixture = ClusterFixture()
    fixture.say("b", "unit containerd.service activating unknown")
    fixture["b"].logs["containerd.service"] =
      ["panic: invalid freelist page", "(exit)"]
      + (0..<laterRuns).flatMap { _ in ["panic: nil", "(exit)"] }
    #expect(fixture.findings.text.contains("is damaged") == counts)
  }

  @Test func onlyAWorkerIsRebuiltAndOnlyItsOwnFailureCounts() {
    var fixture = ClusterFixture(workers: ["b"])
    fixture.say("a", "unit kube-scheduler.service failed unknown")
    fixture.say("b", "unit kubelet.service failed unknown")
    fixture.evidence.unrepaired = ["b"]
    let remedies = fixture.findings.map(\.remedies)
    #expect(remedies.map { $0.joined().contains("up --rebuild") } == [false, true])
    #expect(remedies.map { $0.first?.contains("kubewright up") } == [true, false])
  }

  @Test(arguments: [("10.9.0.1", 1), ("10.0.0.53", 0), ("127.0.0.1", 0), ("10.96.0.10", 0)])
  func dnsPodsKeepTheNameServersOfTheirStart(used: String, count: Int) {
    var fixture = ClusterFixture()
    var facts = HostFacts(hostname: "b")
    facts.setup = HostSetup()
    facts.setup?.podResolvers = [IPAddress(raw: 0x0A00_0035)]
    fixture["b"].facts = facts
    fixture.say("b", "dns-upstream \(used)")
    #expect(fixture.findings.count == count)
  }

  @Test(arguments: [("64Mi", true), ("1G", true), ("100m", false), ("4Mi", false), ("1000", false)])
  func aTinyLimitMayBeWhyAPodHasNoSandbox(limit: String, isPlain: Bool) {
    let pod: JSONValue = [
      "spec": ["containers": [["resources": ["limits": ["memory": .string(limit)]]]]]
    ]
    #expect(StuckPod(PodView(pod), reason: "", message: "").isPlain == isPlain)
  }

  @Test(.needsLinux, .needsPackages, arguments: [["dash"], ["bash"], ["busybox", "sh"]])
  func theScriptsFindChangedFiles(shell: [String]) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let evidence = ClusterFixture().evidence
    let seal = Digest(of: "file:\(scratch.path)/edited").short
    let script =
      HostSample.script(forLogsOf: [])
      + HostSample.script(forChangesOn: evidence.hosts[0].spec, in: evidence.cluster)
      .replacing(/\nchanges [^\n]*\n$/, with: "\n") + """
        cd \(Shell.quote(scratch.path)); home=$PWD/home; mkdir -p home/seals
        for name in same edited old.key new.key; do echo $name >$name; echo "file:$PWD/$name a=b"; done >home/manifest
        for name in whole cut; do echo binary:$PWD/$name; done >>home/manifest
        echo "file:$PWD/lost" >>home/manifest
        echo 1234 >whole; : >cut; echo 'abc 5 7' >home/seals/x
        sha256sum <same >home/seals/text-1; echo 00 >home/seals/text-\(seal)
        touch -t 202001010000 edited old.key whole cut; touch -t 202101010000 home
        installed; edited_files 2>/dev/null
        """
    let output = try await Command.run(shell + ["-c", script]).output
    #expect(
      output.replacing("\(scratch.path)/", with: "")
        == "gone lost\nedited edited\nedited new.key\nedited cut\n"
    )
  }

  @Test func aLineOfEtcdKeepsItsCause() {
    let line =
      #"{"level":"panic","msg":"cannot open","path":"/db","error":"\"db\": denied","stack":"a"#
    #expect(UnitLog.essence(of: [line, "(exit) 2"]) == [#"cannot open: \"db\": denied"#])
  }

  @Test(
    .needsLinux,
    arguments: [
      ("activating", "SubState=start NRestarts=0", HostSample.Reply.starting),
      ("activating", "SubState=auto-restart NRestarts=0", .unknown),
      ("activating", "SubState=start NRestarts=7", .unknown),
      ("inactive", "SubState=dead NRestarts=0 Job=12 idle=5", .starting),
      ("inactive", "SubState=dead NRestarts=0 Job=12 idle=500", .waiting),
      ("inactive", "SubState=dead NRestarts=0 Job=", .unknown),
    ]
  )
  func aUnitStartsUntilItHasFailed(state: String, fields: String, reply: HostSample.Reply)
    async throws
  {
    let script =
      HostSample.script(forLogsOf: [])
        + """
        \(fields); now=1
        process() { if [ $1 = 1 ]; then echo S 0; else echo S $((now * 100 + 100000)); fi; }
        systemctl() {
          case $1:${3-} in
            show:Inactive*) echo Time=$(((now + 1000 - idle) * 1000000)) ;;
            show:*) echo MainPID=$$ \(fields) ;;
            *) echo \(state) ;;
          esac
        }
        service u
        """
    let output = try await Command.run(["dash", "-c", script]).output
    #expect(HostSample(output, during: 0...0).units["u"]?.reply == reply)
  }
}
