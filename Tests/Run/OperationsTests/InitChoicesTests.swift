// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Testing
import Values

@testable import Facts
@testable import Operations

/// What `init` decides from the reports of hosts.
@Suite struct InitChoicesTests {
  /// Returns a host with `addresses`, such as `eth0 192.0.2.11/24`; eth0 has the default route.
  private static func host(
    _ number: Int,
    _ addresses: [String]? = nil,
    named address: String? = nil,
    routes: [String] = []
  ) throws -> NewCluster.Host {
    let own = (addresses ?? ["eth0 192.168.2.\(number)/24"]).map { $0.split(separator: " ") }
    let lines =
      ["kubewright-networks 1", "route4 default dev eth0", "route6 default dev eth0"]
      + own.map { "address 2: \($0[0]) inet \($0[1]) scope global" }
      + routes.map { "route4 \($0) dev tun0" } + ["end"]
    let networks = try HostNetworks(lines.joined(separator: "\n"))
    var facts = HostFacts(hostname: "ubuntu", machineID: "id-\(number)")
    facts.subnets = networks.addresses.map(\.subnet)
    return NewCluster.Host(
      argument: "host-\(number)",
      ssh: SSHSpec(address: address ?? "host-\(number)", user: "ubuntu"),
      facts: facts,
      networks: networks
    )
  }

  /// Returns the spec as later commands read it, which must have no warning.
  private static func spec(_ hosts: [NewCluster.Host]) throws -> ClusterSpec {
    let cluster = try NewCluster(
      name: "mine",
      release: .exactly(KubernetesVersion(1, 34, 3)),
      hosts: hosts
    )
    let read = SpecReader.read(text: cluster.text, file: "cluster.yaml")
    #expect(read.diagnostics == [])
    var expected: ClusterSpec = cluster.spec
    expected.controlPlane.podSecurity = .baseline
    expected.pki.hostHours = 43_800
    #expect(read.spec == expected)
    #expect(!cluster.text.contains("podSecurity") && !cluster.text.contains("policy: kube-router"))
    return cluster.spec
  }

  private static func error(_ hosts: [NewCluster.Host]) -> String {
    do { return "no error: \(try spec(hosts).text)" } catch { return "\(error)" }
  }

  @Test(arguments: [
    ("Web_1.example.com db", "a b", "web-1 db"),
    ("ubuntu ubuntu db", "a.example.com b c", "a b db"),
    ("ubuntu ubuntu", "192.0.2.11 192.0.2.12", "node-1 node-2"),
    ("localhost.localdomain", "2001:db8::1", "node-1"),
    ("localhost localhost", "localhost localhost", "node-1 node-2"),
    ("ubuntu node-1 ubuntu", "192.0.2.11 192.0.2.12 192.0.2.13", "node-2 node-1 node-3"),
    ("a ubuntu ubuntu", "x a b", "a node-2 b"),
    ("(none) 10.0.0.1 -x größe", "h.a h.b h.c h.d", "node-1 node-2 node-3 node-4"),
  ])
  func namesAreValidAndUnique(hostnames: String, addresses: String, expected: String) {
    let hosts = zip(hostnames.split(separator: " "), addresses.split(separator: " "))
    let names = HostNames.choose(for: hosts.map { (String($0), String($1)) })
    #expect(names.joined(separator: " ") == expected)
  }

  @Test(arguments: [(1, 1), (2, 1), (3, 3), (4, 3), (12, 3)])
  func etcdHasAnOddNumberOfMembers(hosts: Int, members: Int) throws {
    let spec = try Self.spec((1...hosts).map { try Self.host($0) })
    #expect(spec.hosts(with: .etcd) == Array(spec.hosts.prefix(members)))
    #expect(spec.hosts(with: .controlPlane) == spec.hosts(with: .etcd))
    #expect(spec.hosts(with: .worker).count == hosts)
    var network = NetworkSpec()
    network.policy = .kubeRouter
    #expect(spec.network == network)
  }

