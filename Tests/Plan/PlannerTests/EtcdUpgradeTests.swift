// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

@testable import Planner

/// Three members that get the etcd of Kubernetes 1.34.
struct EtcdUpgradeTests {
  private func observedState(
    etcd: String,
    minor: Int = 34,
    healthy: String = "abc",
    file: String? = nil
  )
    throws -> ObservedState
  {
    let hosts: [HostSpec] = ["a", "b", "c"].enumerated().map {
      HostSpec(name: $1, ssh: nil, nodeIP: IPAddress(raw: .init($0 + 1)), roles: [.etcd])
    }
    let kubernetes = KubernetesSpec(version: KubernetesVersion(1, 34, 0))
    var observedState = ObservedState(
      ClusterSpec(
        name: "test",
        kubernetes: kubernetes,
        controlPlane: ControlPlaneSpec(),
        hosts: hosts
      )
    )
    let script = Resource.file(File(path: EtcdSnapshots.script, text: "", reason: ""))
    let binary = Binary(
      path: "/usr/local/bin/etcd",
      digest: Digest(of: "etcd"),
      size: 1,
      source: "bin/etcd",
      release: file,
      reason: ""
    )
    observedState.hosts = hosts.map {
      HostState(
        host: $0.name,
        desired: [StagedResource(.prepare, script), StagedResource(.etcd, .binary(binary))],
        observed: [:],
        changes: [Change(id: binary.id, action: .update, summary: "", reason: "")]
      )
    }
    observedState.running = RunningCluster(
      releases: ["b": KubernetesVersion(1, minor, 0)],
      etcd: ["b": try #require(KubernetesVersion(etcd))]
    )
    observedState.etcd = try EtcdPlan(observedState.cluster, EtcdObservation())
    observedState.etcd?.present = hosts.map(\.name)
    observedState.etcd?.unhealthy = hosts.map(\.name).filter { !healthy.contains($0) }
    return observedState
  }

  @Test(arguments: [("3.4.23", 1), ("3.5.16", 1), ("3.5.32", 0), ("3.6.5", 0)])
  func noMemberSkipsARequiredRelease(etcd: String, faults: Int) throws {
    #expect(UpgradeChecks.etcdFaults(try observedState(etcd: etcd)).count == faults)
  }

  @Test(arguments: [
    ("3.4.23", "v3.4.23", 0), ("3.4.23", "v3.5.9", 0), ("3.5.16", "v3.6.5", 1),
    ("3.6.5", "v3.5.32", 1), ("3.6.11", "v3.7.0", 1),
  ])
  func theReleaseOfTheFileCounts(etcd: String, file: String, faults: Int) throws {
    var observedState: ObservedState = try observedState(etcd: etcd, file: file)
    #expect(UpgradeChecks.etcdFaults(observedState).count == faults)
    for index in observedState.hosts.indices { observedState.hosts[index].changes = [] }
    #expect(UpgradeChecks.etcdFaults(observedState).isEmpty)
  }

  @Test(arguments: [
    ("3.5.35", 33, "abc", "a"), ("3.5.35", 33, "bc", "b"), ("3.5.35", 33, "", "a"),
    ("3.5.35", 34, "abc", "a"), ("3.6.5", 34, "abc", ""),
  ])
  func aSnapshotPrecedesEachMinor(etcd: String, minor: Int, healthy: String, host: String) throws {
    let targets = RunTargets(
      observedState: try observedState(etcd: etcd, minor: minor, healthy: healthy),
      stages: []
    )
    #expect(targets.saveEtcd.flatMap(\.hosts).joined() == host)
  }
}
