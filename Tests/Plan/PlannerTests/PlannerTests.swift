// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Resources
import Testing
import Values

@testable import Planner

@Suite struct PlannerTests {
  private func file(_ path: String) -> Resource {
    .file(File(path: path, text: path, reason: "a test needs it"))
  }

  private func unit(_ name: String) -> Resource {
    .unit(.init(name: name, reason: "a test needs it"))
  }

  /// A host with one changed file and one unit a stage.
  private func host(
    _ name: String,
    stage: Stage,
    unit unitName: String,
    runs: Bool,
    changed: Bool = true
  ) -> HostState {
    let desired = [
      StagedResource(stage, file("/etc/\(unitName)")), StagedResource(stage, unit(unitName)),
    ]
    let id = ResourceID(kind: "unit", name: unitName)
    return HostState(
      host: name,
      desired: desired,
      observed: [
        id: Observation(exists: runs, attributes: ["active": runs ? "active" : "inactive"])
      ],
      changes: changed
        ? [
          Change(
            id: ResourceID(kind: "file", name: "/etc/\(unitName)"),
            action: .update,
            summary: "content",
            reason: ""
          ),
          Change(id: id, action: runs ? .restart : .start, summary: "", reason: ""),
        ] : []
    )
  }

  private func plan(
    _ hosts: [HostState],
    objects: [Stage: [ObjectChange]] = [:],
    joining: [String] = [],
    joinLast: Bool = false
  ) -> ClusterPlan {
    ClusterPlan(
      cluster: "test",
      version: "v1.20.2",
      credentials: [],
      stages: Planner.stages(hosts: hosts, objects: objects, joining: joining, joinLast: joinLast)
    )
  }

  @Test func nothingToDoIsAnEmptyPlan() {
    let plan = plan([host("a", stage: .etcd, unit: "etcd.service", runs: true, changed: false)])
    #expect(plan.isEmpty)
    #expect(plan.stages.isEmpty)
  }

  @Test func newMembersStartTogether() {
    let hosts = ["a", "b", "c"].map {
      host($0, stage: .etcd, unit: "etcd.service", runs: false)
    }
    #expect(plan(hosts).stages.map { $0.batches.map { $0.map(\.host) } } == [[["a", "b", "c"]]])
  }

