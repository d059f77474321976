// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Spec
import Testing
import Values

@testable import Planner
@testable import Resources

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

/// The steps that follow from a survey.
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
  private func survey(_ changes: [Change], isEKS: Bool = false, minor: Int = 30) -> Survey {
    let roles: [(String, Set<Role>)] =
      (isEKS ? [] : [("cp", [.etcd, .controlPlane])]) + [("a", [.worker]), ("b", [.worker])]
    var survey = Survey(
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
    survey.hosts = [
      HostState(
        host: "a",
        desired: desired.map { StagedResource(.workers, $0) },
        observed: observed,
        changes: changes
      )
    ]
    survey.nodes = ["a", "b"].map {
      .init(name: $0, kubelet: KubernetesVersion(1, minor, 1), isReady: true)
    }
    return survey
  }

  private func steps(_ survey: Survey, _ intent: Intent = .up) throws -> [String] {
    try Planner.plan(survey, for: intent).steps.compactMap { step in
      step.description.words.map { (step.hosts + [$0]).joined(separator: " ") }
    }
  }

  @Test(arguments: [true, false]) func kubeconfigsMayEndWithAControlPlane(hasEndpoint: Bool) {
    var survey = survey([Self.change(Resources.Unit.kind, "kube-apiserver.service", .remove)])
    var cluster = survey.cluster
    cluster.controlPlane.endpoint = hasEndpoint ? Endpoint(host: "api.example") : nil
    survey = survey.with(cluster)
    #expect(survey.endingServers == (hasEndpoint ? [] : ["a"]))
  }

  @Test(arguments: [true, false]) func aDeletionFollowsTheRollouts(follows: Bool) throws {
    var removal = ObjectChange(action: .remove, name: "deployment/old", summary: "", reason: "")
    (removal.turn, removal.followsRollouts) = (.removals, follows)
    var survey = survey([])
    survey.objects = [.addons: [removal]]
    let words = try steps(survey).filter { $0.contains("rolled out") || $0.hasPrefix("remove") }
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
    var survey = survey([Self.change(Resources.Unit.kind, "kube-proxy.service", .remove)])
    let first = try #require(survey.hosts.first)
    survey.hosts = having.map {
      HostState(host: $0, desired: first.desired, observed: first.observed, changes: first.changes)
    }
    for host in dead { survey.skipped[host] = Failure(.unreachable, "no route") }
    let found = try Planner.plan(survey, for: .up).steps.compactMap { step -> String? in
      if case .change = step.action { return "change \(step.hosts.joined())" }
      return step.action == .wait(.servicesWork) ? "check \(step.hosts.joined())" : nil
    }
    #expect(found.joined(separator: ", ") == order)
  }

  @Test(arguments: [ProxyMode.none, .iptables], [false, true])
  func aFailedCheckOfServicesIsRepeated(mode: ProxyMode, hasChanges: Bool) throws {
    var survey = survey(hasChanges ? [Self.restart] : [])
    survey.cluster.network.proxyMode = mode
    survey.uncheckedServices = ["b"]
    let both: [Step.Action] = [.wait(.servicesWork), .record(.servicesChecked)]
    let steps = try Planner.plan(survey, for: .up).steps.filter { both.contains($0.action) }
    #expect(steps.map(\.action) == (mode == .none ? both : [both[1]]))
    #expect(steps.allSatisfy { $0.hosts == ["b"] })
  }

  /// The steps if etcd on `cp` restarts, also for `changes`.
  private func memberSteps(_ changes: [Change], _ edit: (inout EtcdObservation) -> Void) throws
    -> [String]
  {
    var survey = survey([])
    var found = EtcdObservation()
    (found.hasData, found.healthy) = (["cp": true], ["cp"])
    found.disks["cp"] = EtcdDisk(cluster: "1", member: 1)
    found.members = [EtcdMember(id: "1", name: "cp", peerURLs: ["https://0.0.0.1:2380"])]
    edit(&found)
    survey.etcd = try EtcdPlan(survey.cluster, found)
    let restart = Self.change(Resources.Unit.kind, "etcd.service", .restart)
    let stage = PlannedStage(
      stage: .etcd,
      batches: [[HostPlan(host: "cp", changes: changes + [restart])]]
    )
    return RunOrder(survey, [stage], isRestored: false).changes.compactMap(\.description.words)
  }

  @Test(arguments: [false, true]) func aFullEtcdGetsItsFlagsFirst(isUpgrade: Bool) throws {
    let steps = try memberSteps(isUpgrade ? [Self.binary] : []) { $0.isFull = true }
    let (disarm, wait) = ("disarm the alarm NOSPACE", "wait until etcd is healthy")
    let order = isUpgrade ? [disarm, "change", wait] : ["change", disarm, wait]
    #expect(steps.filter(order.contains) == order)
  }

  @Test(arguments: [
    (14, 9, true), (15, 16, true), (3, 32, false), (3900, 4096, true), (3000, 4096, false),
  ])
  func healingMustWinRoom(size: Int, quota: Int, fails: Bool) {
    #expect((EtcdRoom(size: size << 20, quota: quota << 20).fault(on: "a") != nil) == fails)
  }

  @Test func noStepOfAMoveFollowsItself() throws {
    let steps = try memberSteps([]) { $0.members[0].peerURLs = ["https://0.0.0.9:2380"] }
    #expect(steps.prefix(2) == ["give the member its new address", "change"])
  }

  @Test(arguments: [Intent.up, .renew], [[], [restart]])
  func noRunEndsWithABrokenEndpoint(intent: Intent, changes: [Change]) throws {
    var survey = survey(changes)
    survey.route = []
    #expect(try !Planner.plan(survey, for: intent).meetsDamage)
    survey.isEndpointBroken = true
    #expect(try Planner.plan(survey, for: intent).meetsDamage)
  }

  @Test(arguments: [("0.0.0.9", false, true), ("0.0.0.9", true, false), ("0.0.0.1", false, false)])
  func anEndpointMustMoveWithItsHost(endpoint: String, keepsIt: Bool, isRefused: Bool) throws {
    var survey = survey([])
    survey.cluster.controlPlane.endpoint = Endpoint(host: endpoint)
    survey.formerAddresses["cp"] = IPAddress(raw: 9)
    survey.facts["cp"] = HostFacts(hostname: "cp", addresses: keepsIt ? [IPAddress(raw: 9)] : [])
    let faults = try Refusal.failures(.hosts, of: survey, for: .up)
    #expect(faults.contains { $0.what.hasSuffix("is the former address of cp") } == isRefused)
  }

  @Test(arguments: [true, false]) func theLastAPIServerRestartsOnlyToRenew(renews: Bool) throws {
    var survey = survey([])
    survey.cluster.hosts[2].roles = [.controlPlane]
    survey.skipped["b"] = Failure(.unreachable, "no route")
    survey.running = RunningCluster(releases: ["cp": survey.cluster.kubernetes.version], nodes: [])
    var file = File(path: "/file", text: "", reason: "")
    file.isCredential = renews
    let desired: [Resource] = [
      .file(file), .unit(Resources.Unit(name: "kube-apiserver.service", reason: "")),
    ]
    survey.hosts[0] = HostState(
      host: "cp",
      desired: desired.map { StagedResource(.controlPlane, $0) },
      observed: [:],
      changes: [
        Self.change(File.kind, "/file", .update),
        Self.change(Resources.Unit.kind, "kube-apiserver.service", .restart),
      ]
    )
    let plan = try? Planner.plan(survey, for: .up)
    let warning = "the API pauses while its last server, on cp, restarts"
    #expect(renews ? plan?.warnings.last == warning : plan == nil)
  }

  @Test func upgradeBetweenComesBeforeTheDrainAndHoldsUpNoRepair() throws {
    var survey = survey([Self.binary, Self.restart], minor: 29)
    survey.cluster.upgrade.between.command = "healthy"
    let wait = "a wait until `healthy` succeeds"
    #expect(try !steps(survey).contains(wait), "the API is down")
    survey.running = RunningCluster()
    let listed = survey.nodes
    survey.running?.nodes = listed
    let all = try steps(survey)
    #expect(try #require(all.firstIndex(of: wait)) < #require(all.firstIndex(of: "a drain")))
    var (drained, broken, changed) = (survey, survey, survey)
    drained.nodes?[0].isCordonedByRun = true
    broken.running?.nodes?[0].isReady = false
    changed.changedWorkers = ["a"]
    for repair in [drained, broken, changed] { #expect(try !steps(repair).contains(wait)) }
  }

  @Test func aCordonedNodeStillWaitsBeforeItLosesItsRole() {
    var survey = survey([])
    survey.cluster.upgrade.between.command = "healthy"
    survey.nodes?[0].isCordonedByRun = true
    survey.running = RunningCluster(nodes: survey.nodes)
    let removal = Self.change(Resources.Unit.kind, "kubelet.service", .remove)
    let waits = survey.between(before: [HostPlan(host: "a", changes: [removal])], in: .workers)
    #expect(waits.map(\.action) == [.awaitCommand("healthy")])
  }

  @Test(arguments: [
    (true, "awaitCommand d,noteReplicas d,drain d,wait d,awaitCommand cd"),
    (false, "podsStay d,awaitCommand c"),
  ])
  func eachWorkingNodeWaitsBeforeItLeaves(isReady: Bool, second: String) {
    var survey = survey([])
    survey.cluster.upgrade.between.command = "healthy"
    survey.etcdRecord = survey.etcdRecord.after(.serve)
    let manifest = [ManifestEntry(id: Self.restart.id)]
    for name in ["c", "d"] {
      let host = HostSpec(name: name, ssh: nil, nodeIP: IPAddress(raw: 2), roles: [.worker])
      survey.nodes?.append(.init(name: name, isReady: name == "c" || isReady))
      survey.departures.append(
        Departure(host, facts: HostFacts(hostname: name), recorded: nil, manifest: manifest)
      )
    }
    let order = Removal(survey).departure.map { "\($0.description.name) \($0.hosts.joined())" }
    let wanted = "awaitCommand c,noteReplicas c,drain c,wait c,\(second),reset cd"
    #expect(order.joined(separator: ",").contains(wanted))
    #expect(!Removal(survey).steps.contains { $0.action == .awaitCommand("healthy") })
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
    var survey = survey([])
    survey.facts["a"] = HostFacts(hostname: "a", manifestCluster: cluster)
    survey.hosts = [("cp", Stage.etcd), ("a", .workers)].map { host, stage in
      let file = Resource.file(File(path: "/etc/a", text: "", reason: ""))
      let program = Resource.binary(
        Binary(path: "/a", digest: Digest(of: ""), size: 1, source: "", url: url, reason: "")
      )
      return HostState(
        host: host,
        desired: [StagedResource(.prepare, file), StagedResource(stage, program)],
        observed: [:],
        changes: [file, program].map { Self.change($0.id.kind, $0.id.name, .create) }
      )
    }
    let stages = Planner.stages(hosts: survey.hosts, objects: [:])
    let steps = RunOrder(survey, stages, isRestored: false).changes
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
    var survey = survey([Self.binary, Self.restart])
    survey.cluster.artifacts.delivery = way
    survey.facts["a"] = HostFacts(hostname: "a", manifestCluster: "test")
    survey.facts["a"]?.freeMiB = freeMiB
    survey.nextBinaries["a"] = [
      Binary(path: "/a", digest: Digest(of: ""), size: 100 << 20, source: "", url: url, reason: "")
    ]
    let stages = Planner.stages(hosts: survey.hosts, objects: [:])
    let names = RunOrder(survey, stages, isRestored: false).changes.map { $0.description.name }
      .filter { ["downloadAhead", "sendBinaries", "change"].contains($0) }
    #expect(names.joined(separator: " ") == order)
  }

  @Test func thePrintedStepsAreThoseOfTheJSON() throws {
    var survey = survey([Self.binary, Self.restart], minor: 29)
    survey.givenMoves.pods = ["a": 3]
    let plan = try Planner.plan(survey, for: .up)
    #expect(
      PlanText.render(plan, .brief).contains(
        """
          pods move to other nodes first: 3 from a
          in this order
            a: send the binaries
            cp: wait until all nodes are connected
            a: drain, change, wait until the node is registered, the node is Ready again,
              it is no worse than before, uncordon, wait until the pods are ready again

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
      survey([Self.configuration(file.old, file.new), Self.restart], isEKS: isEKS)
    )
    #expect(found.contains("a drain") == file.drains && found.contains("a uncordon") == file.drains)
  }

  @Test func onlyAnotherMinorDrainsAndOnlyIfPodsCanMove() throws {
    func drains(minor: Int = 29, _ edit: (inout Survey) -> Void) throws -> Bool {
      var survey = survey([Self.binary, Self.restart], minor: minor)
      edit(&survey)
      return try steps(survey).contains("a drain")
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
    let steps: [Step] = survey([]).countingReplicas(around: drain, leaving: leaving)
    #expect(steps.map(\.description.name).joined(separator: " ") == order)
  }

  @Test func aPlanSaysWhyPodsStay() throws {
    var survey = survey([Self.binary, Self.restart], minor: 29)
    survey.nodes?[1].isSchedulable = false
    #expect(try steps(survey).contains("a pods stay, because no other node can take them"))
    let warning = "the pods of a stay, because no other node can take them"
    #expect(try Planner.plan(survey, for: .up).warnings == [warning])
  }

  @Test(arguments: [([], ["a", "bc"]), (["own"], ["a", "b", "c"])] as [(Set<String>, [String])])
  func aBatchLeavesANodeForThePods(taints: Set<String>, batches: [String]) throws {
    var survey = survey([Self.binary, Self.restart], minor: 29)
    survey.cluster.upgrade.maxUnavailable = 2
    survey.nodes?[0].taints = taints
    survey.nodes?.append(.init(name: "c", isReady: true))
    for name in ["b", "c"] {
      var host = survey.hosts[0]
      host.host = name
      survey.hosts.append(host)
    }
    let drains = try Planner.plan(survey, for: .up).steps.filter { $0.description.name == "drain" }
    #expect(drains.map { $0.hosts.joined() } == batches)
  }

  @Test func anInterruptedRunIsFinishedBeforeTheNextNode() throws {
    var survey = survey([Self.binary, Self.restart], minor: 29)
    survey.changedWorkers = ["a", "b"]
    survey.nodes?[1].isSchedulable = false
    survey.nodes?[1].isCordonedByRun = true
    let before = try steps(survey).prefix { $0 != "a drain" }.filter { $0.hasPrefix("b ") }
    #expect(before == ["b wait until the node is Ready after the last run", "b uncordon"])
  }

  @Test(arguments: [("a", false), ("b", true)])
  func nodesThatNoStepCheckedAreCheckedBeforeTheyChange(_ host: String, _ waits: Bool) throws {
    var survey = survey([Self.restart])
    var patch = ObjectChange(action: .update, name: "node/\(host)", summary: "", reason: "")
    patch.host = host
    survey.objects = [.nodes: [patch]]
    let steps = try Planner.plan(survey, for: .up).steps.filter { $0.stage == .nodes }
    #expect(steps.contains { $0.action == .wait(.registered) && $0.hosts == [host] } == waits)
  }

  @Test(arguments: [true, false])
  func newAWSCredentialsAreTriedUnlessTheKubeletRestarts(_ restarts: Bool) throws {
    let file = File(path: "/etc/kubernetes/aws-config", text: "", reason: "")
    var survey = survey(
      [Self.change(File.kind, file.path, .update)] + (restarts ? [Self.restart] : []),
      isEKS: true
    )
    survey.hosts[0].desired.append(StagedResource(.workers, .file(file)))
    #expect(try steps(survey).contains("a wait until EKS accepts the credentials") == !restarts)
  }

  @Test func aPlanSaysWhatFollowsIt() throws {
    var survey = survey([Self.restart])
    survey.givenComparison.isPartial = true
    let repair = try Planner.plan(survey, for: .up)
    #expect(repair.next == .afterRepair)
    #expect(try Planner.plan(survey, for: .up, after: [repair]).next == .done)
    survey.later = [LaterUpgrade(survey)]
    let upgrade = try Planner.plan(survey, for: .up)
    #expect(upgrade.next == .upgrade)
    #expect(throws: Failure.self) { try Planner.plan(survey, for: .up, after: [upgrade]) }
    survey.lostNodes = ["gone"]
    let removal = try Planner.plan(survey, for: .up)
    #expect(removal.next == .afterDepartures)
    #expect(try Planner.plan(survey, for: .up, after: [removal]).next == .upgrade)
  }

  @Test(arguments: [(true, ["a b", "objects"]), (false, ["a", "objects", "b"])])
  func stoppedKubeletsStartTogetherBeforeObjects(wasNode: Bool, order: [String]) {
    let changes: [Change] = [
      Self.binary, Self.change(Resources.Unit.kind, "containerd.service", .restart),
      Self.change(Resources.Unit.kind, "kubelet.service", .start),
    ]
    var survey = survey(changes)
    let observed = [Self.restart.id: Observation(exists: wasNode)]
    survey.hosts.append(HostState(host: "b", desired: [], observed: observed, changes: changes))
    survey.drainObstacle = .restore
    let binding = ObjectChange(action: .update, name: "binding", summary: "", reason: "")
    let batches: [[HostPlan]] = ["a", "b"].map { [HostPlan(host: $0, changes: changes)] }
    let stages: [PlannedStage] = [
      PlannedStage(stage: .objects, objects: [binding]),
      PlannedStage(stage: .workers, batches: batches),
    ]
    let found: [String] = RunOrder(survey, stages, isRestored: true).start.compactMap { step in
      switch step.action {
      case .change: step.hosts.joined(separator: " ")
      case .objects: "objects"
      default: nil
      }
    }
    #expect(found == order)
  }

  @Test func theIntentChoosesStepsAndRefusals() throws {
    let changing = survey([Self.restart])
    #expect(try steps(changing, .startRestored).contains("delete the nodes that are lost"))
    #expect(throws: Failure.self) { try steps(changing, .rotate) }
    #expect(try Planner.plan(survey([]), for: .rotate).isEmpty)
  }
}
