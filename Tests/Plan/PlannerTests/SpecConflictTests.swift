// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Testing
import Values

@testable import Planner

/// Settings of the spec that only a host's facts can judge.
struct SpecConflictTests {
  private var facts = HostFacts(hostname: "a")
  private var cluster = ClusterSpec(
    name: "test",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
    controlPlane: ControlPlaneSpec(),
    hosts: [
      HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0xC000_0201), roles: Set(Role.allCases))
    ]
  )

  private var found: [String] {
    SystemConflicts(cluster: cluster, host: ProbedHost(spec: cluster.hosts[0], facts: facts))
      .conflicts.map(\.what)
  }

  @Test mutating func aHostKeepsItsCgroupDriver() {
    cluster.hosts[0].kubelet.config = ["cgroupDriver": "systemd"]
    #expect(found == [])
    facts.kubeletDriver = "cgroupfs"
    #expect(found == ["gets the cgroup driver cgroupfs, although the spec names systemd"])
  }

  @Test mutating func aRunningAPIServerMoves() {
    facts.listening = [ListeningPort(port: 6443, binary: "kube-apiserver")]
    #expect(found == [])
    cluster.controlPlane.apiPort = 7443
    #expect(found == ["its API server moves from port 6443 to 7443"])
  }

  @Test mutating func anOldSystemdKnowsNoPatterns() {
    cluster.hosts[0].system.sysctls = ["net.ipv4.conf.lxc*.rp_filter": "0", "vm.swappiness": "1"]
    facts.systemdVersion = 245
    #expect(found == [])
    facts.systemdVersion = 219
    #expect(found == ["systemd 219 does not set net.ipv4.conf.lxc*.rp_filter"])
  }
}