  @Test(arguments: [(20, "", "needs Kubernetes 1.21"), (34, "ip_set", "host-2: its kernel")])
  func policiesStayOffWhereKubeRouterCannotRun(minor: Int, module: String, note: String) throws {
    var hosts = try [Self.host(1), Self.host(2)]
    hosts[1].facts.lacksForProxy = [module]
    let cluster = try NewCluster(
      name: "a",
      release: .exactly(KubernetesVersion(1, minor, 1)),
      hosts: hosts
    )
    #expect(cluster.spec.network.policy == .none)
    #expect(cluster.text.contains(note))
  }

  /// The logins are in a management VRF, so the switches do not report their addresses.
  @Test(arguments: [
    (2, 20, Architecture.x86, RuntimeEngine.docker, false), (3, 34, .amd64, .containerd, false),
    (4, 34, .amd64, .containerd, true), (1, 34, .amd64, .containerd, false),
  ])
  func switchesGetWhatWorksOnThem(
    count: Int,
    minor: Int,
    architecture: Architecture,
    engine: RuntimeEngine,
    hasEndpoint: Bool
  ) throws {
    let hosts = try (1...count).map { number in
      var host = try Self.host(number, ["et1 10.0.0.\(number)/24", "lo0 1.1.1.\(number)/32"])
      host.facts.osID = "eos"
      host.facts.flash = FlashFacts(fileSystem: "vfat", freeMiB: 2000)
      host.facts.architecture = architecture
      host.facts.tools = ["docker": "/bin/docker", "dockerd": "/bin/dockerd"]
      return host
    }
    let cluster = try NewCluster(
      name: "a",
      release: .exactly(KubernetesVersion(1, minor, 2)),
      hosts: hosts
    )
    let spec = try #require(SpecReader.read(text: cluster.text, file: "cluster.yaml").spec)
    #expect(spec.network.cni == .vxlan)
    #expect(spec.hosts.map(\.nodeIP.description) == (1...count).map { "1.1.1.\($0)" })
    #expect(spec.controlPlane.endpoint?.host == (hasEndpoint ? "1.1.1.1" : nil))
    for host in spec.hosts {
      #expect(host.runtime.engine == engine && host.profile == .eos)
      #expect((host.runtime.containerd.source == .project) == (engine == .containerd))
    }
  }

  static let switches: [(Architecture, Int, [String], String)] = [
    (.amd64, 252, [], "v1.36.3"), (.amd64, 197, [], "v1.23.17"), (.x86, 229, [], "v1.23.17"),
    (.x86, 197, ["cgroup-pids"], "v1.19.16"), (.amd64, 252, ["cgroup-pids"], "v1.19.16"),
  ]

  @Test(arguments: switches)
  func choosesTheNewestReleaseThatAllSwitchesRun(
    architecture: Architecture,
    systemd: Int,
    lacks: [String],
    expected: String
  ) throws {
    var hosts = try (1...2).map { try Self.host($0) }
    hosts[1].facts.osID = "eos"
    hosts[1].facts.flash = FlashFacts(fileSystem: "vfat", freeMiB: 2000)
    hosts[1].facts.architecture = architecture
    hosts[1].facts.systemdVersion = systemd
    hosts[1].facts.lacksForProxy = lacks
    let preferred = KubernetesVersion(1, 36, 3)
    let chosen = try NewCluster(name: "a", release: .atMost(preferred), hosts: hosts)
    #expect(chosen.spec.kubernetes.version.description == expected)
    let named = try NewCluster(name: "a", release: .exactly(preferred), hosts: hosts)
    #expect(named.spec.kubernetes.version == preferred)
    for notes in [chosen.notes, named.notes] {
      let isExplained = notes.contains { $0.contains(expected) && $0.contains("host-2") }
      #expect(isExplained == (expected != preferred.description))
    }
  }

