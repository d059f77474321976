// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Spec
import Testing
import Values

@testable import Engine

/// Which workloads restart at the same time.
@Suite struct RestartQueueTests {
  private func workload(
    _ name: String,
    _ kind: Workload.Kind = .deployment,
    surges: Bool = false,
    _ pod: JSONValue = [:]
  ) -> RestartedWorkload {
    let parts = name.split(separator: "/").map { JSONValue.string(String($0)) }
    let strategy: JSONValue =
      surges ? ["rollingUpdate": ["maxUnavailable": 0, "maxSurge": 1]] : [:]
    let spec: JSONValue = ["strategy": strategy, "template": ["spec": pod]]
    return RestartedWorkload(
      ["metadata": ["namespace": parts[0], "name": parts[1]], "spec": spec],
      kind
    )
  }

  /// Returns the workloads that begin together, if all but `slow` end at once.
  private func turns(_ all: [RestartedWorkload], slow: String = "", command: String? = nil)
    -> [[String]]
  {
    var between = RolloutChecksSpec()
    between.command = command
    var queue = RestartQueue(all, between: between)
    var turns: [[RestartedWorkload]] = []
    while case let next = queue.take(besides: turns.joined().filter { $0.name == slow }),
      !next.isEmpty
    {
      turns.append(next)
    }
    return turns.map { $0.map(\.name) }
  }

  @Test func thePodNetworkComesFirstAndNamespacesTakeTurns() {
    let found = turns([
      workload("ceph/mon-a", .deployment, ["hostNetwork": true]), workload("ceph/mon-b"),
      workload("apps/db", .statefulSet), workload("kube-system/coredns"),
      workload("net/node", .daemonSet, ["volumes": [["hostPath": ["path": "/opt/cni/bin"]]]]),
      workload("net/typha", .deployment, ["hostNetwork": true]),
    ])
    #expect(
      found == [
        ["net/typha"], ["net/node"], ["kube-system/coredns"], ["apps/db", "ceph/mon-a"],
        ["ceph/mon-b"],
      ]
    )
  }

  @Test func aSlowWorkloadHoldsUpOnlyItsNamespaceAndLaterTiers() {
    let all = ["a/1", "a/2", "b/1", "b/2", "b/3"].map { workload($0) }
    #expect(turns(all, slow: "a/1") == [["a/1", "b/1"], ["b/2"], ["b/3"]])
    #expect(
      turns(all + [workload("kube-system/dns")], slow: "kube-system/dns") == [["kube-system/dns"]]
    )
  }

  @Test func onlyWorkloadsThatKeepTheirPodsShareANamespace() {
    let all = (10..<20).map { workload("a/\($0)", surges: true) } + [workload("a/db", .statefulSet)]
    #expect(turns(all).map(\.count) == [8, 2, 1])
    #expect(!turns(all, slow: "a/10").joined().contains("a/db"))
    #expect(turns(all + [workload("a/0")], slow: "a/0") == [["a/0"]])
    #expect(turns(all, command: "true").count == 11)
  }

  @Test func thePoolIsBounded() {
    #expect(turns((0..<100).map { workload("team-\($0)/web") }).map(\.count) == [64, 36])
  }
}
