// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@testable import Facts

@Suite struct PreflightTests {
  /// A change that makes a valid host invalid, and the message that it must cause.
  struct Fault: Sendable, CustomTestStringConvertible {
    let name: String
    let says: String
    let spoil: @Sendable (inout HostFacts) -> Void
    var testDescription: String { name }
  }

  static let faults: [Fault] = [
    Fault(name: "no systemd", says: "needs systemd 219") { $0.initSystem = "busybox" },
    Fault(name: "old systemd", says: "needs systemd 219") { $0.systemdVersion = 208 },
    Fault(name: "a renamed cluster", says: "set metadata.name back to 'prod'") {
      $0.manifestCluster = "prod"
    },
    Fault(name: "another cluster of ours", says: "belongs to the cluster 'other'") {
      $0.manifestCluster = "other"
    },
    Fault(name: "a foreign cluster", says: "has a cluster that Kubewright did not install") {
      $0.foreign = ["/etc/kubernetes/manifests/etcd.yaml"]
    },
    Fault(name: "another address", says: "does not have its nodeIP 10.0.0.1") {
      $0.addresses = [IPAddress(raw: 0x0A00_0063)]
    },
    Fault(name: "a clock ahead", says: "300 s ahead of") { $0.clockSkewSeconds = 300 },
    Fault(name: "a clock behind", says: "300 s behind") { $0.clockSkewSeconds = -300 },
    Fault(name: "no space", says: "too little space: 12 MiB") { $0.freeMiB = 12 },
    Fault(name: "a port in use", says: "port 6443 (kube-apiserver) is in use: by nginx") {
      $0.listening = [ListeningPort(port: 6443, binary: "nginx")]
    },
  ]

  private let host = HostSpec(
    name: "a",
    ssh: nil,
    nodeIP: IPAddress(raw: 0x0A00_0001),
    roles: [.etcd, .controlPlane, .worker]
  )

