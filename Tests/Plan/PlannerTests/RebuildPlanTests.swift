// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// The plans of `up --rebuild`.
@Suite struct RebuildPlanTests {
  private static let image = ContainerImage(
    reference: "pause:1",
    archive: "/pause.tar",
    engine: "containerd",
    reason: ""
  )

  private static func unit(_ name: String) -> Resource {
    .unit(Unit(name: "\(name).service", reason: ""))
  }

  /// A cluster that matches its spec; `a` has all roles, and `b` and `c` are workers.
  private func observedState(
    rebuilding names: [String],
    state: String = "active",
    loses: Bool = false
  )
    -> ObservedState
  {
    let hosts: [HostSpec] = ["a", "b", "c"].map {
      HostSpec(
        name: $0,
        ssh: nil,
        nodeIP: IPAddress(raw: 1),
        roles: $0 == "a" ? Set(Role.allCases) : [.worker]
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
    let node: [Resource] = [Self.unit("containerd"), .image(Self.image), Self.unit("kubelet")]
    let servers: [StagedResource] = [
      StagedResource(.etcd, Self.unit("etcd")),
      StagedResource(.controlPlane, Self.unit("kube-apiserver")),
    ]
    observedState.hosts = hosts.map { host -> HostState in
      let desired: [StagedResource] =
        (host.name == "a" ? servers : []) + node.map { StagedResource(.workers, $0) }
      var observed: [ResourceID: Observation] = [:]
      for item in desired {
        let active: String = item.stage == .workers && names.contains(host.name) ? state : "active"
        observed[item.resource.id] =
          Observation(exists: true, attributes: ["active": active, "enabled": "enabled"])
      }
      var rebuild = Rebuild(of: host, desired: desired.map(\.resource), facts: nil)
      rebuild.losesOtherNamespaces = loses
      return HostState(
        host.name,
        desired,
        observed,
        [],
        rebuild: names.contains(host.name) ? rebuild : nil
      )
    }
    for host in hosts {
      observedState.facts[host.name] = HostFacts(hostname: host.name, manifestCluster: "test")
    }
    observedState.nodes = hosts.map {
      RunningCluster.Node(name: $0.name, kubelet: KubernetesVersion(1, 30, 2), isReady: true)
    }
    return observedState
  }

  private func order(_ observedState: ObservedState) throws -> String {
    let shown: Set<String> = ["drain", "podsStay", "discardState", "change", "uncordon"]
    return try Planner.plan(observedState, for: .up).steps
      .filter { shown.contains($0.description.name) || $0.action == .wait(.recovered) }
      .map { "\($0.description.name) \($0.hosts.joined())" }.joined(separator: ", ")
  }

  private static func turn(_ host: String) -> String {
    "drain \(host), discardState \(host), change \(host), uncordon \(host)"
  }

  @Test(arguments: [[], ["a"], ["b"], ["b", "c"]] as [[String]], ["active", "failed"])
  func hostsAreRebuiltOneAtATime(names: [String], state: String) throws {
    var observedState = observedState(rebuilding: names, state: state)
    observedState.cluster.upgrade.maxUnavailable = 3
    #expect(try order(observedState) == names.map(Self.turn).joined(separator: ", "))
  }

  @Test func aNodeThatIsNotReadyIsNotDrained() throws {
    var observedState = observedState(rebuilding: ["b"])
    observedState.nodes?[1].isReady = false
    #expect(try order(observedState) == "podsStay b, discardState b, change b")
  }

  @Test func anotherBrokenWorkerDoesNotBlockARebuild() throws {
    var observedState = observedState(rebuilding: ["b"])
    observedState.changedWorkers = ["a", "c"]
    for index in [0, 2] { observedState.nodes?[index].isReady = false }
    #expect(try order(observedState) == "podsStay b, discardState b, change b")
  }

  @Test func aPodStartsBeforeTheNodeIsUncordoned() throws {
    let steps = try Planner.plan(observedState(rebuilding: ["b"]), for: .up).steps
      .filter { [.discardState, .wait(.podStarts), .uncordon].contains($0.action) }
    #expect(steps.map(\.action) == [.discardState, .wait(.podStarts), .uncordon])
    #expect(steps.allSatisfy { $0.hosts == ["b"] })
  }

  @Test func serversStayUntouched() throws {
    let plan = try Planner.plan(observedState(rebuilding: ["a"]), for: .up)
    #expect(
      plan.stages.flatMap(\.hosts).flatMap(\.changes).map { "\($0.action) \($0.id.name)" }
        == ["restart containerd.service", "create pause:1", "restart kubelet.service"]
    )
    #expect(plan.meaning.contains("a is rebuilt"))
  }

  @Test(arguments: [false, true]) func otherNamespacesAtRiskAreALoss(loses: Bool) throws {
    let plan = try Planner.plan(observedState(rebuilding: ["b"], loses: loses), for: .up)
    #expect(plan.losses.map(\.name) == (loses ? ["b:/var/lib/containerd"] : []))
    #expect(plan.losses.map(\.isSideEffect) == (loses ? [true] : []))
  }

  @Test func dockersImagesAreALoss() {
    var observedState = observedState(rebuilding: [])
    var host = observedState.cluster.hosts[1]
    host.runtime.engine = .docker
    observedState.hosts[1] = HostState(
      "b",
      [],
      [:],
      [],
      rebuild: Rebuild(of: host, desired: [], facts: nil)
    )
    #expect(observedState.rebuildLosses.map(\.name) == ["b:/var/lib/docker"])
  }

  @Test func aSavedPlanAllowsOnlyItsOwnRebuild() throws {
    let plan = try Planner.plan(observedState(rebuilding: ["b"]), for: .up)
    let saved = SavedPlan(plan, again: plan, spec: Digest(of: ""))
    #expect(saved.rebuiltHosts == ["b"])
    func news(_ observedState: ObservedState) throws -> [String] {
      saved.agreement.news(in: try Planner.plan(observedState, for: .up))
    }
    // An interrupted run has stopped the services.
    #expect(try news(observedState(rebuilding: ["b"], state: "inactive")) == [])
    #expect(try news(observedState(rebuilding: ["c"])).contains("new: node of c  rebuild"))
    #expect(try news(observedState(rebuilding: ["b"], loses: true)).count == 1)
  }
}
