// SPDX-License-Identifier: Apache-2.0

import Catalog
import TestSupport
import Testing
import Values

@testable import Spec

struct SpecRoundTripTests {
  @Test(arguments: UInt64(0)..<60)
  func writtenSpecsReadTheSame(seed: UInt64) throws {
    var generator = SeededGenerator(seed: seed)
    let spec = Self.spec(&generator)
    for text in [
      spec.text, ExampleWriter.text(of: spec, introduction: "x"),
    ] {
      let result = SpecFixture.read(text)
      #expect(result.diagnostics.filter { $0.severity == .error }.map(\.description) == [])
      #expect(result.spec == spec)
    }
  }

  /// Returns a valid spec with random values.
  static func spec(_ generator: inout SeededGenerator) -> ClusterSpec {
    func flip() -> Bool { Bool.random(using: &generator) }
    func pick<Item>(_ items: [Item]) -> Item {
      items[Int.random(in: 0..<items.count, using: &generator)]
    }
    var spec = ClusterSpec(
      name: pick(["a", "yes", "on", "a-1", "x1e3"]),
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 25, pick([0, 9, 12]))),
      controlPlane: ControlPlaneSpec(
        endpoint: Endpoint(host: pick(["10.1.1.1", "api.example"]), port: pick([443, 6443]))
      ),
      hosts: []
    )
    if flip() { spec.controlPlane.admissionPlugins = ["AlwaysPullImages", "LimitRanger"] }
    if flip() { spec.controlPlane.disabledAdmissionPlugins = ["PodSecurityPolicy"] }
    spec.controlPlane.podSecurity = flip() ? pick(PodSecurity.allCases) : .baseline
    if flip() { spec.controlPlane.extraSANs = ["*.example.com", "10.2.2.2"] }
    if flip() {
      spec.network = NetworkSpec(
        podCIDR: CIDR(base: IPAddress(raw: 0x0A40_0000), prefix: pick([16, 20])),
        nodePrefix: pick([26, 28]),
        nodePorts: pick([1000...2000, 30000...32767]),
        dnsDomain: pick(["cluster.local", "k8s"]),
        cni: pick([CNIType.bridge, .none, .flannel]),
        proxyMode: pick([.userspace, .iptables, .ipvs]),
        flannelBackend: pick(FlannelBackend.allCases),
        conntrack: pick(ConntrackOwner.allCases),
        conntrackBuckets: pick([nil, 1024, 65536])
      )
      if spec.network.flannelBackend == .wireguard { spec.network.cni = .flannel }
      spec.network.trustedSources = pick([[], [CIDR(only: IPAddress(raw: 0xC000_0208))]])
    }
    if flip() {
      spec.pki = PKISpec(
        algorithm: pick(KeyAlgorithm.allCases),
        authorityHours: 9000,
        leafHours: pick([1, 9000]),
        userAuthorities: pick([
          nil, "my: directory", "~/x", "#1", "'", "\"q\" \\", "ü {a}", "1e3", "null",
        ])
      )
    }
    spec.pki.hostHours = 8000
    if flip() { spec.secretsEncryption.provider = pick(EncryptionProvider.allCases) }
    if flip() { spec.audit = AuditSpec(maxAge: 0, maxBackup: pick([0, 7]), maxSize: 1) }
    if flip() { spec.etcd.version = KubernetesVersion(3, 5, 1) }
    if flip() {
      spec.artifacts.sources = [
        pick([.directory("x - y: z"), .mirror("http://a:8/b?c#d")]), .build,
      ]
    }
    if flip() {
      spec.addons.dns = DNSSpec(
        type: pick([nil, .coredns, DNSType.none]),
        upstreams: [DNSServer(address: IPAddress(raw: 0x0A00_0001), port: pick([53, 5353]))],
        stubDomains: [
          StubDomain(
            domain: "corp.example",
            servers: [DNSServer(address: IPAddress(raw: 0x0A00_0002))]
          )
        ],
        plugins: pick([nil, "log", "hosts {\n  10.1.1.1 a.example\n}\n"]),
        serverBlocks: pick([nil, "example.org:53 {\n  whoami\n}"])
      )
    }
    spec.addons.storage = pick(StorageType.allCases)
    if spec.network.cni != .flannel { spec.addons.metrics = pick(MetricsType.allCases) }
    if flip() {
      spec.manifests = [
        .path(pick(["apps/", "a: b.yaml", "~/x"])),
        .url("https://example.com/a.yaml", Digest(of: "a")),
      ]
      spec.charts = [
        ChartSpec(
          name: "a",
          chart: pick(["charts/a", "a: b.tgz"]),
          values: pick([[], ["#v"], ["a", "b"]])
        ),
        ChartSpec(
          name: "a",
          namespace: "b",
          repository: pick(["https://example.com", "oci://example.com:5000/charts"]),
          chart: "c",
          version: pick(["1.2.3", "v1.0.0-rc.1+b"]),
          digest: pick([nil, Digest(of: "c")])
        ),
      ]
    }
    if flip() {
      spec.registries = [
        RegistrySpec(
          name: pick(["docker.io", "r.example:5000"]),
          mirrors: [RegistryMirror(registry: "10.0.0.1:5000", path: pick(["", "a/b-c"]))],
          caFile: pick([nil, "ca: x"]),
          login: pick([nil, RegistryCredentials(username: "a$b c", passwordFile: "#p")])
        ), RegistrySpec(name: "localhost", protocol: pick(RegistryProtocol.allCases)),
      ]
    }
    if spec.network.cni == .flannel { spec.artifacts.sources.append(.directory("mine")) }
    for number in 1...Int.random(in: 1...4, using: &generator) {
      var host = HostSpec(
        name: "h\(number)",
        ssh: SSHSpec(address: "h\(number)"),
        nodeIP: IPAddress(raw: 0xC000_0200 + UInt32(number)),
        roles: number == 1 ? Set(Role.allCases) : [pick(Role.allCases)]
      )
      if flip() {
        host.ssh = SSHSpec(
          address: "h\(number)",
          port: pick([nil, 1, 65535]),
          user: pick([nil, "a_b"]),
          identityFile: pick([nil, "*key", "&key"]),
          hostKey: pick([nil, SSHSyntax.exampleKey]),
          jump: pick([nil, "u@j:1"])
        )
      }
      if flip() { host.profile = pick(Profile.allCases) }
      if flip() {
        host.labels = ["tier": pick(["", "1", "true", "1.5", "yes", "a"]), "x.y/z": "b"]
      }
      if flip() { host.taints = [Taint(key: "x.y/z", value: pick(["", "1"]), effect: .noExecute)] }
      spec.hosts.append(host)
    }
    return spec
  }
}
