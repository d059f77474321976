// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Testing
import Values

@testable import Planner

@Suite struct PlanOverviewTests {
  private func change(_ action: Change.Action, _ id: String) throws -> Change {
    Change(id: try #require(ResourceID(id)), action: action, summary: "summary", reason: "")
  }

  private func plan(workers count: Int) throws -> ClusterPlan {
    let worker = try [
      change(.create, "package:containerd"), change(.create, "block:/etc/hosts"),
      change(.create, "sysctl:kernel.panic"), change(.update, "directory:/etc/containerd"),
      change(.update, "file:/etc/containerd/config.toml"), change(.remove, "file:/etc/former"),
      change(.restart, "unit:containerd.service"), change(.create, "binary:/bin/kubelet"),
      change(.start, "unit:kubelet.service"), change(.start, "unit:watch.timer"),
    ]
    let server =
      try ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "one-more"]
      .flatMap { try [change(.create, "file:/etc/\($0)"), change(.start, "unit:\($0).service")] }
    let names = (1...count).map { "w\($0)" }
    func object(_ action: Change.Action, _ name: String) -> ObjectChange {
      ObjectChange(action: action, name: name, summary: "summary", reason: "")
    }
    var plan = ClusterPlan(
      cluster: "test",
      version: "v1.34.3",
      credentials: ["CA"] + names,
      stages: [
        PlannedStage(stage: .controlPlane, batches: [[HostPlan(host: "w1", changes: server)]]),
        PlannedStage(stage: .workers, batches: [names.map { HostPlan(host: $0, changes: worker) }]),
        PlannedStage(stage: .nodes, objects: names.map { object(.update, "node/\($0)") }),
        PlannedStage(stage: .addons, objects: [object(.create, "a/b"), object(.update, "c/d")]),
      ]
    )
    plan.warnings = ["a setting is lost"]
    return plan
  }

  @Test func whatIsNewIsCountedAndWhatExistsIsListed() throws {
    #expect(
      PlanOverview.lines(try plan(workers: 2)).text == """
        Plan for test (v1.34.3)

        warning: a setting is lost

        New
          w1
            + services: etcd, kube-apiserver, kube-controller-manager, kube-scheduler,
                        one-more
          w1, w2
            + packages: containerd
            + services: kubelet
          + 1 binary, 5 files, 1 sysctl, 3 API objects
          + 3 keys and certificates, generated on this machine

        Changes to existing files and services
          w1, w2
            + block:/etc/hosts  summary
            ~ file:/etc/containerd/config.toml  summary
            - file:/etc/former  summary
            ! unit:containerd.service  summary
          in the API
            ~ c/d  summary

        2 hosts: 13 to create, 4 to change, 2 to remove, 9 units to start, 2 units to restart, 4 \
        API objects
        `kubewright plan --verbose` shows each change.

        """
    )
  }

  @Test func moreHostsMakeItNoLonger() throws {
    let lengths = try [2, 1000].map {
      PlanOverview.lines(try plan(workers: $0)).text.count(where: \.isNewline)
    }
    #expect(lengths[0] == lengths[1])
  }

  @Test func aPlanWithoutChangesHasItsWarnings() throws {
    var plan = try plan(workers: 1)
    plan.stages = []
    plan.credentials = []
    #expect(PlanText.render(plan, .brief).hasPrefix("warning: a setting is lost\nNo changes"))
  }

  @Test func aSummaryWithoutHostsCountsOnlyObjects() throws {
    var plan = try plan(workers: 1)
    plan.stages.removeFirst(2)
    #expect(PlanText.summary(plan) == "3 API objects to apply")
  }
}