  private func cluster(_ hosts: [HostSpec]) -> ClusterSpec {
    ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: hosts
    )
  }

  private func good() -> HostFacts {
    HostFacts(hostname: "a", addresses: [IPAddress(raw: 0x0A00_0001)], machineID: "m1")
  }

  @Test func volumesNeedANodeWithADisk() {
    var switchHost = host
    switchHost.profile = .eos
    var other = host
    other.name = "b"
    func faults(_ hosts: [HostSpec]) -> [String] {
      var cluster = cluster(hosts)
      cluster.addons.storage = .localPath
      return Preflight.faults(cluster: cluster, facts: [:]).map(\.what)
    }
    #expect(faults([switchHost]) == ["no worker has persistent storage for local-path volumes"])
    #expect(faults([switchHost, other]) == [])
  }

  @Test func switchesHaveOneFamily() {
    var host = host
    host.profile = .eos
    host.nodeIPs.second = IPAddress("2001:db8::1")
    var cluster = cluster([host])
    cluster.network.podCIDRs.second = NetworkSpec.ipv6.podCIDR
    var facts = good()
    facts.addresses = host.nodeIPs.all
    let faults = Preflight.faults(cluster: cluster, facts: ["a": facts]).map(\.what)
    #expect(faults.contains("is a switch, which cannot join a dual-stack cluster"))
    facts.addresses.removeLast()
    let absent = Preflight.faults(cluster: cluster, facts: ["a": facts]).map(\.what)
    #expect(absent.contains("does not have its nodeIP 2001:db8::1"))
  }

  @Test func routesThatForwardingEndsAreRefused() {
    var cluster = cluster([host])
    cluster.network = .ipv6
    func faults(_ route: IPv6Route?) -> [String] {
      var facts = good()
      facts.ipv6Route = route
      return Preflight.faults(cluster: cluster, facts: ["a": facts]).compactMap(\.remedy)
    }
    #expect(faults(.lasting) == [] && faults(nil) == [])
    #expect(
      faults(.advertised(on: "eth0"))
        == ["set net.ipv6.conf.eth0.accept_ra=2, now and for each boot"]
    )
  }

  @Test func aValidHostHasNoErrors() {
    #expect(Preflight.faults(cluster: cluster([host]), facts: ["a": good()]) == [])
  }

  @Test(arguments: faults) func reportsEachErrorWithARemedy(fault: Fault) throws {
    var facts = good()
    fault.spoil(&facts)
    let found = Preflight.faults(cluster: cluster([host]), facts: ["a": facts])
    #expect(found.count == 1)
    let failure = try #require(found.first)
    #expect(failure.kind == .preflight)
    #expect(failure.description.contains(fault.says))
    #expect(failure.remedy?.isEmpty == false)
  }

  @Test func reportsAllErrorsAtOnce() {
    var facts = good()
    for fault in Self.faults where fault.name != "old systemd" && fault.name != "a clock ahead" {
      fault.spoil(&facts)
    }
    // Foreign files and used ports count only on hosts without our manifest.
    facts.manifestCluster = nil
    #expect(Preflight.faults(cluster: cluster([host]), facts: ["a": facts]).count == 6)
  }

  @Test func ourOwnClusterMayUseItsPorts() {
    var facts = good()
    facts.manifestCluster = "test"
    facts.foreign = ["/etc/kubernetes/kubelet.conf"]
    facts.listening = [ListeningPort(port: 6443, binary: "kube-apiserver")]
    #expect(Preflight.faults(cluster: cluster([host]), facts: ["a": facts]) == [])
  }

  @Test("a worker without an API server needs haproxy, unless there is an endpoint")
  func balancer() throws {
    var others = [host, host, host]
    for (index, name) in ["a", "b", "c"].enumerated() {
      others[index].name = name
      if name == "c" { others[index].roles = [.worker] }
    }
    var cluster = cluster(others)
    var facts = good()
    facts.listening = [ListeningPort(port: 6443, binary: "nginx")]
    #expect(Preflight.faults(cluster: cluster, facts: ["c": facts]) == [])
    cluster.controlPlane.endpoint = nil
    let busy = Preflight.faults(cluster: cluster, facts: ["c": facts])
    #expect(busy.map(\.what) == ["port 6443 (haproxy) is in use"])
    cluster.hosts[2].profile = .eos
    cluster.hosts[2].runtime.engine = .docker
    let refused = Preflight.faults(cluster: cluster, facts: ["c": goodSwitch()])
    #expect(refused.count == 1)
    #expect(refused.first?.remedy?.hasPrefix("set spec.controlPlane.endpoint") == true)
  }

  /// Changes that make a valid switch invalid.
  static let switchFaults: [Fault] = [
    Fault(name: "no flash", says: "has no /mnt/flash") { $0.flash = nil },
    Fault(name: "FAT without mke2fs", says: "has no `mke2fs` command") {
      $0.flash?.fileSystem = "vfat"
    },
    Fault(name: "no way out of the VRF", says: "its SSH login is in a VRF") { $0.isInVRF = true },
    Fault(name: "full memory", says: "too little space: 12 MiB") { $0.freeMiB = 12 },
    Fault(name: "no iptables", says: "has no command `iptables`") { $0.tools["iptables"] = nil },
    Fault(name: "no docker", says: "has no command `docker`") { $0.tools["docker"] = nil },
    Fault(name: "no useradd", says: "has no command `useradd`") { $0.tools["useradd"] = nil },
    Fault(name: "no NAT", says: "does not support kube-proxy's mode iptables") {
      $0.lacksForProxy = ["iptables", "ipvs"]
    },
  ]

  private func goodSwitch() -> HostFacts {
    var facts = good()
    facts.paths = ["/etc/Eos-release"]
    facts.flash = FlashFacts(fileSystem: "ext4", freeMiB: 3000)
    // It does not count, because packages would be lost at the next reload.
    facts.packageManager = .yum
    facts.freeMiB = 300
    for tool in ["ip", "iptables", "useradd", "docker"] { facts.tools[tool] = "/bin/\(tool)" }
    return facts
  }

  @Test(arguments: switchFaults) func reportsEachErrorOfASwitch(fault: Fault) throws {
    var host = host
    host.profile = .eos
    host.runtime.engine = .docker
    var facts = goodSwitch()
    #expect(Preflight.faults(cluster: cluster([host]), facts: ["a": facts]) == [])
    fault.spoil(&facts)
    let found = Preflight.faults(cluster: cluster([host]), facts: ["a": facts])
    #expect(found.count == 1)
    let failure = try #require(found.first)
    #expect(failure.description.contains(fault.says), "\(failure)")
    #expect(failure.remedy?.isEmpty == false)
  }

  @Test(arguments: [("5.12.9", 1), ("5.13.0", 0), ("6.1.0-18-amd64", 0), ("3.18.28", 1)])
  func nftablesNeedsANewKernel(_ kernel: String, _ faults: Int) {
    var cluster = cluster([host])
    cluster.network.proxyMode = .nftables
    var facts = good()
    facts.kernel = kernel
    #expect(Preflight.faults(cluster: cluster, facts: ["a": facts]).count == faults)
  }

  @Test func rejectsTwoHostsOnOneMachine() throws {
    var other = host
    other.name = "b"
    other.roles = [.worker]
    let found = Preflight.faults(
      cluster: cluster([host, other]),
      facts: ["a": good(), "b": good()]
    )
    #expect(found.map(\.host) == ["b"])
    #expect(found.first?.what == "is the same machine as a")
  }
}