  /// `N` stands for the number of each host.
  @Test(arguments: [
    // NAT on the first interface, as with Vagrant
    (["eth0 10.0.2.15/24", "eth1 192.168.56.N/24"], "host-N", "192.168.56.N"),
    // a public address that no interface has, as on EC2
    (["eth0 172.31.N.9/24"], "203.0.113.N", "172.31.N.9"),
    // a private network beside public ones, and a second address that leads nowhere
    (["eth0 198.51.N.9/24", "eth0 10.10.0.N/16", "eth1 10.114.0.N/20"], "host-N", "10.114.0.N"),
    (["eth1 10.1.0.N/24", "eth0 10.0.0.N/24"], "host-N", "10.0.0.N"),
    (["eth1 10.1.0.N/24", "eth0 10.0.0.N/24"], "10.1.0.N", "10.1.0.N"),
    (["eth0 2001:db8::N/64", "eth0 10.0.0.N/24"], "2001:db8::N", "10.0.0.N"),
    (["docker0 172.17.0.N/16", "eth0 2001:db8::N/64"], "host-N", "2001:db8::N"),
    (["br-0123456789ab 172.18.0.N/16", "br-lan 10.N.0.1/24"], "host-N", "10.N.0.1"),
  ])
  func nodeIPsReachEachOther(addresses: [String], named: String, expected: String) throws {
    func text(_ pattern: String, _ number: Int) -> String {
      pattern.replacing("N", with: "\(number)")
    }
    let hosts = try (1...3).map { number in
      try Self.host(number, addresses.map { text($0, number) }, named: text(named, number))
    }
    let spec = try Self.spec(hosts)
    #expect(spec.hosts.map(\.nodeIP.description) == (1...3).map { text(expected, $0) })
  }

  @Test(arguments: [
    ("eth0 192.0.2.1/24", ["10.8.0.0/24"], "10.244.0.0/16 10.96.0.0/16"),
    ("eth0 10.244.7.1/24", [], "10.245.0.0/16 10.96.0.0/16"),
    ("eth0 192.0.2.1/24", ["10.96.200.1"], "10.244.0.0/16 10.245.0.0/16"),
    ("eth0 192.0.2.1/24", ["10.240.0.0/12"], "10.97.0.0/16 10.96.0.0/16"),
    ("eth0 10.0.0.1/8", [], "172.24.0.0/16 172.25.0.0/16"),
    ("eth0 192.0.2.1/24", ["10.0.0.0/8", "172.16.0.0/12"], "198.18.0.0/16 198.19.0.0/16"),
    ("eth0 192.0.2.1/24", ["0.0.0.0/1", "128.0.0.0/1"], "10.244.0.0/16 10.96.0.0/16"),
    ("eth0 2001:db8::1/64", [], "fd00:10:244::/48 fd00:10:96::/112"),
    ("eth0 fd00:10:96::1/64", [], "fd00:10:244::/48 fd00:10:200::/112"),
  ])
  func networksOverlapNothing(address: String, routes: [String], expected: String) throws {
    let network = try Self.spec([Self.host(1, [address], routes: routes)]).network
    #expect("\(network.podCIDR) \(network.serviceCIDR)" == expected)
  }

  @Test func theRoutesOfAllHostsCount() throws {
    let hosts = try [Self.host(1), Self.host(2, routes: ["10.244.0.0/15"])]
    let cluster = try NewCluster(
      name: "mine",
      release: .exactly(KubernetesVersion(1, 34, 3)),
      hosts: hosts
    )
    #expect(cluster.spec.network.podCIDR == CIDR("10.246.0.0/16"))
    #expect(cluster.text.contains("because the hosts use addresses in 10.244.0.0/16"))
  }

  @Test(arguments: [
    ("192.168.2.2/24", nil, CNIType.bridge), ("192.168.3.2/24", nil, .flannel),
    ("192.168.2.2/24", Cloud.aws, .flannel),
  ])
  func flannelReplacesRoutesThatWouldNotWork(second: String, cloud: Cloud?, cni: CNIType) throws {
    var hosts = try [Self.host(1), Self.host(2, ["eth0 \(second)"])]
    hosts[1].facts.cloud = cloud
    #expect(try Self.spec(hosts).network.cni == cni)
  }

  @Test(arguments: [(Cloud.hetzner, true), (.azure, false)])
  func aKnownCloudIsOnlySuggested(cloud: Cloud, isSuggested: Bool) throws {
    var hosts = try [Self.host(1)]
    hosts[0].facts.cloud = cloud
    let release: ReleaseChoice = .exactly(KubernetesVersion(1, 34, 3))
    let cluster = try NewCluster(name: "mine", release: release, hosts: hosts)
    #expect(cluster.spec.kubernetes.cloudProvider == .none)
    #expect(cluster.text.contains("set kubernetes.cloudProvider to hetzner") == isSuggested)
  }

