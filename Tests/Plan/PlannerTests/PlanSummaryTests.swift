// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

@testable import Planner

@Suite struct PlanSummaryTests {
  /// Each of `changes` is `HOST ACTION ID`; the cluster does not have the host `c` yet.
  private func plan(
    _ changes: [String],
    from release: KubernetesVersion = KubernetesVersion(1, 34, 3),
    steps: [Step] = []
  ) throws -> ClusterPlan {
    let hosts: [HostSpec] = ["a", "b", "c"].map { name in
      let roles: Set<Role> = name == "a" ? Set(Role.allCases) : [.worker]
      return HostSpec(name: name, ssh: nil, nodeIP: IPAddress(raw: 1), roles: roles)
    }
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
        controlPlane: ControlPlaneSpec(eks: nil),
        hosts: hosts
      )
    )
    observedState.facts["c"] = HostFacts(hostname: "c")
    observedState.manifests["b"] = [ManifestEntry(id: Planner.kubeletUnit)]
    observedState.running = RunningCluster(releases: ["a": release])
    let batch: [HostPlan] = try changes.map { line in
      let words: [String] = line.split(separator: " ").map { String($0) }
      let id = try #require(ResourceID(words[2]))
      let action = try #require(Change.Action(rawValue: words[1]))
      return HostPlan(
        host: words[0],
        changes: [Change(id: id, action: action, summary: "x", reason: "")]
      )
    }
    let stage = PlannedStage(stage: .workers, batches: [batch])
    var plan = ClusterPlan(cluster: "test", version: "v1.34.3", credentials: [], stages: [stage])
    plan.steps = steps
    let meaning = PlanSummary(plan, observedState)
    plan.meaning = meaning.lines
    plan.newWorkers = meaning.newWorkers
    return plan
  }

  private static let kubelet: String = "unit:kubelet.service"
  private static let server: String = "unit:kube-apiserver.service"
  private static let cases: [([String], String)] = [
    (["c start \(kubelet)", "c restart unit:containerd.service"], "c joins as a worker"),
    (["b start \(kubelet)"], "b starts kubelet"),
    (["b remove \(kubelet)"], "b stops being a worker"),
    (
      ["b start unit:etcd.service", "b start \(server)"],
      "b joins as a member of etcd and a control plane"
    ),
    (["a restart \(kubelet)", "b restart \(kubelet)"], "a, b restart kubelet"),
    (["a restart \(server)"], "the only API server restarts; a restarts kube-apiserver"),
    (["a remove static-pod:kube-apiserver", "a start \(server)"], "a is taken over"),
    (["b update file:/etc/motd"], "b changes without a restart"),
  ]

  @Test(arguments: cases) func aPlanSaysWhatHostsDo(_ changes: [String], _ meaning: String) throws {
    #expect(try plan(changes).meaning.joined(separator: "; ") == meaning)
  }

  @Test func onlyAnotherMinorNeedsARestore() throws {
    let changes: [String] = ["a restart \(Self.server)", "a update binary:/kube-apiserver"]
    let renewal = try plan([changes[0]], from: KubernetesVersion(1, 33, 4))
    #expect(renewal.meaning.first == "the only API server restarts")
    let save = Step(action: .saveEtcd(before: KubernetesVersion(1, 34, 3)), hosts: ["a"])
    let minor = try plan(changes, from: KubernetesVersion(1, 33, 4), steps: [save])
    #expect(
      minor.meaning.prefix(2) == [
        "v1.33.4 to v1.34.3: the only API server restarts, and only a restore can undo this",
        "a saves etcd in /var/lib/etcd-snapshots/before-v1.34.3.db",
      ]
    )
    let patch = try plan(changes, from: KubernetesVersion(1, 34, 1))
    #expect(patch.meaning.first == "v1.34.1 to v1.34.3: the only API server restarts")
  }

  private static let join: [String] = [
    "c create file:/etc/x", "c start \(kubelet)", "a update block:/etc/hosts",
    "a reload unit:\(PodRoutes.unit)", "b create file:/etc/motd",
  ]

  @Test func theOverviewOfAWorkerListsUnrelatedChanges() throws {
    #expect(
      PlanOverview.lines(try plan(Self.join)).text.hasPrefix(
        """
        Plan for test (v1.34.3)
          c joins as a worker
          a updates the addresses and routes of nodes
          b changes without a restart

        New
          c
            + services: kubelet
          + 1 file

        Changes to existing files and services
          b
            + file:/etc/motd  x

        3 hosts:
        """
      )
    )
  }

  @Test func noOverviewHidesRestartsOrCommands() throws {
    #expect(PlanOverview.suits(try plan(Self.join)))
    #expect(!PlanOverview.suits(try plan(Self.join + ["b restart \(Self.kubelet)"])))
    #expect(!PlanOverview.suits(try plan(Self.join, steps: [Step(action: .awaitCommand("true"))])))
  }

  @Test func aBinaryShowsItsReleaseAndIsAgreedByItsDigest() {
    func plan(_ release: String?) -> ClusterPlan {
      let binary = Binary(
        path: "/k",
        digest: Digest(of: ""),
        size: 1,
        source: "",
        release: release,
        reason: ""
      )
      let changes = HostScript.changes(desired: [.binary(binary)], observed: [:], manifest: [])
      let stage = PlannedStage(stage: .workers, batches: [[HostPlan(host: "a", changes: changes)]])
      return ClusterPlan(cluster: "test", version: "v1", credentials: [], stages: [stage])
    }
    #expect(PlanText.render(plan("v1.34.3"), .changes).contains("+ binary:/k  v1.34.3\n"))
    #expect(PlanText.render(plan("v1.34.3"), .everything).contains("+ binary:/k  sha256:"))
    #expect(plan("v1.34.3").effects == plan(nil).effects)
  }

  @Test func aRunCountsTheHostsOfEachStage() {
    let steps: [Step] = [
      Step(action: .change([]), hosts: ["a", "b"], stage: .prepare),
      Step(action: .change([]), hosts: ["a"], stage: .workers),
      Step(action: .updatePackages, hosts: ["b"], stage: .workers),
      Step(action: .change([]), hosts: ["b", "c"], stage: .workers),
      Step(action: .change([]), hosts: ["a"], stage: .workers),
    ]
    let turns: [Int: String] = BatchPosition.all(in: steps).mapValues(\.description)
    #expect(turns == [1: "a (1 of 3)", 2: "b, c (2 to 3 of 3)"])
  }
}
