// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Testing
import Values

@testable import Planner
@testable import Resources

/// The steps of `kubewright reboot`.
@Suite struct RebootOrderTests {
  /// Three control planes, of which `a` leads, and three workers.
  private var survey: Survey = {
    let hosts = ["a", "b", "c", "x", "y", "z"].map { name in
      HostSpec(
        name: name,
        ssh: SSHSpec(address: name),
        nodeIP: IPAddress(raw: 1),
        roles: name < "x" ? [.etcd, .controlPlane] : [.worker]
      )
    }
    var survey = Survey(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 2)),
        controlPlane: ControlPlaneSpec(),
        hosts: hosts
      )
    )
    for name in hosts.map(\.name) {
      var facts = HostFacts(hostname: name, manifestCluster: "test")
      (facts.bootID, facts.packageManager) = ("first", .apt)
      survey.facts[name] = facts
      let units = name < "x" ? ["etcd", "kube-apiserver"] : ["kubelet", "kube-proxy"]
      survey.manifests[name] = units.map {
        ManifestEntry(id: ResourceID(kind: Unit.kind, name: "\($0).service"))
      }
    }
    survey.givenMembers.leader = "a"
    survey.nodes = ["x", "y", "z"].map { .init(name: $0, isReady: true) }
    return survey
  }()

  private func steps(_ request: RebootRequest) throws -> [String] {
    try Planner.plan(request, survey).steps.compactMap { step in
      step.description.words.map { "\(step.hosts.joined()) \($0)" }
    }
  }

  private func reboots(_ request: RebootRequest = RebootRequest()) throws -> [String] {
    try Planner.plan(request, survey).steps.filter { $0.description.name == "reboot" }
      .map { $0.hosts.joined() }
  }

  @Test mutating func oneWorkerIsFirstAndTheLeaderLast() throws {
    survey.cluster.upgrade.maxUnavailable = 5
    #expect(try reboots() == ["x", "yz", "b", "c", "a"])
  }

  @Test mutating func nodesThatNeedEachOtherDoNotRebootTogether() throws {
    survey.cluster.upgrade.maxUnavailable = 2
    survey.nodes?[0].taints = ["own"]
    #expect(try reboots() == ["x", "y", "z", "b", "c", "a"])
    #expect(Planner.drainedNodes(RebootRequest(), survey) == ["x", "y", "z"])
  }

  @Test(arguments: [Drain.Obstacle.unwanted, .noTaker, .notReady, .forbidden])
  mutating func noDrainIsPromisedThatCannotHappen(_ obstacle: Drain.Obstacle) throws {
    switch obstacle {
    case .unwanted: survey.cluster.upgrade.pods = .stay
    case .noTaker: survey.nodes?.removeLast(2)
    case .notReady: survey.nodes?[0].isReady = false
    case .forbidden, .noAPI, .restore: survey.drainObstacle = obstacle
    }
    let plan = try Planner.plan(RebootRequest(hosts: ["x"]), survey)
    #expect(plan.steps.drained == [] && plan.steps.staying == ["x": obstacle])
    #expect(plan.warnings == ["the pods of x stop with their host, because \(obstacle.rawValue)"])
  }

  @Test mutating func theNeedIsKnownOnlyAfterAnUpdate() throws {
    survey.facts["y"]?.rebootReasons = [.kernel(release: "7")]
    #expect(try reboots(RebootRequest(isIfNeeded: true)) == ["y"])
    #expect(
      try steps(RebootRequest(hosts: ["x"], isIfNeeded: true, updates: true)) == [
        "abc wait until all nodes are connected", "x drain", "x update the packages",
        "x reboot if needed", "x wait until the node is back", "x wait until kube-proxy has synced",
        "x wait until it is no worse than before", "x uncordon",
        "x wait until the pods are ready again",
      ]
    )
  }

  @Test func replicasAreCountedBeforeTheDrain() throws {
    let names = try Planner.plan(RebootRequest(hosts: ["x"]), survey).steps.map(\.description.name)
    #expect(names.filter { ["noteReplicas", "drain"].contains($0) } == ["noteReplicas", "drain"])
  }

  @Test(arguments: [(["x"], [String]()), (["y"], ["y"]), (["x", "y"], ["x", "y"])])
  mutating func onlyARepairDoesNotWait(hosts: [String], waiting: [String]) throws {
    survey.cluster.upgrade.between.command = "healthy"
    survey.nodes?[0].isReady = false
    let steps = try Planner.plan(RebootRequest(hosts: hosts), survey).steps
    #expect(steps.filter { $0.action == .awaitCommand("healthy") }.flatMap(\.hosts) == waiting)
  }

  @Test(arguments: [(["x"], [String]()), (["x", "y"], ["x", "y"])])
  mutating func aBusyAPIKeepsTheWaitForReplicas(hosts: [String], waiting: [String]) throws {
    survey.nodes = nil
    let plan = try Planner.plan(RebootRequest(hosts: hosts), survey)
    #expect(plan.warnings.contains { $0.hasSuffix("name only that one") } != waiting.isEmpty)
    let counts = plan.steps.filter { $0.action == .noteReplicas(isRepair: false) }
    #expect(counts.flatMap(\.hosts) == waiting)
  }

  @Test mutating func anEditOfTheRolesDoesNotCount() throws {
    survey.cluster.hosts[1].roles = [.worker]
    #expect(
      try steps(RebootRequest(hosts: ["b"])) == [
        "b wait until etcd has quorum without it", "ac wait until the API server is ready",
        "b reboot", "b wait until etcd is healthy", "b wait until the API server is ready",
        "b wait until it is no worse than before",
      ]
    )
  }

  @Test mutating func onlyTheSameRequestContinues() throws {
    let request = RebootRequest(updates: true)
    survey.cluster.upgrade.between.command = "healthy"
    survey.rebootRecord = RebootRecord(request, pending: ["a", "z"], after: nil)
    survey.rebootRecord?.boots["z"] = "former"
    #expect(try reboots(request) == ["a"])
    #expect(try steps(request).first == "z wait until the node is back")
    #expect(try reboots().count == 6)
  }

  @Test mutating func aRunEndsWhenItsLastHostHasLeftTheSpec() throws {
    let request = RebootRequest()
    survey.rebootRecord = RebootRecord(request, pending: ["gone"], after: nil)
    let steps = try Planner.plan(request, survey).steps
    #expect(steps.map(\.action) == [.recordReboots(request, pending: [])])
  }

  @Test mutating func aRunWithoutHostsUncordonsWhatTheFormerOneLeft() throws {
    survey.rebootRecord = RebootRecord(RebootRequest(), pending: ["x"], after: nil)
    survey.nodes?[0].isCordonedByRun = true
    #expect(try steps(RebootRequest(isIfNeeded: true)) == ["x uncordon"])
  }

  @Test mutating func anotherRequestDoesNotPassTheHostAtWhichARunStopped() throws {
    survey.baselines["z"] = Baseline(.reboot)
    survey.baselines["z"]?.harms = ["it burns"]
    #expect(
      try steps(RebootRequest(hosts: ["x"])).first == "z wait until it is no worse than before"
    )
    #expect(try reboots().first == "z")
  }

  /// The node of `z` is Ready and has its pods; an earlier run has drained `y`.
  @Test(arguments: [
    (["z"], [String]()), (["x", "z"], ["z", "x"]), (["y", "z"], ["z"]),
    ([], ["z", "x", "b", "c", "a"]),
  ])
  mutating func aHarmedHostWaitsUnlessItIsNamedAlone(hosts: [String], waiting: [String]) throws {
    survey.cluster.upgrade.between.command = "healthy"
    survey.cluster.upgrade.maxUnavailable = 2
    survey.baselines["z"] = Baseline(.spec)
    survey.baselines["z"]?.harms = ["it burns"]
    survey.nodes?[1].isCordonedByRun = true
    let steps = try Planner.plan(RebootRequest(hosts: hosts), survey).steps
    for action in [Step.Action.awaitCommand("healthy"), .noteReplicas(isRepair: false)] {
      let found = steps.filter { $0.action == action }.flatMap(\.hosts)
      #expect(found == waiting.filter { action == .awaitCommand("healthy") || $0 >= "x" })
    }
  }

  @Test mutating func twoHarmedHostsCanBeRepairedInTurn() throws {
    survey.cluster.upgrade.between.command = "healthy"
    for host in ["x", "y", "z"] { survey.baselines[host] = Baseline(.spec) }
    for host in ["y", "z"] { survey.baselines[host]?.harms = ["it burns"] }
    let hint = "y, z: upgrade.between must hold first; to repair a harmed host, name only that one"
    #expect(try Planner.plan(RebootRequest(), survey).warnings.contains(hint))

    let plan = try Planner.plan(RebootRequest(hosts: ["y"]), survey)
    #expect(plan.steps.filter { $0.action == .wait(.noWorse) }.flatMap(\.hosts) == ["x", "y"])
    #expect(!plan.warnings.contains { $0.contains("upgrade.between") })
  }

  @Test mutating func aHarmedHostWaitsIfNoOtherNeedsAReboot() throws {
    survey.cluster.upgrade.between.command = "healthy"
    survey.baselines["z"] = Baseline(.spec)
    survey.baselines["z"]?.harms = ["it burns"]
    survey.facts["z"]?.rebootReasons = [.kernel(release: "7")]
    let steps = try Planner.plan(RebootRequest(isIfNeeded: true), survey).steps
    #expect(steps.filter { $0.action == .awaitCommand("healthy") }.flatMap(\.hosts) == ["z"])
  }

  @Test mutating func switchesAndThisMachineAreLeftOut() throws {
    survey.cluster.hosts[3].ssh = nil
    survey.cluster.hosts[4].profile = .eos
    #expect(try reboots() == ["z", "b", "c", "a"])
    #expect(try Planner.plan(RebootRequest(), survey).warnings.count == 2)
    #expect(try reboots(RebootRequest(hosts: ["x", "a"])) == ["a", "x"])
    let survey = survey
    #expect(throws: Failures.self) { try Planner.plan(RebootRequest(hosts: ["y"]), survey) }
  }

  @Test(arguments: [("b", "etcd"), ("b", "kube-apiserver"), ("x", "kubelet")])
  mutating func aHostWaitsForTheEndOfItsTakeover(host: String, program: String) throws {
    survey.facts[host]?.listening = [ListeningPort(port: 1, program: program)]
    // A pod in the host's network.
    survey.facts["y"]?.listening = [ListeningPort(port: 1, program: "etcd")]
    #expect(try reboots().count == 6)
    survey.manifests[host]?.removeAll { $0.id.service == program }
    #expect(try reboots() == ["x", "y", "z", "b", "c", "a"].filter { $0 != host })
    let survey = survey
    #expect(throws: Failures.self) { try Planner.plan(RebootRequest(hosts: [host]), survey) }
  }

  @Test mutating func aMemberOutsideTheSpecMakesTheQuorumUnknown() throws {
    survey.givenMembers.members = ["a", "b", "c", "d"].map {
      EtcdMember(id: $0, name: $0, peerURLs: [])
    }
    #expect(try reboots(RebootRequest(hosts: ["x"])) == ["x"])
    let survey = survey
    #expect(throws: Failures.self) { try Planner.plan(RebootRequest(), survey) }
  }

  static let releases: [(String, String?, Bool, Bool)] = [
    ("2023", nil, true, true), ("2023", "2023.6.20241031", false, true),
    ("2023", "latest", false, false), ("2", nil, false, false),
  ]

  @Test(arguments: [false, true])
  mutating func microOSRebootsButIsNotUpdated(updates: Bool) {
    survey.facts["x"]?.packageManager = .zypper
    survey.facts["x"]?.readOnlyFolders = ["/usr"]
    let faults = RebootChoice(survey: survey, request: RebootRequest(updates: updates)).faults
    #expect(faults.compactMap(\.host) == (updates ? ["x"] : []))
  }

  @Test(arguments: releases)
  mutating func amazonLinuxNeedsARelease(
    version: String,
    release: String?,
    isRefused: Bool,
    warns: Bool
  ) throws {
    var system = SystemSettings()
    system.dnfRelease = release
    survey.facts["x"]?.osID = "amzn"
    survey.facts["x"]?.osVersion = version
    survey.facts["x"]?.system = system
    let request = RebootRequest(updates: true)
    let faults = RebootChoice(survey: survey, request: request).faults
    #expect(faults.compactMap(\.host) == (isRefused ? ["x"] : []))
    #expect(try reboots().count == 6)

    survey.rebootRecord = RebootRecord(request, pending: ["x"], after: nil)
    let warnings = try Planner.plan(request, survey).warnings
    #expect(warnings.contains { $0.contains("releasever") } == warns)
  }
}