  /// The user names the public addresses, and each host has a `second` one.
  @Test(arguments: [
    ("eth1 10.0.0.N/24", "172.16.0.0/16", "10.0.0.2 vxlan", "private network 10.0.0.0/24"),
    ("eth1 10.0.0.N/32", "10.0.0.0/16", "10.0.0.2 vxlan", "private network 10.0.0.0/16"),
    ("eth1 fd07::N/64", "172.16.0.0/16", "203.0.113.2 wireguard", "with WireGuard"),
    ("eth1 10.0.N.1/24", "172.16.0.0/16", "203.0.113.2 wireguard", "with WireGuard"),
    ("eth0 10.10.0.N/16", "172.16.0.0/16", "203.0.113.2 wireguard", "with WireGuard"),
    ("docker0 172.17.0.N/16", "172.16.0.0/16", "203.0.113.2 wireguard", "with WireGuard"),
  ])
  func podTrafficIsPrivateOrEncrypted(second: String, route: String, choice: String, note: String)
    throws
  {
    let hosts: [NewCluster.Host] = try (1...2).map { number in
      let own: [String] = ["eth0 203.0.113.\(number)/24", second.replacing("N", with: "\(number)")]
      return try Self.host(number, own, named: "203.0.113.\(number)", routes: [route])
    }
    let spec = try Self.spec(hosts)
    #expect(spec.network.cni == .flannel)
    let names: [String] = choice.hasSuffix("vxlan") ? ["203.0.113.1"] : []
    #expect(spec.controlPlane.extraSANs == names)
    #expect("\(spec.hosts[1].nodeIP) \(spec.network.flannelBackend.rawValue)" == choice)
    let cluster = try NewCluster(
      name: "a",
      release: .exactly(KubernetesVersion(1, 34, 3)),
      hosts: hosts
    )
    #expect(cluster.text.contains(note))
  }

  @Test func aKernelWithoutWireGuardIsNamed() throws {
    var hosts = try [Self.host(1, ["eth0 192.0.2.1/24"]), Self.host(2, ["eth0 203.0.113.2/24"])]
    hosts[1].facts.lacksForProxy = ["wireguard"]
    let cluster = try NewCluster(
      name: "a",
      release: .exactly(KubernetesVersion(1, 34, 3)),
      hosts: hosts
    )
    #expect(cluster.spec.network.cni == .flannel && cluster.spec.network.flannelBackend == .vxlan)
    #expect(cluster.text.contains("not encrypted") && cluster.text.contains("wireguard on host-2"))
  }

  @Test func hostsThatCannotFormAClusterAreRejected() throws {
    let first = try Self.host(1)
    var clone = try Self.host(2)
    var owned = try Self.host(3)
    var foreign = try Self.host(4)
    clone.facts.machineID = first.facts.machineID
    owned.facts.manifestCluster = "production"
    foreign.facts.foreign = ["/etc/k0s"]
    let all = Self.error([first, clone, owned, foreign, first])
    #expect(all.contains("host-2: is a clone of host-1"))
    #expect(all.contains("host-3: belongs to the cluster 'production' already"))
    #expect(all.contains("host-4: has a cluster that Kubewright did not install: /etc/k0s"))
    #expect(all.contains("host-1: is the same machine as host-1"))

    let behindNAT = try (1...2).map { try Self.host($0, ["eth0 10.0.2.15/24"]) }
    #expect(Self.error(behindNAT).contains("host-2: has no unique address that the other hosts"))
    let mixed = try [first, Self.host(2, ["eth0 2001:db8::2/64"])]
    #expect(Self.error(mixed).contains("others only IPv6"))
    let routes = ["10.0.0.0/8", "172.16.0.0/12", "198.18.0.0/15", "100.64.0.0/10"]
    #expect(Self.error([try Self.host(1, routes: routes)]).contains("no network is free"))
  }

  @Test func aRaspberryPiNeedsThe64BitSystem() throws {
    var host = try Self.host(1)
    host.facts.architecture = .arm
    #expect(Self.error([host]).contains("host-1: has a 32-bit ARM system on its 64-bit kernel"))
    host.facts.architecture = .arm64
    #expect(try Self.spec([host]).hosts.count == 1)
  }
}
