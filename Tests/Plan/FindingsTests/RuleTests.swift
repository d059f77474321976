// SPDX-License-Identifier: Apache-2.0

import Manifests
import PKI
import Spec
import TestSupport
import Testing
import Values

@testable import Findings

struct RuleTests {
  /// `found` has the rule and the host of each finding, and `?` after advice.
  struct Case: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let injectFault: @Sendable (inout ClusterFixture) -> Void

    init(_ found: String, _ injectFault: @escaping @Sendable (inout ClusterFixture) -> Void) {
      testDescription = found
      self.injectFault = injectFault
    }

    init(_ found: String, b line: String) { self.init(found) { $0.say("b", line) } }
  }

  private static func object(_ type: JSONValue, _ status: JSONValue) -> JSONValue {
    [
      "metadata": ["name": "x", "deletionTimestamp": "2020-01-01T00:00:00Z"],
      "spec": ["service": ["name": "s"]],
      "status": ["conditions": [["type": type, "status": status]]],
    ]
  }

  private static func hooks(_ policy: JSONValue, _ group: JSONValue) -> [APIEvidence.Webhook] {
    let hook: JSONValue = [
      "failurePolicy": policy, "clientConfig": ["service": [:]],
      "rules": [["apiGroups": [group], "resources": ["*"]]],
    ]
    return APIEvidence.Webhook.all(in: ["webhooks": [hook]], kind: "k")
  }

  private static let evicting = NodeEvidence(NodeView(object("DiskPressure", "True")))
  private static let stuck = [
    APIEvidence.StuckNamespace(
      ObjectView(object("NamespaceFinalizersRemaining", "True")),
      at: .now()
    )
  ].compactMap(\.self)

  static let cases: [Case] = [
    Case(
      "",
      b:
        "unit kubelet.service active refused\ndisk /x 1 rw 9223372036854775807 -1 9223372036854775807 0 0"
    ),
    Case("address-lost b") {
      $0.conflict(.address)
      $0.say("b", "unit etcd.service activating unknown")
    },
    Case("clock-wrong b", b: "time 1062"), Case("", b: "time 1061"),
    Case("clock-wrong?") { for host in ["a", "b", "c"] { $0.say(host, "time 2000") } },
    Case(
      "disk-read-only b",
      b: "unwritable /x /x Read-only file system\nunit kubelet.service failed unknown"
    ),
    Case("disk-failing b", b: "unwritable /x /x Input/output error"),
    Case("disk-full b", b: "unwritable /x /x Disk quota exceeded"),
    Case("disk-full b", b: "unwritable /x /x No space left on device\ndisk /x 1 rw 4096 100 0 0 0"),
    Case("", b: "unwritable /x /x invalid argument 'fsync' to 'conv'"),
    Case("disk-stalled b", b: "stalled /x /x 0\nunit kubelet.service active silent"),
    Case("disk-stalled b?", b: "stalled /x /x 9000"),
    Case("disk-stalled b?", b: "stalled /x /x unknown"),
    Case("", b: "slow /x /x 5"),
    Case("disk-stalled b, pods-not-started b") {
      $0.say("b", "slow /x /x 5")
      $0["b"].node?.waitingPods = ["shop/web-1"]
    },
    Case("mount-hung b") {
      $0.say("b", "dead-mount /x nfs4 files:/a Stale file handle")
      $0.api?.overduePods = ["b": ["shop/db-0"]]
      $0.api?.nodesWithLatePods = ["b"]
    },
    Case("mount-hung b") {
      $0.say("b", "dead-mount /x fuse files:/a no answer")
      $0.api?.nodesWithLatePods = ["b"]
    },
    Case("") { $0.api?.nodesWithLatePods = ["b"] },
    Case("pods-not-started b, mount-hung b?") {
      $0.say("b", "dead-mount /x nfs4 files:/a no answer")
      $0["b"].node?.waitingPods = ["shop/web-1"]
    },
    Case("disk-stalled b", b: "hung /var/lib/kubelet\nunit kubelet.service active silent"),
    Case("sandbox-fails b", b: "lost-image a.example/pause:1"),
    Case("program-broken b") {
      $0.say("b", "unrunnable systemctl libcap.so.2 libcap2 cannot open shared object file")
      $0.say("b", "unit kubelet.service unknown unknown")
    },
    Case("mount-hung b?", b: "dead-mount /x nfs4 files:/a no answer"),
    Case("program-broken b") {
      $0.say("b", "unrunnable runc libseccomp.so.2 libseccomp2 cannot open shared object file")
      $0.conflict(.breaking)
      $0.stick("shop")
    },
    Case("program-broken b", b: "unrunnable /opt/cni/bin/a /opt/cni/bin/a - the file is empty"),
    Case("disk-full b", b: "disk /x 1 rw 4096 100 50 1000 0\nunit kubelet.service failed unknown"),
    Case(
      "service-down b, disk-full b?",
      b: "disk /x 1 rw 4096 100 9 0 0\nunit kubelet.service failed unknown"
    ),
    Case("disk-full b") {
      $0.say("b", "disk /x 1 rw 4096 100 4 0 0")
      $0["b"].node = evicting
      $0.loseDNS(on: nil)
    },
    Case("node-pressure b") { $0["b"].node = evicting },
    Case("memory-low b", b: "memory 50000"),
    Case("service-missing b") {
      $0.say("b", "unit kubelet.service inactive missing")
      $0["b"].node = nil
    },
    Case("service-down b") {
      $0.say("b", "unit containerd.service active silent\nunit kubelet.service active crashing")
      $0["b"].node?.isReady = false
    },
    Case(
      "differs-from-spec b",
      b: "sysctl net/ipv4/ip_forward 0\nsysctl net/ipv6/conf/all/forwarding 0"
    ),
    Case(
      "conntrack-full b",
      b: "sysctl net/netfilter/nf_conntrack_count 999\nsysctl net/netfilter/nf_conntrack_max 1000"
    ),
    Case("host-unreachable b") {
      $0.kill("b")
      $0.loseDNS(on: "b")
    },
    Case("member-gone b?") {
      $0.makeMember("b")
      $0.kill("b")
      $0.loseDNS(on: "b")
      $0.failChecks(on: "b")
    },
    Case("addon-down, member-gone b?") {
      $0.makeMember("b")
      $0.kill("b")
      $0.loseDNS(on: nil)
    },
    Case("host-unreachable b") {
      $0.makeMember("b")
      $0.kill("b")
      $0["b"].renewsLease = true
    },
    Case("host-unreachable b, addon-down") {
      $0.kill("b")
      $0.loseDNS(on: "c")
    },
    Case("host-unreachable b, host-unreachable c, etcd-quorum") {
      $0.kill("b")
      $0.kill("c")
      $0.member("a") { $0.hasLeader = false }
      $0.loseAPI()
    },
    Case("host-unreachable a, host-unreachable b, host-unreachable c") {
      for host in ["a", "b", "c"] { $0.kill(host) }
      $0.api = nil
    },
    Case("state-missing") {
      $0.evidence.missingState = Failure(.state, "no keys", remedy: "get them")
      $0.say("b", "unit kubelet.service inactive missing")
    },
    Case("certificates-due") {
      $0.api?.expiries = [Expiry(name: "a", daysLeft: -1, isLate: true, others: 0, remedy: "renew")]
    },
    Case("certificates-due") {
      $0.evidence.expiries = [
        Expiry(name: "a", daysLeft: -1, isLate: true, others: 0, remedy: "renew")
      ]
      $0.evidence.expiries[0].locksOut = true
      $0.loseAPI()
    },
    Case("etcd-stray b") {
      $0.damage("b")
      $0["b"].strayData = "in another cluster"
    },
    Case("etcd-damaged b") { $0.damage("b") },
    Case("etcd-down b") {
      $0.damage("b")
      $0.say("b", "unit etcd.service inactive unknown")
    },
    Case("etcd-data-missing b") {
      $0.say("b", "etcd founded\nunit etcd.service activating unknown", without: "etcd data")
    },
    Case("etcd-down a, etcd-down b, etcd-down c") {
      for host in ["a", "b", "c"] { $0[host].member = .failed(Failure(.unreachable, "unknown CA")) }
      $0.api = nil
    },
    Case("etcd-damaged b") { $0.corrupt("xyx") },
    Case("etcd-alarm") { $0.corrupt("xxx") },
    Case("etcd-isolated b") { $0.member("b") { $0.hasLeader = false } },
    Case("etcd-full") {
      $0.member("b") { $0.isFull = true }
      $0.loseAPI()
    },
    Case("etcd-full") {
      $0.member("b", metrics: "etcd_server_quota_backend_bytes 1e+07") { $0.usedSize = 8_000_000 }
    },
    Case("etcd-members?") {
      $0.member("a") { $0.peers = ["https://10.0.0.1:2380", "https://10.0.0.9:2380"] }
    },
    Case("", b: "slow-syncs 5 2 9 5\nslow-syncs 1 2 9 5"),
    Case("etcd-slow b?", b: "slow-syncs 5 7 12 2\nslow-syncs 1 7 12 2"),
    Case("etcd-slow b?", b: "slow-syncs 5 60 200 5"),
    Case("etcd-slow b", b: "slow-syncs 5 20 50 5\nslow-syncs 1 20 50 5"),
    Case("etcd-slow b") {
      $0.say("b", "slow-syncs 5 7 12 2\nslow-syncs 1 7 12 2")
      $0["b"].member = .failed(Failure(.deadline, "no answer"))
      $0.loseAPI()
    },
    Case("snapshot-failed b", b: "unit kubewright-etcd-snapshot.service failed unknown"),
    Case("", b: "offsite 1000 failed"),
    Case("offsite-late b") {
      $0 = ClusterFixture(offsite: OffsiteSpec())
      $0.say("b", "offsite 1000 failed")
      $0.say("c", "offsite 1")
    },
    Case("api-server-down a") {
      $0.loseAPI()
      $0.say("b", "link 10.0.0.1:6443 refused")
    },
    Case("api-unreachable") {
      $0.api = nil
      $0.evidence.api = .failed(Failure(.unreachable, "timeout"))
    },
    Case("token-key-changed a") {
      $0.evidence.tokenKeys = [Digest(of: "ours")]
      $0.say("a", "token-key \(Digest(of: "other").hex)  -")
      $0.say("b", "token-key \(Digest(of: "ours").hex)  -")
    },
    Case("etcd-down b") {
      $0.say("b", "unit etcd.service active silent")
      $0.loseAPI()
    },
    Case("leader-missing") {
      $0.api?.leases = ["kube-scheduler": 900, "kube-controller-manager": 990]
    },
    Case("node-cut-off b") {
      $0.say("b", "link 10.0.0.1:6443 silent")
      $0["b"].node?.isReady = false
    },
    Case("eks-ca-outdated b?") {
      let (old, new) = (SampleAuthorities.old, SampleAuthorities.new)
      $0["a"].eksAuthorities = (TrustBundle(new), TrustBundle(old + new))
      $0["b"].eksAuthorities = (TrustBundle(old), TrustBundle(old + new))
    },
    Case("eks-ca-outdated b") {
      $0["b"].eksAuthorities = (
        TrustBundle(SampleAuthorities.old), TrustBundle(SampleAuthorities.new)
      )
      $0["b"].node?.isReady = false
    },
    Case("node-not-joined b") {
      $0["b"].joinFaults = [Failure(.step, "no role", remedy: "add one")]
      $0["b"].node = nil
    },
    Case("node-missing b") { $0["b"].node = nil },
    Case("removed-host-runs?") { $0.evidence.returnedHosts = [ReturnedHost("d", .blocked)] },
    Case("removed-host-runs") { $0.evidence.returnedHosts = [ReturnedHost("d", .forgotten)] },
    Case("node-not-ready b") { $0["b"].node?.isReady = false },
    Case("differs-from-spec b", b: "network FORWARD lacks a rule"),
    Case("proxy-unsynced b") { $0["b"].serviceRules = .pending },
    Case("service-starting b?") {
      $0.say("b", "young kube-proxy.service")
      $0["b"].serviceRules = .pending
    },
    Case("proxy-unsynced b") {
      $0.say("b", "young kube-proxy.service")
      $0["b"].serviceRules = .failed
    },
    Case("kubelet-unreachable b") { $0["b"].node?.proxyError = Failure(.deadline, "timeout") },
    Case("sandbox-fails b") { for name in ["a", "b"] { $0.stick(name, ["hostUsers": false]) } },
    Case("sandbox-fails b?") { $0.stick("shop", ["setHostnameAsFQDN": true]) },
    Case("") { $0["b"].node = NodeEvidence(NodeView(object("FDPressure", "True"))) },
    Case("node-cordoned b?") { $0["b"].node?.cordon = .byRun },
    Case("") { $0["b"].node?.cordon = .byUser },
    Case("webhook-down") { $0.api?.deadWebhooks = hooks("Fail", "apps") },
    Case("webhook-down?") {
      $0.api?.deadWebhooks = hooks("Fail", "shop.example") + hooks("Ignore", "")
    },
    Case("differs-from-spec") { $0.api?.missingObjects = ["service/kube-dns"] },
    Case("api-service-down") {
      $0.api?.deadExtensions = [APIEvidence.Extension(ObjectView(object("Available", "False")))]
        .compactMap(
          \.self
        )
      $0.api?.stuckNamespaces = stuck
    },
    Case("namespace-stuck?") { $0.api?.stuckNamespaces = stuck },
    Case("node-stuck?") {
      $0.api?.stuckNodes = [APIEvidence.StuckNode(NodeView(object("Ready", "Unknown")))].compactMap(
        \.self
      )
    },
  ]

  static let general: [Case] = [
    Case("host-conflict b") { $0.conflict(.breaking) },
    Case("host-conflict b?") { $0.conflict(.doubt) },
    Case("disk-full b?") { $0.conflict(.space) },
    Case("sandbox-fails b") { $0.stick("shop") },
    Case("") { $0.stick("shop", reason: "FailedMount") },
    Case("pods-stuck b?") { for name in ["a", "b"] { $0.stick(name, reason: "FailedMount") } },
    Case("node-agent-down b, node-not-ready b") {
      $0.injectFault(agent: true, .failing)
      $0["b"].node?.isReady = false
      $0["b"].node?.lacksNetwork = true
    },
    Case("node-not-ready b") {
      $0.injectFault(agent: true, .unready, for: 500)
      $0["b"].node?.isReady = false
    },
    Case("") { $0.injectFault(agent: true, .unready, for: 100) },
    Case("node-agent-down b") { $0.injectFault(agent: true, .unready, for: 130) },
    Case("system-pod-down b") { $0.injectFault(agent: false, .failing) },
    Case("system-pod-down b?") { $0.injectFault(agent: false, .creating, for: 130) },
    Case("sandbox-fails b") {
      $0.injectFault(agent: false, .creating, for: 130)
      $0.stick("kube-system")
    },
    Case("network-unavailable b") {
      $0["b"].node = NodeEvidence(NodeView(object("NetworkUnavailable", "True")))
    },
    Case("") { $0["b"].node = NodeEvidence(NodeView(object("NetworkUnavailable", "False"))) },
    Case("addon-down?") {
      $0.loseDNS(on: nil)
      $0.api?.addons[0].isOurs = false
    },
    Case("permissions-missing") {
      $0.api?.missingPermissions = Permission.all(of: nil, hasDNS: true)
      $0.api?.ignoredDeployments = ["shop/web"]
    },
    Case("service-network-deleted") { $0.api?.hasDeletedServiceNetwork = true },
    Case("policy-unenforced") { $0.api?.unenforcedPolicies = ["shop/deny"] },
    Case("controller-idle") { $0.api?.ignoredDeployments = ["shop/web"] },
    Case("controller-idle") { $0.api?.ignoredPods = ["shop/web-1"] },
    Case("pods-not-started b") { $0["b"].node?.waitingPods = ["shop/web-1"] },
    Case("route-diverted b") {
      $0["c"].node = NodeEvidence(["spec": ["podCIDR": "10.244.2.0/24"]])
      $0.say("b", "diverted 10.244.2.2 10.244.2.2 dev vpn0 table 52")
    },
    // No node has that subnet.
    Case("", b: "diverted 10.244.9.2 RTNETLINK answers: Invalid argument"),
    Case("checks-failed b") { $0.failChecks(on: "b") },
    Case("checks-failed") { $0.failChecks(on: "gone") },
    Case("service-down b") {
      $0.failChecks(on: "b")
      $0.say("b", "unit kubelet.service failed unknown")
    },
    Case("pods-rejected") { $0.api?.podError = "failed calling webhook" },
    Case("traffic-fails c") {
      $0.attempt("b", failingFrom: "c")
      $0.attempt("c", failingFrom: "bd")
      $0.attempt(nil, failingFrom: "bcd")
    },
    Case("traffic-fails b") { $0.attempt(nil, failingFrom: "b") },
    Case("traffic-fails") { $0.attempt(nil, failingFrom: "bcd") },
    Case("input-changed b?", b: "edited kubelet.service /var/lib/kubelet/config.yaml"),
    Case("input-changed b?", b: "replaced containerd.service /usr/bin/containerd"),
    Case("host-drift b?", b: "gone /opt/cni/bin/portmap"),
    Case("host-drift b?", b: "stopped chrony.service"),
    Case("") { $0.maintain { $0.silentSeconds = 300 } },
    Case("maintenance-stopped") { $0.maintain { $0.silentSeconds = 301 } },
    Case("maintenance-stopped") { $0.maintain { $0.errors = ["groups": "no login"] } },
    Case("maintenance-stopped") { $0.maintain { $0.halt = "a check fails" } },
    Case("patches-waiting?") { $0.maintain { $0.patchDelay = "a budget keeps a pod" } },
    Case("patches-waiting?") { $0.maintain { $0.lacksReleases = true } },
    Case("user-data-outdated") { $0.maintain { $0.outdatedUserData = ["pool": "another token"] } },
    Case("machine-waiting?") { $0.maintain { $0.refusals = ["the group is full"] } },
    Case("service-down b", b: "gone /a\nunit kubelet.service failed unknown"),
    Case("service-starting b?, service-starting b?") {
      $0.say(
        "b",
        "unit containerd.service activating starting\nunit kubelet.service inactive starting"
      )
      $0["b"].node?.isReady = false
    },
    Case("service-starting b?") {
      $0.say("b", "young kubelet.service")
      $0["b"].node?.isReady = false
    },
    Case("service-starting a?") {
      $0.say("a", "young kube-scheduler.service")
      $0.api?.leases = ["kube-scheduler": 900, "kube-controller-manager": 990]
    },
    Case("", b: "young kubelet.service"),
    Case(
      "service-down b",
      b: "unit containerd.service failed unknown\nunit kubelet.service inactive starting"
    ),
    Case("service-down b", b: "unit containerd.service activating waiting"),
    Case("etcd-down b", b: "unit etcd.service activating waiting"),
    Case("service-starting a?") {
      $0.restartMembers(as: "starting")
      $0.say("a", "unit kube-apiserver.service activating unknown")
    },
    Case("etcd-quorum") { $0.restartMembers(as: "waiting") },
    Case("host-unreachable b, host-unreachable c, etcd-quorum") {
      $0.restartMembers(as: "starting")
      for host in ["b", "c"] { $0.kill(host) }
    },
    Case("clock-wrong") {
      for host in ["a", "b", "c"] {
        $0.say(host, "time 200000")
        $0[host].member = .failed(Failure(.unreachable, "the certificate is not valid yet"))
      }
      $0["a"].server = .failed(Failure(.unreachable, "the certificate is not valid yet"))
      $0.api = nil
    },
    Case("clock-wrong?, service-down b") {
      for host in ["a", "b", "c"] { $0.say(host, "time 2000") }
      $0.say("b", "unit kubelet.service failed unknown")
    },
  ]

  private static let reboot = UnfinishedOperation.reboot(
    command: "go",
    pending: ["b"],
    booting: ["b"]
  )

  static let operations: [Case] = [
    Case("operation-unfinished?, service-down c") {
      $0.evidence.unfinished = [.up(upgradingTo: "v1.34.3")]
      $0["b"].node?.cordon = .byRun
      $0.say("c", "unit kubelet.service failed unknown")
    },
    Case("operation-unfinished") {
      $0.evidence.unfinished = [.up(upgradingTo: nil)]
      $0.say("b", "unit kubelet.service inactive missing")
      $0["b"].node = nil
    },
    Case("operation-unfinished?, host-unreachable b") {
      $0.evidence.unfinished = [reboot]
      $0.kill("b")
    },
    Case("operation-running?, operation-unfinished") {
      $0.evidence.unfinished = [reboot]
      $0.evidence.activity = .running(by: nil)
      $0.kill("b")
    },
    Case("operation-unfinished, service-down c") {
      $0.evidence.unfinished = [.restore(command: "go", .dataIsBack)]
      $0.say("b", "unit kubelet.service inactive unknown")
      $0.say("c", "unit kubelet.service failed unknown")
    },
    Case("operation-unfinished?, service-down b") {
      $0.evidence.unfinished = [.restore(command: "go", .started)]
      $0.say("b", "unit kubelet.service inactive unknown")
    },
    Case("operation-unfinished, etcd-down b") {
      $0.evidence.unfinished = [.restore(command: "go", .stopped), reboot]
      $0.say("a", "unit kube-apiserver.service inactive unknown")
      $0.say("b", "unit etcd.service failed unknown")
    },
    Case("operation-unfinished") { $0.evidence.unfinished = [.rotation(.secrets)] },
    Case("operation-running?, operation-unfinished?") {
      $0.evidence.unfinished = [.revocation(command: "go")]
      $0.evidence.activity = .running(by: nil)
    },
    Case("state-outdated?") { $0.evidence.activity = .outdated },
  ]

  @Test(arguments: cases + general + operations) func theCauseIsNamedAndHidesItsConsequences(
    _ faultCase: Case
  ) {
    var fixture = ClusterFixture()
    faultCase.injectFault(&fixture)
    let found = fixture.findings.map {
      [$0.rule, $0.host].compactMap(\.self).joined(separator: " ")
        + ($0.severity == .advice ? "?" : "")
    }
    #expect(found.joined(separator: ", ") == faultCase.testDescription)
  }

  @Test(arguments: [
    (true, false, "from pool in 30 min"), (false, false, "from pool at their next run"),
    (false, true, "waits for evidence that the machine is off"),
  ])
  func aMemberThatIsGoneSaysWhenItIsRemoved(isReady: Bool, isHeld: Bool, end: String) {
    var fixture = ClusterFixture()
    fixture.makeMember("b")
    fixture.kill("b")
    fixture["b"].node?.isReady = isReady
    fixture.maintain { if isHeld { $0.held["b"] = "it has a stateful pod" } }
    #expect(fixture.findings.first?.what.hasSuffix(end) == true, "\(fixture.findings.text)")
    #expect(!fixture.findings.text.contains("spec"))
  }

  @Test(arguments: [
    ("kubelet", "bind: address already in use", "ss -ltnp"),
    ("kubelet", #"delete the checkpoint file "/a/cpu_manager_state""#, "t/cpu_manager_state"),
    ("kubelet", "failed to get checkpoint allocated_pods_state", "t/allocated_pods_state"),
    ("etcd", "open /var/lib/etcd/member/snap/db: permission denied", "chown"),
    ("containerd", "panic: invalid freelist page: 0", "is damaged"),
    ("containerd", "panic: runtime error (in go.etcd.io/bbolt.(*Cursor).search)", "is damaged"),
    ("kubelet", "checksum error", "restores its files"),
  ])
  func theErrorBeforeTheExitChoosesTheRemedy(binary: String, error: String, remedy: String) {
    var fixture = ClusterFixture()
    fixture.say("b", "unit \(binary).service activating unknown")
    fixture["b"].member = .unasked
    let runs = [1, 2].flatMap { ["E1227 22:36:1\($0).3   13160 run.go:72] \(error)", "(exit), 1"] }
    fixture["b"].logs["\(binary).service"] = ["mended", "(exit), 1"] + runs + ["x", "y", "z"]
    let file = remedy == "is damaged" ? ["the error comes from the file meta.db of containerd"] : []
    #expect(fixture.findings.map(\.evidence) == [[error, "y", "z"] + file])
    #expect(fixture.findings.first?.remedies.first?.contains(remedy) == true)
  }

  @Test func anErrorIsNotRepeated() {
    var fixture = ClusterFixture()
    let fault = Failure(.step, "no role", why: "403", remedy: "add one")
    fixture["b"].joinFaults = [fault]
    #expect(fixture.findings.explaining("\(fault)").isEmpty)
    #expect(fixture.findings.explaining("got 403").map(\.evidence) == [[]])
  }

  @Test(arguments: cases + general) func onlyTheRestoreMayStartAClusterThatItHasStopped(
    _ faultCase: Case
  ) {
    var fixture = ClusterFixture()
    faultCase.injectFault(&fixture)
    fixture.evidence.unfinished = [.restore(command: "go on", .stopped)]
    #expect(fixture.findings.first?.remedies.first?.hasSuffix("run `go on`") == true)
    #expect(fixture.findings.first?.remedies.last?.contains("restore --undo") == true)
    #expect(fixture.findings.text.split(separator: "`kubewright").count == 2)
  }
}
