// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Spec
import Testing
import Values

/// Two workers, of which `a` has what the lines of a probe say.
@Suite struct HostConflictTests {
  enum Verdict: Sendable, Equatable {
    case nothing
    case refuses(String)
    case warns(String)
  }

  private static func facts(_ number: Int, _ lines: String, isMember: Bool) throws -> HostFacts {
    let answer = """
      kubewright-probe 1
      elf 7f454c4602010100000000000000000003003e00
      systemd systemd 252
      kernel 6.1.0
      free-kib 20000000
      tool apt-get /usr/bin/apt-get
      address 192.0.2.\(number)/24
      subnet 192.0.2.\(number)/24
      uses address 2: eth0 inet 192.0.2.\(number)/24 scope global eth0
      \(lines)
      manifest
      \(isMember ? "kubewright-manifest 1 demo\n" : "")end
      """
    return try Probe.parse(answer).facts
  }

  static func expect(
    _ verdict: Verdict,
    _ lines: String,
    other: String = "",
    members: Set<String> = [],
    edit: (inout ClusterSpec) -> Void = { _ in }
  ) throws {
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "192.0.2.1")),
      hosts: [
        HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 0xC000_0201), roles: [.worker]),
        HostSpec(
          name: "b",
          ssh: nil,
          nodeIP: IPAddress(raw: 0xC000_0202),
          roles: Set(Role.allCases)
        ),
      ]
    )
    edit(&cluster)
    let facts = [
      "a": try facts(1, lines, isMember: members.contains("a")),
      "b": try facts(2, other, isMember: members.contains("b")),
    ]
    let faults = Preflight.faults(cluster: cluster, facts: facts).map(\.description)
    let warnings = Preflight.warnings(cluster: cluster, facts: facts)
    switch verdict {
    case .nothing: #expect(faults + warnings == [])
    case .refuses(let text): #expect(faults.map { $0.contains(text) } == [true], "\(faults)")
    case .warns(let text):
      #expect(faults == [] && warnings.map { $0.contains(text) } == [true], "\(faults + warnings)")
    }
  }

  private static let address = "uses address 3: eth1 inet 10.244.1.50/24 scope global eth1"
  private static let route = "uses route 10.244.1.0/24 via 192.0.2.254 dev eth0"
  private static let bridge = "uses address 4: cni0 inet 10.244.0.1/24 scope global cni0"
  private static let local = "host-resolver 127.0.0.1\npod-resolver 127.0.0.1"
  private static let dropIn = "drop-in /etc/systemd/system/kubelet.service.d/"

  static let newHosts: [(String, Verdict)] = [
    (address, .refuses("a: its address 10.244.1.50/24 on eth1 overlaps network.podCIDR")),
    ("uses address 3: docker0 inet 10.96.0.1/16 scope global", .refuses("network.serviceCIDR")),
    ("uses address 3: eth1 inet 10.245.0.5/15 scope global", .warns("cannot reach other machines")),
    ("uses address 3: eth1 inet 10.245.0.5/16 scope global", .nothing),
    (route, .refuses("route to 10.244.1.0/24 via 192.0.2.254 on eth0")),
    ("uses route 10.96.7.0/24 dev tun0 table 52", .refuses("route to 10.96.7.0/24 on tun0")),
    ("uses route 10.244.1.0/24 via 192.0.2.2 dev eth0", .warns("keeps the route")),
    ("uses route 10.244.1.0/24 dev eth0", .warns("keeps the route")),
    ("uses route 10.96.0.0/16 dev eth0", .warns("keeps the route")),
    ("uses route 0.0.0.0/1 dev tun0\nuses route default via 192.0.2.254 dev eth0", .nothing),
    ("host-resolver 10.96.0.2", .refuses("name server 10.96.0.2 is in network.serviceCIDR")),
    (bridge, .refuses("interfaces of another pod network: cni0")),
    ("cni-file 10-calico.conflist", .refuses("`rm /etc/cni/net.d/10-calico.conflist`")),
    ("cni-file 87-podman-bridge.conflist\ncni-file 100-crio-bridge.conf", .nothing),
    (local, .refuses("addons.dns.upstreams")),
    ("pod-resolver 192.0.2.53\npod-resolver ::1", .refuses("forward queries to itself")),
    ("host-resolver 127.0.0.53", .nothing),
    ("host-resolver 127.0.0.53\npod-resolver 192.0.2.53", .warns("b: has no name server")),
    (dropIn + "20-own.conf", .refuses("`rm /etc/systemd/system/kubelet.service.d/20-own.conf`")),
    (dropIn + "10-kubeadm.conf\ndrop-in /etc/systemd/system/etcd.service.d/a.conf", .nothing),
    ("containerd-key grpc.address", .refuses("a socket other")),
    ("foreign /etc/k0s\n" + bridge, .refuses("has a cluster")),
  ]

  @Test(arguments: newHosts) func aNewHost(_ lines: String, _ verdict: Verdict) throws {
    try Self.expect(verdict, lines)
  }

  @Test(
    arguments: [
      (address, .warns("on eth1 overlaps network.podCIDR")), (bridge, .nothing),
      ("uses address 3: eth1 inet 10.0.0.5/8 scope global", .nothing),
      ("cni-file 05-cilium.conflist", .warns("05-cilium.conflist")),
      (local, .warns("addons.dns.upstreams")),
      ("closed-port shop/web", .warns("`kubectl delete pod -n shop web`")),
    ] as [(String, Verdict)]
  )
  func aMemberIsNeverRefused(_ lines: String, _ verdict: Verdict) throws {
    try Self.expect(verdict, lines, other: lines, members: ["a", "b"])
  }

  @Test func routersMayKnowThePodsOfARunningCluster() throws {
    try Self.expect(.warns("keeps the route"), Self.route, members: ["b"])
    try Self.expect(.nothing, "uses route 10.0.0.0/8 dev tun0", members: ["b"])
    try Self.expect(.refuses("\n  remove it from the host"), Self.address, members: ["b"])
  }

  @Test(arguments: [CNIType.bridge, .cilium, .calico])
  func multusIsALeftoverOnlyOnANewHost(cni: CNIType) throws {
    let file = "cni-file 00-multus.conf"
    try Self.expect(.nothing, file, members: ["a", "b"]) { $0.network.cni = cni }
    try Self.expect(.refuses("another pod network"), file) { $0.network.cni = cni }
  }

  @Test func presetsHaveTheirOwnNeeds() throws {
    let file = "cni-file 05-cilium.conflist"
    try Self.expect(.nothing, file) { $0.network.cni = .cilium }
    try Self.expect(.refuses("another pod network"), file) { $0.network.cni = .calico }
    try Self.expect(.warns("too old for Cilium"), "kernel 5.4.0") { $0.network.cni = .cilium }
    try Self.expect(.refuses("no BTF"), "lacks-btf yes") { $0.network.cni = .cilium }
    try Self.expect(.warns("no BTF"), "lacks-btf yes") {
      $0.network.cni = .cilium
      $0.charts = [ChartSpec(name: "cilium")]
      $0.charts[0].version = "1.20.1"
    }
    try Self.expect(.nothing, "lacks-btf yes") { $0.network.cni = .calico }
  }

  @Test func theSpecCanResolveAConflict() throws {
    let other = try #require(CIDR("10.200.0.0/16"))
    try Self.expect(.nothing, Self.address) { $0.network.podCIDR = other }
    try Self.expect(.nothing, "drops-forwarded")
    try Self.expect(.nothing, "drops-forwarded") { $0.network.cni = .none }
    try Self.expect(.warns("FORWARD to ACCEPT"), "drops-forwarded") {
      $0.network.cni = .none
      $0.network.hasPodFirewall = false
    }
    try Self.expect(.nothing, Self.bridge) { $0.network.cni = .none }
    try Self.expect(.warns("87-a.conf"), "cni-file 87-a.conf") { $0.network.cni = .none }
    try Self.expect(.nothing, Self.local) { $0.addons.dns.type = DNSType.none }
    try Self.expect(.nothing, Self.local) { $0.addons.dns.plugins = "forward . 192.0.2.53" }
    try Self.expect(.nothing, "cni-file 10-crio-bridge.conflist") {
      $0.hosts[0].runtime.engine = .crio
    }
  }

  @Test func clonesAreTold() throws {
    try Self.expect(.refuses("b: is a clone of a"), "machine-id 1", other: "machine-id 1")
    try Self.expect(.warns("a, b: shares the product"), "product-uuid A", other: "product-uuid a")
    try Self.expect(.nothing, "product-uuid ", other: "product-uuid ")
  }
}
