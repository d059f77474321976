// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Facts
import Spec
import Testing
import Values

@testable import Planner
@testable import Resources

/// The steps that follow from an observed state.
@Suite struct RunOrderTests {
  private static func change(_ kind: String, _ name: String, _ action: Change.Action) -> Change {
    Change(id: ResourceID(kind: kind, name: name), action: action, summary: "", reason: "")
  }

  private static let restart = change(Resources.Unit.kind, "kubelet.service", .restart)
  private static let binary = change(Binary.kind, "/usr/local/bin/kubelet", .update)

  private static func configuration(_ old: String, _ new: String) -> Change {
    let file = File(path: RunningNode.config, text: new, reason: "")
    let found = Observation(exists: true, attributes: ["type": "file"], content: Array(old.utf8))
    let desired = [StagedResource(.workers, .file(file))]
    return HostState("a", desired, [file.id: found], [ManifestEntry(id: file.id)]).changes[0]
  }

  /// A running cluster of 1.30 whose worker `a` has `changes`; its kubelets have `minor`.
  private func observedState(_ changes: [Change], isEKS: Bool = false, minor: Int = 30)
    -> ObservedState
  {
    let roles: [(String, Set<Role>)] =
      (isEKS ? [] : [("cp", [.etcd, .controlPlane])]) + [("a", [.worker]), ("b", [.worker])]
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 2)),
        controlPlane: ControlPlaneSpec(eks: isEKS ? EKSSpec() : nil),
        hosts: roles.map { HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: $1) }
      )
    )
    let desired: [Resource] = [
      .unit(Resources.Unit(name: "kubelet.service", reason: "")),
      .file(File(path: "/var/lib/kubelet/config.yaml", text: "", reason: "")),
    ]
    let observed = [Self.restart.id: Observation(exists: true)]
    observedState.hosts = [
      HostState(
        host: "a",
        desired: desired.map { StagedResource(.workers, $0) },
        observed: observed,
        changes: changes
      )
    ]
    observedState.nodes = ["a", "b"].map {
      .init(name: $0, kubelet: KubernetesVersion(1, minor, 1), isReady: true)
    }
    return observedState
  }

  private func steps(_ observedState: ObservedState, _ intent: Intent = .up) throws -> [String] {
    try Planner.plan(observedState, for: intent).steps.compactMap { step in
      step.description.words.map { (step.hosts + [$0]).joined(separator: " ") }
    }
  }

  @Test func theRunWaitsForTheAPIAfterAMemberHasLeft() throws {
    let observedState = observedState([Self.change(Resources.Unit.kind, "etcd.service", .remove)])
    let steps: [Step] = try Planner.plan(observedState, for: .up).steps
    let last: Step? = steps.last { $0.stage == .controlPlane }
    #expect(last?.action == .wait(.apiReady))
    #expect(last?.hosts == ["cp"])
  }

  @Test(arguments: [true, false])
  func controllersRestartForBuiltInRolesAndLeadAgain(lacksRoles: Bool) throws {
    let server = Resources.Unit(name: "kube-apiserver.service", reason: "")
    var manager = Resources.Unit(name: "kube-controller-manager.service", reason: "")
    manager.restartsWith = server.id
    let host = HostState(
      host: "cp",
      desired: [server, manager].map { StagedResource(.controlPlane, .unit($0)) },
      observed: [:],
      changes: [Self.change(Resources.Unit.kind, server.name, .update)]
    )
    var observedState = observedState([])
    observedState.hosts = [lacksRoles ? host.restoringBuiltInRoles() : host]
    let plan = try Planner.plan(observedState, for: .up)
    let restarted = plan.stages.flatMap(\.hosts).flatMap(\.changes).filter { $0.action == .restart }
    #expect(restarted.map(\.id) == (lacksRoles ? [server.id, manager.id] : []))
    let last: Step? = plan.steps.last { $0.stage == .controlPlane }
    #expect(last?.action == .wait(lacksRoles ? .controllersRun : .newCertificate))
  }

  @Test(arguments: [true, false]) func kubeconfigsMayEndWithAControlPlane(hasEndpoint: Bool) {
    var observedState = observedState([
      Self.change(Resources.Unit.kind, "kube-apiserver.service", .remove)
    ])
    var cluster = observedState.cluster
    cluster.controlPlane.endpoint = hasEndpoint ? Endpoint(host: "api.example") : nil
    observedState = observedState.with(cluster)
    #expect(observedState.endingServers == (hasEndpoint ? [] : ["a"]))
  }

  @Test(arguments: [Intent.up, .startRestored], [true, false])
  func theNodeOfAPreviousMachineIsDeletedBeforeTheKubeletStarts(intent: Intent, isNew: Bool) throws
  {
    var observedState = observedState([Self.restart])
    var node = RunningCluster.Node(name: "a")
    node.providerID = "hcloud://9"
    observedState.running = RunningCluster(nodes: [node])
    observedState.facts["a"] = HostFacts(hostname: "a")
    observedState.facts["a"]?.providerID = "hcloud://1"
    var patch = ObjectChange(action: .update, name: "node/a", summary: "", reason: "")
    patch.unregisteredHost = isNew ? "a" : nil
    observedState.objects = [.nodes: [patch]]
    let names: [String] = try Planner.plan(observedState, for: intent).steps.compactMap { step in
      switch step.action {
      // Outside this stage, the state would record the host as removed.
      case .deleteNode(let name, let machine): "\(name) \(machine ?? "") \(step.stage == .workers)"
      case .change: "change"
      default: nil
      }
    }
    #expect(names == (isNew ? ["a 9 true", "change"] : ["change"]))
  }

  @Test(arguments: [true, false]) func aDeletionFollowsTheRollouts(follows: Bool) throws {
    var removal = ObjectChange(action: .remove, name: "deployment/old", summary: "", reason: "")
    removal.phase = .removals
    removal.followsRollouts = follows
    var observedState = observedState([])
    observedState.objects = [.addons: [removal]]
    let words = try steps(observedState).filter {
      $0.contains("rolled out") || $0.hasPrefix("remove")
    }
    #expect(words.first?.contains("rolled out") == follows)
  }

  private static let proxyCases: [([String], [String], String)] = [
    (["a", "b"], [], "change a, check a, change b, check b"),
    // A run has failed or was interrupted after the first node.
    (["b"], [], "check a, change b, check b"),
    (["b"], ["a"], "change b, check b"),
    ([], [], ""),
  ]

  @Test(arguments: proxyCases)
  func kubeProxyLeavesOnlyWhileServicesWork(_ having: [String], _ dead: [String], _ order: String)
    throws
  {
    var observedState = observedState([
      Self.change(Resources.Unit.kind, "kube-proxy.service", .remove)
    ])
    let first = try #require(observedState.hosts.first)
    observedState.hosts = having.map {
      HostState(host: $0, desired: first.desired, observed: first.observed, changes: first.changes)
    }
    for host in dead { observedState.skipped[host] = Failure(.unreachable, "no route") }
    let found = try Planner.plan(observedState, for: .up).steps.compactMap { step -> String? in
      if case .change = step.action { return "change \(step.hosts.joined())" }
      return step.action == .wait(.servicesWork) ? "check \(step.hosts.joined())" : nil
    }
    #expect(found.joined(separator: ", ") == order)
  }

  @Test(arguments: [ProxyMode.none, .iptables], [false, true])
  func aFailedCheckOfServicesIsRepeated(mode: ProxyMode, hasChanges: Bool) throws {
    var observedState = observedState(hasChanges ? [Self.restart] : [])
    observedState.cluster.network.proxyMode = mode
    observedState.uncheckedServices = ["b"]
    let both: [Step.Action] = [.wait(.servicesWork), .record(.servicesChecked)]
    let steps = try Planner.plan(observedState, for: .up).steps.filter { both.contains($0.action) }
    #expect(steps.map(\.action) == (mode == .none ? both : [both[1]]))
    #expect(steps.allSatisfy { $0.hosts == ["b"] })
  }

  /// The steps if etcd on `cp` restarts, also for `changes`.
  private func memberSteps(_ changes: [Change], _ edit: (inout EtcdObservation) -> Void) throws
    -> [String]
  {
    var observedState = observedState([])
    var found = EtcdObservation()
    found.hasData = ["cp": true]
    found.healthy = ["cp"]
    found.disks["cp"] = EtcdDisk(cluster: "1", member: 1)
    found.members = [EtcdMember(id: "1", name: "cp", peerURLs: ["https://0.0.0.1:2380"])]
    edit(&found)
    observedState.etcd = try EtcdPlan(observedState.cluster, found)
    let restart = Self.change(Resources.Unit.kind, "etcd.service", .restart)
    let stage = PlannedStage(
      stage: .etcd,
      batches: [[HostPlan(host: "cp", changes: changes + [restart])]]
    )
    return RunOrder(observedState, [stage], isRestored: false).changes.compactMap(
      \.description.words
    )
  }

  @Test(arguments: [false, true]) func aFullEtcdGetsItsFlagsFirst(isUpgrade: Bool) throws {
    let steps = try memberSteps(isUpgrade ? [Self.binary] : []) { $0.isFull = true }
    let disarm = "disarm the alarm NOSPACE"
    let wait = "wait until etcd is healthy"
    let order = isUpgrade ? [disarm, "change", wait] : ["change", disarm, wait]
    #expect(steps.filter(order.contains) == order)
  }

  @Test(arguments: [
    (14, 9, true), (15, 16, true), (3, 32, false), (3900, 4096, true), (3000, 4096, false),
  ])
  func healingMustWinRoom(size: Int, quota: Int, fails: Bool) {
    #expect((EtcdQuota(size: size << 20, quota: quota << 20).fault(on: "a") != nil) == fails)
  }

  @Test func noStepOfAMoveFollowsItself() throws {
    let steps = try memberSteps([]) { $0.members[0].peerURLs = ["https://0.0.0.9:2380"] }
    #expect(steps.prefix(2) == ["give the member its new address", "change"])
  }

  @Test(arguments: [Intent.up, .renew], [[], [restart]])
  func noRunEndsWithABrokenEndpoint(intent: Intent, changes: [Change]) throws {
    var observedState = observedState(changes)
    observedState.route = []
    #expect(try !Planner.plan(observedState, for: intent).meetsDamage)
    observedState.isEndpointBroken = true
    #expect(try Planner.plan(observedState, for: intent).meetsDamage)
  }

  @Test(arguments: [("0.0.0.9", false, true), ("0.0.0.9", true, false), ("0.0.0.1", false, false)])
  func anEndpointMustMoveWithItsHost(endpoint: String, keepsIt: Bool, isRefused: Bool) throws {
    var observedState = observedState([])
    observedState.cluster.controlPlane.endpoint = Endpoint(host: endpoint)
    observedState.previousAddresses["cp"] = IPAddress(raw: 9)
    observedState.facts["cp"] = HostFacts(
      hostname: "cp",
      addresses: keepsIt ? [IPAddress(raw: 9)] : []
    )
    let faults = try PreflightCheck.failures(.hosts, of: observedState, for: .up)
    #expect(faults.contains { $0.what.hasSuffix("is the previous address of cp") } == isRefused)
  }

  @Test(arguments: [true, false]) func theLastAPIServerRestartsOnlyToRenew(renews: Bool) throws {
    var observedState = observedState([])
    observedState.cluster.hosts[2].roles = [.controlPlane]
    observedState.skipped["b"] = Failure(.unreachable, "no route")
    observedState.running = RunningCluster(
      releases: ["cp": observedState.cluster.kubernetes.version],
      nodes: []
    )
    var file = File(path: "/file", text: "", reason: "")
    file.isCredential = renews
    let desired: [Resource] = [
      .file(file), .unit(Resources.Unit(name: "kube-apiserver.service", reason: "")),
    ]
    observedState.hosts[0] = HostState(
      host: "cp",
      desired: desired.map { StagedResource(.controlPlane, $0) },
      observed: [:],
      changes: [
        Self.change(File.kind, "/file", .update),
        Self.change(Resources.Unit.kind, "kube-apiserver.service", .restart),
      ]
    )
    let plan = try? Planner.plan(observedState, for: .up)
    let warning = "the API pauses while its last server, on cp, restarts"
    #expect(renews ? plan?.warnings.last == warning : plan == nil)
  }

  @Test func upgradeBetweenComesBeforeTheDrainAndHoldsUpNoRepair() throws {
    var observedState = observedState([Self.binary, Self.restart], minor: 29)
    observedState.cluster.upgrade.between.command = "healthy"
    let wait = "a wait until `healthy` succeeds"
    #expect(try !steps(observedState).contains(wait), "the API is down")
    observedState.running = RunningCluster()
    let listed = observedState.nodes
    observedState.running?.nodes = listed
    let all = try steps(observedState)
    #expect(try #require(all.firstIndex(of: wait)) < #require(all.firstIndex(of: "a drain")))
    var drained = observedState
    var broken = observedState
    var changed = observedState
    drained.nodes?[0].isCordonedByRun = true
    broken.running?.nodes?[0].isReady = false
    changed.changedWorkers = ["a"]
    for repair in [drained, broken, changed] { #expect(try !steps(repair).contains(wait)) }
  }

  @Test func aCordonedNodeStillWaitsBeforeItLosesItsRole() {
    var observedState = observedState([])
    observedState.cluster.upgrade.between.command = "healthy"
    observedState.nodes?[0].isCordonedByRun = true
    observedState.running = RunningCluster(nodes: observedState.nodes)
    let removal = Self.change(Resources.Unit.kind, "kubelet.service", .remove)
    let waits = observedState.between(
      before: [HostPlan(host: "a", changes: [removal])],
      in: .workers
    )
    #expect(waits.map(\.action) == [.awaitCommand("healthy")])
  }

  @Test(arguments: [
    (true, "awaitCommand d,noteReplicas d,drain d,wait d,awaitCommand cd"),
    (false, "podsStay d,awaitCommand c"),
  ])
  func eachWorkingNodeWaitsBeforeItLeaves(isReady: Bool, second: String) {
    var observedState = observedState([])
    observedState.cluster.upgrade.between.command = "healthy"
    observedState.etcdRecord = observedState.etcdRecord.after(.serve)
    let manifest = [ManifestEntry(id: Self.restart.id)]
    for name in ["c", "d"] {
      let host = HostSpec(name: name, ssh: nil, nodeIP: IPAddress(raw: 2), roles: [.worker])
      observedState.nodes?.append(.init(name: name, isReady: name == "c" || isReady))
      observedState.departures.append(
        HostRemoval(host, facts: HostFacts(hostname: name), recorded: nil, manifest: manifest)
      )
    }
    let order = Removal(observedState).departure.map {
      "\($0.description.name) \($0.hosts.joined())"
    }
    let wanted = "awaitCommand c,noteReplicas c,drain c,wait c,\(second),reset cd"
    #expect(order.joined(separator: ",").contains(wanted))
    #expect(!Removal(observedState).steps.contains { $0.action == .awaitCommand("healthy") })
  }

  @Test(
    arguments: [
      (
        nil, "https://example.com/a",
        "download cp,change cp a,sendBinaries cp,download a,change cp,sendBinaries a,change a"
      ),
      (nil, nil, "sendBinaries cp a,change cp a,change cp,change a"),
      ("test", "https://example.com/a", "sendBinaries cp a,change cp a,change cp,change a"),
    ] as [(String?, String?, String)]
  )
  func onlyNewHostsDownloadWhileTheyChange(cluster: String?, url: String?, order: String) {
    var observedState = observedState([])
    observedState.facts["a"] = HostFacts(hostname: "a", manifestCluster: cluster)
    observedState.hosts = [("cp", Stage.etcd), ("a", .workers)].map { host, stage in
      let file = Resource.file(File(path: "/etc/a", text: "", reason: ""))
      let binary = Resource.binary(
        Binary(path: "/a", digest: Digest(of: ""), size: 1, source: "", url: url, reason: "")
      )
      return HostState(
        host: host,
        desired: [StagedResource(.prepare, file), StagedResource(stage, binary)],
        observed: [:],
        changes: [file, binary].map { Self.change($0.id.kind, $0.id.name, .create) }
      )
    }
    let stages = Planner.stages(hosts: observedState.hosts, objects: [:])
    let steps = RunOrder(observedState, stages, isRestored: false).changes
      .filter { ["download", "sendBinaries", "change"].contains($0.description.name) }
      .map { ([$0.description.name] + $0.hosts).joined(separator: " ") }
    #expect(steps.joined(separator: ",") == order)
  }

  @Test(
    arguments: [
      (.download, "https://example.com/a", 2000, "sendBinaries downloadAhead change"),
      (.download, "https://example.com/a", 1100, "sendBinaries change"),
      (.download, nil, 2000, "sendBinaries change"),
      (.upload, "https://example.com/a", 2000, "sendBinaries change"),
    ] as [(ArtifactsSpec.Delivery, String?, Int, String)]
  )
  func hostsWithSpaceDownloadTheNextUpgrade(
    way: ArtifactsSpec.Delivery,
    url: String?,
    freeMiB: Int,
    order: String
  ) throws {
    var observedState = observedState([Self.binary, Self.restart])
    observedState.cluster.artifacts.delivery = way
    observedState.facts["a"] = HostFacts(hostname: "a", manifestCluster: "test")
    observedState.facts["a"]?.freeMiB = freeMiB
    observedState.nextBinaries["a"] = [
      Binary(path: "/a", digest: Digest(of: ""), size: 100 << 20, source: "", url: url, reason: "")
    ]
    let stages = Planner.stages(hosts: observedState.hosts, objects: [:])
    let names = RunOrder(observedState, stages, isRestored: false).changes.map {
      $0.description.name
    }
    .filter { ["downloadAhead", "sendBinaries", "change"].contains($0) }
    #expect(names.joined(separator: " ") == order)
  }

  @Test func thePrintedStepsAreThoseOfTheJSON() throws {
    var observedState = observedState([Self.binary, Self.restart], minor: 29)
    observedState.givenMoves.pods = ["a": 3]
    let plan = try Planner.plan(observedState, for: .up)
    #expect(
      PlanText.render(plan, .brief).contains(
        """
          pods move to other nodes first: 3 from a
          in this order
            a: send the binaries
            cp: wait until all nodes are connected
            a: drain, change, wait until the node is registered, the node is Ready again,
              it passes its health check, uncordon, wait until the pods are ready again

        At the end
            a: wait until the node is Ready
            wait until all workloads are rolled out

        """
      )
    )
    let json = try #require(JSONValue.parse(Array(try JSONEncoder().encode(plan))))
    #expect(
      json["steps"]?.array.compactMap { $0["step"]?.string }.joined(separator: " ")
        == "record sendBinaries begin wait noteReplicas drain noteHealth noteBaseline record change wait wait wait uncordon wait wait wait record"
    )
    #expect(json["next"]?.string == "done" && json["stages"]?.array.count == 1)
  }

  @Test(
    "a change of the kubelet's settings shows its drain, also on EKS",
    arguments: [
      ("maxPods: 29\n", "maxPods: 17\n", true), ("", "maxPods: 61\n", true),
      ("", "maxPods: 110\n", false),
      ("cgroupDriver: \"cgroupfs\"\n", "cgroupDriver: \"systemd\"\n", true),
      ("cgroupDriver: systemd\n", "cgroupDriver: \"systemd\"\n", false),
      ("maxPods: 9\na: 1\n", "a: 2\nmaxPods: 9\n", false), ("x:\n  maxPods: 9\n", "x: {}\n", false),
    ],
    [true, false]
  )
  func settings(_ file: (old: String, new: String, drains: Bool), isEKS: Bool) throws {
    let found = try steps(
      observedState([Self.configuration(file.old, file.new), Self.restart], isEKS: isEKS)
    )
    #expect(found.contains("a drain") == file.drains && found.contains("a uncordon") == file.drains)
  }

  @Test func onlyAnotherMinorDrainsAndOnlyIfPodsCanMove() throws {
    func drains(minor: Int = 29, _ edit: (inout ObservedState) -> Void) throws -> Bool {
      var observedState = observedState([Self.binary, Self.restart], minor: minor)
      edit(&observedState)
      return try steps(observedState).contains("a drain")
    }
    #expect(try drains { _ in })
    #expect(try !drains(minor: 30) { _ in })
    #expect(try !drains { $0.cluster.upgrade.pods = .stay })
    #expect(try !drains { $0.nodes?[1].taints = ["dedicated:NoSchedule"] })
    // This run may repair the API, or wait for the other node.
    #expect(try drains { $0.nodes = nil })
    #expect(try !drains { $0.nodes?[1].isReady = false })
    #expect(
      try drains {
        $0.nodes?[1].isReady = false
        $0.changedWorkers = ["b"]
      }
    )
  }

  @Test(
    arguments: [([], "noteReplicas drain"), (["a"], "noteReplicas drain wait")]
      as [([String], String)]
  )
  func onlyPodsOfLeavingNodesAreAwaitedAtOnce(leaving: [String], order: String) {
    let drain: [Step] = on(["a"], .drain(Drain(nodes: ["a": .restart], leaving: [])))
    let steps: [Step] = observedState([]).countingReplicas(around: drain, leaving: leaving)
    #expect(steps.map(\.description.name).joined(separator: " ") == order)
  }

  @Test func aPlanSaysWhyPodsStay() throws {
    var observedState = observedState([Self.binary, Self.restart], minor: 29)
    observedState.nodes?[1].isSchedulable = false
    #expect(try steps(observedState).contains("a pods stay, because no other node can take them"))
    let warning = "the pods of a stay, because no other node can take them"
    #expect(try Planner.plan(observedState, for: .up).warnings == [warning])
  }

  @Test(arguments: [([], ["a", "bc"]), (["own"], ["a", "b", "c"])] as [(Set<String>, [String])])
  func aBatchLeavesANodeForThePods(taints: Set<String>, batches: [String]) throws {
    var observedState = observedState([Self.binary, Self.restart], minor: 29)
    observedState.cluster.upgrade.maxUnavailable = 2
    observedState.nodes?[0].taints = taints
    observedState.nodes?.append(.init(name: "c", isReady: true))
    for name in ["b", "c"] {
      var host = observedState.hosts[0]
      host.host = name
      observedState.hosts.append(host)
    }
    let drains = try Planner.plan(observedState, for: .up).steps.filter {
      $0.description.name == "drain"
    }
    #expect(drains.map { $0.hosts.joined() } == batches)
  }

  @Test func anInterruptedRunIsFinishedBeforeTheNextNode() throws {
    var observedState = observedState([Self.binary, Self.restart], minor: 29)
    observedState.changedWorkers = ["a", "b"]
    observedState.nodes?[1].isSchedulable = false
    observedState.nodes?[1].isCordonedByRun = true
    let before = try steps(observedState).prefix { $0 != "a drain" }.filter { $0.hasPrefix("b ") }
    #expect(before == ["b wait until the node is Ready after the last run", "b uncordon"])
  }

  @Test(arguments: [("a", false), ("b", true)])
  func nodesThatNoStepCheckedAreCheckedBeforeTheyChange(_ host: String, _ waits: Bool) throws {
    var observedState = observedState([Self.restart])
    var patch = ObjectChange(action: .update, name: "node/\(host)", summary: "", reason: "")
    patch.host = host
    observedState.objects = [.nodes: [patch]]
    let steps = try Planner.plan(observedState, for: .up).steps.filter { $0.stage == .nodes }
    #expect(steps.contains { $0.action == .wait(.registered) && $0.hosts == [host] } == waits)
  }

  @Test(arguments: [true, false])
  func newAWSCredentialsAreTriedUnlessTheKubeletRestarts(_ restarts: Bool) throws {
    let file = File(path: "/etc/kubernetes/aws-config", text: "", reason: "")
    var observedState = observedState(
      [Self.change(File.kind, file.path, .update)] + (restarts ? [Self.restart] : []),
      isEKS: true
    )
    observedState.hosts[0].desired.append(StagedResource(.workers, .file(file)))
    #expect(
      try steps(observedState).contains("a wait until EKS accepts the credentials") == !restarts
    )
  }

  @Test func aPlanSaysWhatFollowsIt() throws {
    var observedState = observedState([Self.restart])
    observedState.givenComparison.isPartial = true
    let repair = try Planner.plan(observedState, for: .up)
    #expect(repair.next == .afterRepair)
    #expect(try Planner.plan(observedState, for: .up, after: [repair]).next == .done)
    observedState.later = [LaterUpgrade(observedState)]
    let upgrade = try Planner.plan(observedState, for: .up)
    #expect(upgrade.next == .upgrade)
    #expect(throws: Failure.self) { try Planner.plan(observedState, for: .up, after: [upgrade]) }
    observedState.lostNodes = ["gone"]
    let removal = try Planner.plan(observedState, for: .up)
    #expect(removal.next == .afterDepartures)
    #expect(try Planner.plan(observedState, for: .up, after: [removal]).next == .upgrade)
  }

  @Test(arguments: [(true, ["a b", "objects"]), (false, ["a", "objects", "b"])])
  func stoppedKubeletsStartTogetherBeforeObjects(wasNode: Bool, order: [String]) {
    let changes: [Change] = [
      Self.binary, Self.change(Resources.Unit.kind, "containerd.service", .restart),
      Self.change(Resources.Unit.kind, "kubelet.service", .start),
    ]
    var observedState = observedState(changes)
    let observed = [Self.restart.id: Observation(exists: wasNode)]
    observedState.hosts.append(
      HostState(host: "b", desired: [], observed: observed, changes: changes)
    )
    observedState.drainBlocker = .restore
    let binding = ObjectChange(action: .update, name: "binding", summary: "", reason: "")
    let batches: [[HostPlan]] = ["a", "b"].map { [HostPlan(host: $0, changes: changes)] }
    let stages: [PlannedStage] = [
      PlannedStage(stage: .objects, objects: [binding]),
      PlannedStage(stage: .workers, batches: batches),
    ]
    let found: [String] = RunOrder(observedState, stages, isRestored: true).start.compactMap {
      step in
      switch step.action {
      case .change: step.hosts.joined(separator: " ")
      case .objects: "objects"
      default: nil
      }
    }
    #expect(found == order)
  }

  @Test func theIntentChoosesStepsAndRefusals() throws {
    let changing = observedState([Self.restart])
    #expect(try steps(changing, .startRestored).contains("delete the nodes that are lost"))
    #expect(throws: Failure.self) { try steps(changing, .rotate) }
    #expect(try Planner.plan(observedState([]), for: .rotate).isEmpty)
  }
}