  @Test func membersInStaticPodsChangeOneAtATime() {
    let hosts = ["a", "b", "c"].map { name in
      var state = host(name, stage: .etcd, unit: "etcd.service", runs: false)
      let pod = StaticPod(binary: "etcd", reason: "becomes a service")
      state.desired.append(StagedResource(.etcd, .staticPod(pod)))
      state.changes.append(Change(id: pod.id, action: .remove, summary: "", reason: ""))
      return state
    }
    #expect(
      plan(hosts).stages.map { $0.batches.map { $0.map(\.host) } } == [[["a"], ["b"], ["c"]]]
    )
  }

  @Test func runningMembersChangeOneAtATime() {
    let hosts = ["a", "b", "c"].map { host($0, stage: .etcd, unit: "etcd.service", runs: true) }
    #expect(
      plan(hosts).stages.map { $0.batches.map { $0.map(\.host) } } == [[["a"], ["b"], ["c"]]]
    )
  }

  /// A stopped member changes before running ones, to protect quorum.
  @Test func stoppedMembersComeFirst() {
    let hosts = [
      host("a", stage: .etcd, unit: "etcd.service", runs: true),
      host("b", stage: .etcd, unit: "etcd.service", runs: false),
    ]
    #expect(plan(hosts).stages.map { $0.batches.map { $0.map(\.host) } } == [[["b"], ["a"]]])
  }

  /// Joining hosts come one at a time before running members, unless these have to let them in first.
  ///
  /// Retiring hosts come last.
  @Test(arguments: [(false, ["b", "c", "a"]), (true, ["a", "b", "c"])])
  func joiningHostsComeBeforeRetiringHosts(_ joinLast: Bool, _ order: [String]) {
    var retiring = host("d", stage: .etcd, unit: "etcd.service", runs: false, changed: false)
    retiring.desired = []
    retiring.changes = [file("/etc/etcd.service"), unit("etcd.service")].map {
      Change(id: $0.id, action: .remove, summary: "", reason: "")
    }
    let hosts =
      [retiring]
      + ["a", "b", "c"].map { host($0, stage: .etcd, unit: "etcd.service", runs: $0 == "a") }
    let stages = plan(hosts, joining: ["b", "c"], joinLast: joinLast).stages
    #expect(stages.map(\.stage) == [.etcd, .controlPlane])
    #expect(stages.map { $0.batches.map { $0.map(\.host) } } == [order.map { [$0] }, [["d"]]])
  }

  @Test func memberChangesComeBeforeHosts() {
    let member = ObjectChange(action: .remove, name: "etcd-member/c", summary: "gone", reason: "")
    let plan = plan(
      [host("a", stage: .etcd, unit: "etcd.service", runs: false)],
      objects: [.etcd: [member], .nodes: [member]]
    )
    let lines = PlanText.render(plan, .brief).split(separator: "\n").map(String.init)
    #expect(
      lines.dropFirst().prefix(5) == [
        "Stage 1: etcd", "    - etcd-member/c  gone", "  a",
        "    ~ file:/etc/etcd.service  content",
        "    > unit:etcd.service  ",
      ]
    )
    #expect(lines.contains("    - etcd-member/c  gone"))
  }

  /// A role of the control plane ends after other hosts have taken it over, and that of a worker when
  /// its pods can move.
  @Test(arguments: [
    ("kube-apiserver.service", Stage.controlPlane), ("etcd.service", .controlPlane),
    ("kubelet.service", .workers), ("other.service", .prepare), (LocalLoadBalancer.unit, .workers),
  ])
  func removalsAreInTheirStage(_ name: String, _ stage: Stage) {
    var retiring = host("a", stage: .etcd, unit: name, runs: false, changed: false)
    retiring.desired = []
    retiring.changes = [
      Change(id: unit(name).id, action: .remove, summary: "", reason: ""),
      Change(id: file("/etc/x").id, action: .remove, summary: "", reason: ""),
    ]
    let stages = plan([retiring]).stages
    #expect(stages.map(\.stage) == [stage] && stages[0].hosts[0].changes.count == 2)
  }

  /// Both use the same port, so one must follow the other at once.
  @Test func anAPIServerReplacesTheLocalLoadBalancer() {
    var host = host("a", stage: .controlPlane, unit: "kube-apiserver.service", runs: false)
    host.changes.append(
      Change(id: unit(LocalLoadBalancer.unit).id, action: .remove, summary: "", reason: "")
    )
    #expect(plan([host]).stages.map(\.stage) == [.controlPlane])
  }

  /// The chart that replaces it comes first.
  @Test func kubeProxyLeavesInTheLastStage() {
    var host = host("a", stage: .workers, unit: "kubelet.service", runs: true, changed: false)
    let late = [
      unit("kube-proxy.service").id, file("/var/lib/kube-proxy/config.yaml").id,
      ResourceID(kind: Binary.kind, name: "/usr/local/bin/kube-proxy"),
      ResourceID(kind: Package.kind, name: "ipset"),
    ]
    let other = file("/etc/other").id
    host.changes = (late + [other]).map { Change(id: $0, action: .remove, summary: "", reason: "") }
    let stages = plan([host]).stages
    #expect(stages.map(\.stage) == [.prepare, .addons])
    #expect(stages.map { $0.hosts.flatMap(\.changes).map(\.id) } == [[other], late])
  }

  /// Other hosts have the role by then, even if another service replaces it on this host.
  @Test func hostsThatLoseARoleComeLast() {
    let api = "kube-apiserver.service"
    var retiring = host("a", stage: .controlPlane, unit: LocalLoadBalancer.unit, runs: false)
    retiring.changes.insert(
      Change(id: unit(api).id, action: .remove, summary: "", reason: ""),
      at: 0
    )
    retiring.observed[unit(api).id] = Observation(exists: true, attributes: ["active": "active"])
    let hosts = [retiring, host("b", stage: .controlPlane, unit: api, runs: true)]
    #expect(plan(hosts).stages.map { $0.batches.map { $0.map(\.host) } } == [[["b"], ["a"]]])
  }

  /// New workers start together, and running ones restart one first, then a tenth at a time.
  @Test func runningWorkersChangeInBatches() {
    func names(_ range: Range<Int>) -> [String] { range.map { "w\($0)" } }
    let new = ["a", "b"].map { host($0, stage: .workers, unit: "kubelet.service", runs: false) }
    let running = names(0..<25).map {
      host($0, stage: .workers, unit: "kubelet.service", runs: true)
    }
    let batches = plan(running + new).stages[0].batches.map { $0.map(\.host) }
    #expect(batches.prefix(4) == [["a", "b"], ["w0"], ["w1", "w2"], ["w3", "w4"]])
    #expect(batches.count == 14 && batches.flatMap(\.self).count == 27)
  }

  /// Kubelets use other AWS credentials only later, so one host tries them first.
  @Test func otherCredentialsReachOneNodeFirst() {
    let hosts = (0..<3).map { number in
      var host = host("w\(number)", stage: .workers, unit: "kubelet.service", runs: true)
      let file = file("/etc/kubernetes/pki/roles-anywhere.crt")
      host.desired.append(StagedResource(.workers, file))
      host.changes = [Change(id: file.id, action: .update, summary: "", reason: "")]
      return host
    }
    let batches = plan(hosts).stages[0].batches
    #expect(batches.map { $0.map(\.host) } == [["w0"], ["w1"], ["w2"]])
    #expect(batches.allSatisfy { $0.allSatisfy(\.renewsCredentials) })
  }

  /// Their pods need other nodes, even if the hosts become control planes.
  @Test func hostsStopBeingWorkersOneByOne() {
    func previous(_ name: String, _ stage: Stage, _ service: String) -> HostState {
      var host = host(name, stage: stage, unit: service, runs: false)
      host.changes += ["kubelet.service", LocalLoadBalancer.unit].map {
        Change(id: unit($0).id, action: .remove, summary: "", reason: "")
      }
      return host
    }
    let new = host("c", stage: .workers, unit: "kubelet.service", runs: false)
    let servers = ["a", "b"].map { previous($0, .controlPlane, "kube-apiserver.service") }
    let stages = plan(servers + [new]).stages
    #expect(stages.map(\.stage) == [.controlPlane, .workers])
    #expect(
      stages.map { $0.batches.map { $0.map(\.host) } } == [[["a", "b"]], [["c"], ["a"], ["b"]]]
    )
    // The API server needs the port of the load balancer.
    let early = stages[0].hosts[0].changes.filter { $0.action == .remove }.map(\.id.name)
    #expect(early == [LocalLoadBalancer.unit])
  }

  /// API servers must know the other members before a member stops.
  @Test func etcdStopsAfterTheAPIServersRestarted() {
    let api = "kube-apiserver.service"
    let hosts = ["a", "b"].map { host($0, stage: .controlPlane, unit: api, runs: true) }
    var previous = hosts[0]
    previous.changes.insert(
      Change(id: unit("etcd.service").id, action: .remove, summary: "", reason: ""),
      at: 0
    )
    let batches = plan([previous, hosts[1]]).stages[0].batches
    #expect(batches.map { $0.map(\.host) } == [["a"], ["b"], ["a"]])
    #expect(batches.last?.first?.changes.map(\.action) == [.remove])
  }

  @Test func stagesComeInOrder() {
    let hosts = [
      host("a", stage: .workers, unit: "kubelet.service", runs: false),
      host("b", stage: .etcd, unit: "etcd.service", runs: false),
      host("c", stage: .controlPlane, unit: "kube-apiserver.service", runs: false),
    ]
    let object = ObjectChange(action: .create, name: "x", summary: "", reason: "")
    let stages = plan(hosts, objects: [.objects: [object], .nodes: [object]]).stages.map(\.stage)
    #expect(stages == [.etcd, .controlPlane, .objects, .workers, .nodes])
  }

  /// The services of a node use a binary until they restart without it.
  @Test(arguments: ["file", "binary"]) func removalsComeFirst(kind: String) {
    var state = host("a", stage: .workers, unit: "kubelet.service", runs: true)
    state.changes.insert(
      Change(
        id: ResourceID(kind: kind, name: "/etc/old"),
        action: .remove,
        summary: "",
        reason: ""
      ),
      at: 0
    )
    let stages = plan([state]).stages
    #expect(stages.map(\.stage) == (kind == "binary" ? [.workers] : [.prepare, .workers]))
    #expect(stages.first?.hosts.first?.changes.first?.action == .remove)
  }

  /// Removing the boot script of user data is a change, and enough for a plan.
  @Test func removingTheBootScriptIsAPlan() throws {
    let ended = AbsentFile(path: HostScript.bootScript, ours: "of user data", reason: "why it goes")
    let state = HostState(
      host: "a",
      desired: [StagedResource(.prepare, .absence(ended))],
      observed: [ended.id: Observation(exists: true)],
      changes: HostScript.changes(
        desired: [.absence(ended)],
        observed: [ended.id: Observation(exists: true)],
        manifest: []
      )
    )
    let plan = plan([state])
    #expect(!plan.isEmpty && plan.changeCount == 1)
    #expect(
      PlanText.render(plan, .changes, reasons: true) == """
        Plan for test (v1.20.2)

        Stage 1: prepare the hosts
          a
            - file:/var/lib/cloud/scripts/per-boot/kubewright  of user data
                why it goes

        1 host: 1 to remove

        """
    )
    let json = String(decoding: try JSONEncoder().encode(plan), as: UTF8.self)
    #expect(json.contains("\"action\":\"remove\"") && json.contains("\"reason\":\"why it goes\""))
  }

  @Test func credentialsAloneChangeNoHosts() {
    var plan = plan([])
    plan.credentials = ["admin: certificate issued again"]
    #expect(PlanText.render(plan, .changes).hasSuffix("issued again\n\nno changes on hosts\n"))
  }

  @Test func rendersAPlanAsText() {
    let hosts = [
      host("a", stage: .etcd, unit: "etcd.service", runs: true),
      host("b", stage: .etcd, unit: "etcd.service", runs: true),
    ]
    let object = ObjectChange(
      action: .create,
      name: "clusterrole/x",
      summary: "new",
      reason: "because"
    )
    var plan = plan(hosts, objects: [.objects: [object]])
    plan.credentials = ["etcd-server@a: new key and certificate"]
    #expect(
      PlanText.render(plan, .changes) == """
        Plan for test (v1.20.2)

        Credentials (created on this machine, stored in the state directory)
          + etcd-server@a: new key and certificate

        Stage 1: etcd
          a, b
            ~ file:/etc/etcd.service  content
            ! unit:etcd.service  \n\

        Stage 2: API objects
            + clusterrole/x  new

        2 hosts: 2 to change, 2 units to restart, 1 API object

        """
    )
  }

  @Test func aPlanBeginsWithTheUsersChange() {
    var list: ObjectChange =
      ObjectChange(
        action: .update,
        name: "list",
        summary: "",
        diff: UnifiedDiff(lines: [.added("kinds")]),
        reason: ""
      )
    list.isBookkeeping = true
    let shop = ObjectChange(action: .create, name: "namespace/shop", summary: "new", reason: "")
    let plan: ClusterPlan = plan([], objects: [.objects: [list], .addons: [shop]])
    #expect(
      PlanText.proposal(plan, isVerbose: false).text == """
        Plan for test (v1.20.2)

        Stage 1: add-ons and manifests
            + namespace/shop  new

        Kubewright also updates its list of objects, in list.
        2 API objects to apply

        """
    )
    #expect(PlanText.proposal(plan, isVerbose: true).text.contains("+kinds"))
    #expect(PlanText.render(plan, .everything).contains("+kinds"))
  }

  @Test func aPlanListsLaterUpgradesAndWarnings() throws {
    let change = Change(
      id: ResourceID(kind: "binary", name: "/usr/local/bin/kubelet"),
      action: .update,
      summary: "another release",
      reason: "runs pods"
    )
    var first = HostPlan(host: "a", changes: [change])
    first.leavingPods = 3
    var plan = ClusterPlan(
      cluster: "test",
      version: "v1.21.14",
      credentials: [],
      stages: [PlannedStage(stage: .workers, batches: [[first]])]
    )
    plan.former = KubernetesVersion(1, 20, 2)
    plan.warnings = ["a pod is alone"]
    plan.later = [
      LaterUpgrade(
        kubernetes: KubernetesVersion(1, 22, 17),
        etcd: KubernetesVersion(3, 5, 6),
        hosts: ["a", "b"].map { HostPlan(host: $0, changes: [change]) },
        objects: [
          ObjectChange(
            action: .update,
            name: "deployment/coredns",
            summary: "differs",
            diff: UnifiedDiff(lines: [.removed("replicas: 5"), .added("replicas: 2")]),
            reason: ""
          ),
          ObjectChange(action: .create, name: "service/new", summary: "new", reason: ""),
        ]
      )
    ]
    // Users agree to these too.
    plan.next = .upgrade
    var next = plan
    var agreement = ApprovedChanges.nothing
    agreement.add(plan)
    #expect(agreement.news(in: next, after: [plan]) == [])
    next.later[0].objects[1].action = .remove
    #expect(agreement.news(in: next, after: [plan]).count == 1)
    #expect(
      PlanText.render(plan, .changes) == """
        Plan for test (v1.20.2 -> v1.21.14)

        warning: a pod is alone

        Stage 1: runtime, network and kubelets
          a
            ~ binary:/usr/local/bin/kubelet  another release
          pods move to other nodes first: 3 from a

        Then the upgrade to v1.22.17, with etcd v3.5.6
          a, b
            ~ binary:/usr/local/bin/kubelet  another release
            ~ deployment/coredns  differs
                -replicas: 5
                +replicas: 2
            + service/new  new

        1 host: 1 to change; then the upgrades to v1.22.17

        """
    )
  }

  @Test func equalChangesAppearOnce() {
    func change(_ name: String, _ action: Change.Action, _ summary: String) -> Change {
      Change(
        id: ResourceID(kind: "file", name: name),
        action: action,
        summary: summary,
        contents: ContentChange(old: nil, new: Array("\(summary)\n".utf8), path: name),
        reason: ""
      )
    }
    let hosts = (1...12).map { number in
      HostPlan(
        host: "w\(number)",
        changes: [
          change("/etc/same", .create, "12 bytes"),
          change("/etc/own", .create, "sha256:\(number)"),
          change("/etc/old", .update, number < 12 ? "a" : "b"),
        ]
      )
    }
    var plan = ClusterPlan(
      cluster: "test",
      version: "v1.20.2",
      credentials: [],
      stages: [PlannedStage(stage: .prepare, batches: [hosts])]
    )
    plan.leaving = [LeavingHost(host: "w0", removals: ["its node"])]
    #expect(
      PlanText.render(plan, .changes) == """
        Plan for test (v1.20.2)

        Stage 1: prepare the hosts
          w1, w2, w3 and 9 more
            + file:/etc/same  12 bytes
            + file:/etc/own  different on each host
          w1, w2, w3 and 8 more
            ~ file:/etc/old  a
                --- /dev/null
                +++ /etc/old
                @@ -0,0 +1 @@
                +a
          w12
            ~ file:/etc/old  b
                --- /dev/null
                +++ /etc/old
                @@ -0,0 +1 @@
                +b

        Leaving the cluster, because the spec no longer has them
          w0
            - its node

        12 hosts: 24 to create, 12 to change; 1 host to remove from the cluster

        """
    )
    let one = PlanText.render(plan.part(of: ["w12"]), .everything)
    #expect(one.contains("+sha256:12\n") && one.contains("1 host: 2 to create, 1 to change\n"))
  }

  @Test(
    "unhealthy members of etcd change first and the leader last, and workers in batches of the spec's size"
  )
  func order() {
    let etcd = ["a", "b", "c"].map { host($0, stage: .etcd, unit: "etcd.service", runs: true) }
    func batches(
      _ hosts: [HostState],
      unhealthy: [String] = [],
      leader: String? = nil,
      atOnce: Int? = nil
    ) -> [[String]] {
      Planner.stages(
        hosts: hosts,
        objects: [:],
        unhealthy: unhealthy,
        leader: leader,
        workersAtOnce: atOnce
      ).first?.batches.map { $0.map(\.host) } ?? []
    }
    #expect(batches(etcd, leader: "a") == [["b"], ["c"], ["a"]])
    #expect(batches(etcd, unhealthy: ["c"], leader: "a") == [["c"], ["b"], ["a"]])
    #expect(batches(etcd) == [["a"], ["b"], ["c"]])
    let workers = (0..<5).map {
      host("w\($0)", stage: .workers, unit: "kubelet.service", runs: true)
    }
    #expect(batches(workers, atOnce: 3) == [["w0"], ["w1", "w2", "w3"], ["w4"]])
  }
}
