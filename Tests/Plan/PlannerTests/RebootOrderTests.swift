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
  private var observedState: ObservedState = {
    let hosts = ["a", "b", "c", "x", "y", "z"].map { name in
      HostSpec(
        name: name,
        ssh: SSHSpec(address: name),
        nodeIP: IPAddress(raw: 1),
        roles: name < "x" ? [.etcd, .controlPlane] : [.worker]
      )
    }
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 2)),
        controlPlane: ControlPlaneSpec(),
        hosts: hosts
      )
    )
    for name in hosts.map(\.name) {
      var facts = HostFacts(hostname: name, manifestCluster: "test")
      facts.bootID = "first"
      facts.packageManager = .apt
      observedState.facts[name] = facts
      let units = name < "x" ? ["etcd", "kube-apiserver"] : ["kubelet", "kube-proxy"]
      observedState.manifests[name] = units.map {
        ManifestEntry(id: ResourceID(kind: Unit.kind, name: "\($0).service"))
      }
    }
    observedState.givenMembers.leader = "a"
    observedState.nodes = ["x", "y", "z"].map { .init(name: $0, isReady: true) }
    return observedState
  }()

  private func steps(_ request: RebootRequest) throws -> [String] {
    try Planner.plan(request, observedState).steps.compactMap { step in
      step.description.words.map { "\(step.hosts.joined()) \($0)" }
    }
  }

  private func reboots(_ request: RebootRequest = RebootRequest()) throws -> [String] {
    try Planner.plan(request, observedState).steps.filter { $0.description.name == "reboot" }
      .map { $0.hosts.joined() }
  }

  @Test mutating func oneWorkerIsFirstAndTheLeaderLast() throws {
    observedState.cluster.upgrade.maxUnavailable = 5
    #expect(try reboots() == ["x", "yz", "b", "c", "a"])
  }

  @Test mutating func nodesThatNeedEachOtherDoNotRebootTogether() throws {
    observedState.cluster.upgrade.maxUnavailable = 2
    observedState.nodes?[0].taints = ["own"]
    #expect(try reboots() == ["x", "y", "z", "b", "c", "a"])
    #expect(Planner.drainedNodes(RebootRequest(), observedState) == ["x", "y", "z"])
  }

  @Test(arguments: [Drain.Blocker.unwanted, .noTaker, .notReady, .forbidden])
  mutating func noDrainIsPromisedThatCannotHappen(_ blocker: Drain.Blocker) throws {
    switch blocker {
    case .unwanted: observedState.cluster.upgrade.pods = .stay
    case .noTaker: observedState.nodes?.removeLast(2)
    case .notReady: observedState.nodes?[0].isReady = false
    case .forbidden, .noAPI, .restore: observedState.drainBlocker = blocker
    }
    let plan = try Planner.plan(RebootRequest(hosts: ["x"]), observedState)
    #expect(plan.steps.drained == [] && plan.steps.staying == ["x": blocker])
    #expect(plan.warnings == ["the pods of x stop with their host, because \(blocker.rawValue)"])
  }

  @Test mutating func theNeedIsKnownOnlyAfterAnUpdate() throws {
    observedState.facts["y"]?.rebootReasons = [.kernel(release: "7")]
    #expect(try reboots(RebootRequest(isIfNeeded: true)) == ["y"])
    #expect(
      try steps(RebootRequest(hosts: ["x"], isIfNeeded: true, updates: true)) == [
        "abc wait until all nodes are connected", "x drain", "x update the packages",
        "x reboot if needed", "x wait until the node is back", "x wait until kube-proxy has synced",
        "x wait until it passes its health check", "x uncordon",
        "x wait until the pods are ready again",
      ]
    )
  }

  @Test func replicasAreCountedBeforeTheDrain() throws {
    let names = try Planner.plan(RebootRequest(hosts: ["x"]), observedState).steps.map(
      \.description.name
    )
    #expect(names.filter { ["noteReplicas", "drain"].contains($0) } == ["noteReplicas", "drain"])
  }

  @Test(arguments: [(["x"], [String]()), (["y"], ["y"]), (["x", "y"], ["x", "y"])])
  mutating func onlyARepairDoesNotWait(hosts: [String], waiting: [String]) throws {
    observedState.cluster.upgrade.between.command = "healthy"
    observedState.nodes?[0].isReady = false
    let steps = try Planner.plan(RebootRequest(hosts: hosts), observedState).steps
    #expect(steps.filter { $0.action == .awaitCommand("healthy") }.flatMap(\.hosts) == waiting)
  }

  @Test(arguments: [(["x"], [String]()), (["x", "y"], ["x", "y"])])
  mutating func aBusyAPIKeepsTheWaitForReplicas(hosts: [String], waiting: [String]) throws {
    observedState.nodes = nil
    let plan = try Planner.plan(RebootRequest(hosts: hosts), observedState)
    #expect(plan.warnings.contains { $0.hasSuffix("name only that host") } != waiting.isEmpty)
    let counts = plan.steps.filter { $0.action == .noteReplicas(isRepair: false) }
    #expect(counts.flatMap(\.hosts) == waiting)
  }

  @Test mutating func anEditOfTheRolesDoesNotCount() throws {
    observedState.cluster.hosts[1].roles = [.worker]
    #expect(
      try steps(RebootRequest(hosts: ["b"])) == [
        "b wait until etcd has quorum without it", "ac wait until the API server is ready",
        "b reboot", "b wait until etcd is healthy", "b wait until the API server is ready",
        "b wait until it passes its health check",
      ]
    )
  }

  @Test mutating func onlyTheSameRequestContinues() throws {
    let request = RebootRequest(updates: true)
    observedState.cluster.upgrade.between.command = "healthy"
    observedState.rebootRecord = RebootRecord(request, pending: ["a", "z"], after: nil)
    observedState.rebootRecord?.boots["z"] = "former"
    #expect(try reboots(request) == ["a"])
    #expect(try steps(request).first == "z wait until the node is back")
    #expect(try reboots().count == 6)
  }

  /// Only a was told to reboot, d is not healthy, and all but c have booted since.
  @Test(arguments: [(false, ["c", "d"]), (true, ["b", "c", "d"])])
  func aHostThatHasBootedByOtherMeansIsFinished(updates: Bool, left: [String]) {
    let request = RebootRequest(updates: updates)
    let first = ["a": "1", "b": "1", "c": "1", "d": "1"]
    var record = RebootRecord(request, pending: first.keys.sorted(), after: nil, present: first)
    record?.boots["a"] = "1"
    let present = ["a": "2", "b": "2", "c": "1"]
    record = RebootRecord(request, pending: first.keys.sorted(), after: record, present: present)
    #expect(record?.without(booted: present)?.pending == left)
    #expect((record?.without(booted: first.mapValues { _ in "3" }) == nil) == !updates)
  }

  @Test mutating func aRunEndsWhenItsLastHostHasLeftTheSpec() throws {
    let request = RebootRequest()
    observedState.rebootRecord = RebootRecord(request, pending: ["gone"], after: nil)
    let steps = try Planner.plan(request, observedState).steps
    #expect(steps.map(\.action) == [.recordReboots(request, pending: [])])
  }

  @Test mutating func aRunWithoutHostsUncordonsWhatThePreviousOneLeft() throws {
    observedState.rebootRecord = RebootRecord(RebootRequest(), pending: ["x"], after: nil)
    observedState.nodes?[0].isCordonedByRun = true
    #expect(try steps(RebootRequest(isIfNeeded: true)) == ["x uncordon"])
  }

  @Test mutating func anotherRequestDoesNotPassTheHostAtWhichARunStopped() throws {
    observedState.baselines["z"] = Baseline(.reboot)
    observedState.baselines["z"]?.harms = ["it burns"]
    #expect(
      try steps(RebootRequest(hosts: ["x"])).first == "z wait until it passes its health check"
    )
    #expect(try reboots().first == "z")
  }

  /// The node of `z` is Ready and has its pods; an earlier run has drained `y`.
  @Test(arguments: [
    (["z"], [String]()), (["x", "z"], ["z", "x"]), (["y", "z"], ["z"]),
    ([], ["z", "x", "b", "c", "a"]),
  ])
  mutating func aRegressedHostWaitsUnlessItIsNamedAlone(hosts: [String], waiting: [String]) throws {
    observedState.cluster.upgrade.between.command = "healthy"
    observedState.cluster.upgrade.maxUnavailable = 2
    observedState.baselines["z"] = Baseline(.spec)
    observedState.baselines["z"]?.harms = ["it burns"]
    observedState.nodes?[1].isCordonedByRun = true
    let steps = try Planner.plan(RebootRequest(hosts: hosts), observedState).steps
    for action in [Step.Action.awaitCommand("healthy"), .noteReplicas(isRepair: false)] {
      let found = steps.filter { $0.action == action }.flatMap(\.hosts)
      #expect(found == waiting.filter { action == .awaitCommand("healthy") || $0 >= "x" })
    }
  }

  @Test mutating func twoRegressedHostsCanBeRepairedInTurn() throws {
    observedState.cluster.upgrade.between.command = "healthy"
    for host in ["x", "y", "z"] { observedState.baselines[host] = Baseline(.spec) }
    for host in ["y", "z"] { observedState.baselines[host]?.harms = ["it burns"] }
    let hint = "y, z: upgrade.between must pass first; to repair a broken host, name only that host"
    #expect(try Planner.plan(RebootRequest(), observedState).warnings.contains(hint))

    let plan = try Planner.plan(RebootRequest(hosts: ["y"]), observedState)
    #expect(plan.steps.filter { $0.action == .wait(.noWorse) }.flatMap(\.hosts) == ["x", "y"])
    #expect(!plan.warnings.contains { $0.contains("upgrade.between") })
  }

  @Test mutating func aRegressedHostWaitsIfNoOtherNeedsAReboot() throws {
    observedState.cluster.upgrade.between.command = "healthy"
    observedState.baselines["z"] = Baseline(.spec)
    observedState.baselines["z"]?.harms = ["it burns"]
    observedState.facts["z"]?.rebootReasons = [.kernel(release: "7")]
    let steps = try Planner.plan(RebootRequest(isIfNeeded: true), observedState).steps
    #expect(steps.filter { $0.action == .awaitCommand("healthy") }.flatMap(\.hosts) == ["z"])
  }

  @Test mutating func switchesAndThisMachineAreLeftOut() throws {
    observedState.cluster.hosts[3].ssh = nil
    observedState.cluster.hosts[4].profile = .eos
    #expect(try reboots() == ["z", "b", "c", "a"])
    #expect(try Planner.plan(RebootRequest(), observedState).warnings.count == 2)
    #expect(try reboots(RebootRequest(hosts: ["x", "a"])) == ["a", "x"])
    let observedState = observedState
    #expect(throws: Failures.self) { try Planner.plan(RebootRequest(hosts: ["y"]), observedState) }
  }

  @Test(arguments: [("b", "etcd"), ("b", "kube-apiserver"), ("x", "kubelet")])
  mutating func aHostWaitsForTheEndOfItsTakeover(host: String, binary: String) throws {
    observedState.facts[host]?.listening = [ListeningPort(port: 1, binary: binary)]
    // A pod in the host's network.
    observedState.facts["y"]?.listening = [ListeningPort(port: 1, binary: "etcd")]
    #expect(try reboots().count == 6)
    observedState.manifests[host]?.removeAll { $0.id.service == binary }
    #expect(try reboots() == ["x", "y", "z", "b", "c", "a"].filter { $0 != host })
    let observedState = observedState
    #expect(throws: Failures.self) { try Planner.plan(RebootRequest(hosts: [host]), observedState) }
  }

  @Test mutating func aMemberOutsideTheSpecMakesTheQuorumUnknown() throws {
    observedState.givenMembers.members = ["a", "b", "c", "d"].map {
      EtcdMember(id: $0, name: $0, peerURLs: [])
    }
    #expect(try reboots(RebootRequest(hosts: ["x"])) == ["x"])
    let observedState = observedState
    #expect(throws: Failures.self) { try Planner.plan(RebootRequest(), observedState) }
  }

  static let releases: [(String, String?, Bool, Bool)] = [
    ("2023", nil, true, true), ("2023", "2023.6.20241031", false, true),
    ("2023", "latest", false, false), ("2", nil, false, false),
  ]

  @Test(arguments: [false, true])
  mutating func microOSRebootsButIsNotUpdated(updates: Bool) {
    observedState.facts["x"]?.packageManager = .zypper
    observedState.facts["x"]?.readOnlyFolders = ["/usr"]
    let faults = RebootSelection(
      observedState: observedState,
      request: RebootRequest(updates: updates)
    ).faults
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
    observedState.facts["x"]?.osID = "amzn"
    observedState.facts["x"]?.osVersion = version
    observedState.facts["x"]?.system = system
    let request = RebootRequest(updates: true)
    let faults = RebootSelection(observedState: observedState, request: request).faults
    #expect(faults.compactMap(\.host) == (isRefused ? ["x"] : []))
    #expect(try reboots().count == 6)

    observedState.rebootRecord = RebootRecord(request, pending: ["x"], after: nil)
    let warnings = try Planner.plan(request, observedState).warnings
    #expect(warnings.contains { $0.contains("releasever") } == warns)
  }
}
