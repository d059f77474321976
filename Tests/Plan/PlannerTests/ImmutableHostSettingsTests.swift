// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Spec
import Testing
import Values

@Suite("Changes that would end pods or delete data") struct ImmutableHostSettingsTests {
  private static let node = [
    "directory:/var/lib/etcd", "unit:etcd.service", "unit:containerd.service",
    "file:/etc/cni/net.d/10-kubewright.conflist", "file:/var/lib/kubelet/config.yaml",
    "unit:kubelet.service",
  ]

  private static func host(
    _ ids: [String],
    domain: String? = nil,
    hasRun: Bool = true
  ) -> ImmutableHostSettings {
    let settings = ResourceID(kind: "file", name: "/var/lib/kubelet/config.yaml")
    let kubelet = ResourceID(kind: "unit", name: "kubelet.service")
    let text = domain.map { "cgroupDriver: systemd\nclusterDomain: \($0)\n" }
    return ImmutableHostSettings(
      ids.map { id in
        let parts = id.split(separator: ":").map(String.init)
        return ResourceID(kind: parts[0], name: parts[1])
      },
      observed: [
        settings: Observation(exists: true, content: text.map { Array($0.utf8) }),
        kubelet: Observation(exists: true, attributes: hasRun ? ["stamp": "1"] : [:]),
      ]
    )
  }

  private static func faults(
    from old: [String] = node,
    to new: [String],
    domain: String? = nil,
    isEKS: Bool = false
  ) -> [String] {
    var cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 30, 1)),
      controlPlane: ControlPlaneSpec(),
      hosts: []
    )
    if isEKS { cluster.controlPlane.eks = EKSSpec() }
    return ImmutableSettingChecks.faults(
      of: "a",
      in: cluster,
      from: host(old, domain: domain),
      to: host(new)
    ).map(\.description)
  }

  @Test(
    "a directory in the place of a link is named before anything changes",
    arguments: [true, false]
  )
  func directory(isOurs: Bool) {
    let link = Link(path: "/etc/etcd", target: "/mnt/flash/etcd", reason: "Flash stays.")
    let directory = ResourceID(kind: "directory", name: link.path)
    let state = HostState(
      host: "a",
      desired: [StagedResource(.prepare, .link(link))],
      observed: [link.id: Observation(exists: true, attributes: ["type": "directory"])],
      changes: isOurs ? [Change(id: directory, action: .remove, summary: "", reason: "")] : []
    )
    let faults = ImmutableSettingChecks.directoryBlockers(of: state).map(\.description)
    #expect(faults.count == (isOurs ? 0 : 1))
    #expect(faults.allSatisfy { $0.contains("run `ln -s /mnt/flash/etcd /etc/etcd`") })
  }

  private static func replacing(_ old: String, by new: [String]) -> [String] {
    node.filter { $0 != old } + new
  }

  @Test func whatStaysIsNoError() {
    #expect(Self.faults(to: Self.node) == [])
    #expect(Self.faults(to: Self.node, domain: "cluster.local") == [])
    // New hosts, and those that leave the roles.
    #expect(Self.faults(from: [], to: Self.node) == [])
    #expect(Self.faults(from: Self.node, to: []) == [])
  }

  /// The manifest lists everything before the first run begins.
  @Test func whatNeverRanMayChange() {
    #expect(Self.host(Self.node, hasRun: false).engine == nil)
    #expect(Self.host(Self.node).engine == .containerd)
  }

  @Test(arguments: ["docker.service", "crio.service"])
  func anotherRuntimeIsRefused(unit: String) {
    let others = Self.replacing("unit:containerd.service", by: ["unit:\(unit)"])
    for (old, new) in [(Self.node, others), (others, Self.node)] {
      let faults = Self.faults(from: old, to: new)
      #expect(faults.count == 1 && faults[0].contains("would all stop"))
      #expect(faults.first?.contains("give another host the role etcd first") == true)
    }
    let workers = [Self.node, others].map { $0.filter { !$0.contains("etcd") } }
    let faults = Self.faults(from: workers[0], to: workers[1])
    #expect(faults.first?.contains("kubewright reset --host a") == true)
  }

  @Test func dataAreNotGivenUpForEKS() {
    let worker = Self.node.filter { !$0.contains("etcd") }
    #expect(Self.faults(to: worker, isEKS: true).first?.contains("would be deleted") == true)
    let without = worker.filter { !$0.contains("cni") }
    #expect(Self.faults(from: worker, to: without, isEKS: true) == [])
  }

  @Test func anotherPodNetworkIsRefused() {
    let none = Self.node.filter { !$0.contains("cni") }
    for other in [none, Self.node + ["unit:flanneld.service"]] {
      #expect(Self.faults(to: other).first?.contains("is not the cluster's pod network") == true)
      #expect(Self.faults(from: other, to: Self.node).count == 1)
    }
  }

  @Test(arguments: FlannelBackend.allCases, FlannelBackend.allCases)
  func onlyWireGuardCannotComeOrGo(old: FlannelBackend, new: FlannelBackend) {
    let file = ResourceID(kind: "file", name: "/etc/kube-flannel/net-conf.json")
    let ids =
      ["kubelet", "containerd", "flanneld"].map { ResourceID(kind: "unit", name: "\($0).service") }
      + [file]
    let text = #"{"Backend": {"Type": "\#(old.rawValue)"}}"#
    let observed = [
      ids[0]: Observation(exists: true, attributes: ["stamp": "1"]),
      file: Observation(exists: true, content: Array(text.utf8)),
    ]
    var cluster = SpecExample.spec(hosts: [])
    cluster.network = NetworkSpec(cni: .flannel, flannelBackend: new)
    let previous = ImmutableHostSettings(ids, observed: observed)
    let wanted = ImmutableHostSettings(ids)
    let faults = ImmutableSettingChecks.faults(of: "a", in: cluster, from: previous, to: wanted)
    let refusal = "network.cni.backend \(new.rawValue) is not the cluster's backend"
    let isRefused = old != new && [old, new].contains(.wireguard)
    #expect(faults.map(\.what) == (isRefused ? [refusal] : []))
  }

  @Test func anotherDomainIsRefused() {
    let faults = Self.faults(to: Self.node, domain: "corp.example")
    #expect(faults.first?.contains("running pods look for services in corp.example") == true)
  }

  @Test func aProfileThatMovesTheDataOfEtcdIsRefused() {
    let flash = "directory:/mnt/flash/kubernetes/var/lib/etcd"
    let onFlash = Self.replacing("directory:/var/lib/etcd", by: [flash])
    #expect(Self.faults(to: onFlash).first?.contains("profile cannot change") == true)
    #expect(Self.faults(from: onFlash, to: Self.node).count == 1)
    #expect(Self.faults(from: onFlash, to: onFlash) == [])
  }
}
