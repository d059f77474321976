// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Testing
import Values

/// The servers a and b, and the worker w.
@Suite struct PortProbeTests {
  private let cluster = ClusterSpec(
    name: "demo",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
    controlPlane: ControlPlaneSpec(),
    hosts: ["a", "b", "w"].enumerated().map { index, name in
      HostSpec(
        name: name,
        ssh: nil,
        nodeIP: IPAddress(raw: 0xC000_0201 + UInt32(index)),
        roles: name == "w" ? [.worker] : [.etcd, .controlPlane]
      )
    }
  )

  @Test(arguments: [
    ("", "", "", ""),
    ("w", "", "", "w>a:6443 w>b:6443 a>w:10250?"),
    ("w", "aw", "", "w>b:6443"),
    ("w", "", "a", "w>b:6443 b>w:10250?"),
    ("b", "", "", "b>a:2379 b>a:2380 w>b:6443 a>b:2379 a>b:2380"),
    ("abw", "abw", "", ""),
  ])
  func onlyNewPathsWithoutOwnFirewallsAreTried(
    _ new: String,
    _ filtering: String,
    _ dead: String,
    _ expected: String
  ) {
    var facts: [String: HostFacts] = [:]
    for name in "abw" where !dead.contains(name) {
      facts["\(name)"] = HostFacts(
        hostname: "host",
        filtersInput: filtering.contains(name),
        manifestCluster: new.contains(name) ? nil : "demo"
      )
    }
    let probes = PortProbe.all(in: cluster, facts: facts)
      .map { "\($0.source)>\($0.target):\($0.port)\($0.isRequired ? "" : "?")" }
    #expect(probes.joined(separator: " ") == expected)
  }

  @Test(arguments: [
    (Connection.open, true, "passes"), (.closed, false, "passes"), (.closed, true, "warns"),
    (.unknown, false, "warns"), (.silent, false, "stops"), (.rejected, false, "stops"),
    (.unrouted, false, "warns"),
  ])
  func noResultPassesWithoutAWord(_ result: Connection, _ isServed: Bool, _ expected: String) {
    var server = HostFacts(hostname: "a", manifestCluster: "demo")
    server.listening = isServed ? [ListeningPort(port: 6443, binary: "kube-apiserver")] : []
    let probe = PortProbe.all(in: cluster, facts: ["a": server, "w": HostFacts(hostname: "w")])[0]
    let outcomes = probe.passes(with: result) ? [] : [(probe: probe, result: result)]
    let warnings = try? PortProbe.judge(outcomes, in: cluster)
    #expect((warnings.map { $0.isEmpty ? "passes" : "warns" } ?? "stops") == expected)
  }

  @Test func theListHasTheTunnel() {
    var cluster = cluster
    cluster.network.cni = .flannel
    #expect(PortProbe.portList(of: cluster) == "2379-2380/tcp, 6443/tcp, 8472/udp, 10250/tcp")
  }
}
