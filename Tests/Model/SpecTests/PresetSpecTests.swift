// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Testing
import Values

struct PresetSpecTests {
  private static let cilium = "network: {cni: {type: cilium}}"
  private static let calico = "network: {cni: {type: calico}}"
  private static let traefik = "addons: {ingress: traefik}"
  private static let tainted = "hostDefaults: {taints: ['a:NoSchedule']}"

  private static func pool(_ addresses: String = "192.0.2.50") -> String {
    "addons: {loadBalancer: {addresses: [\(addresses)]}}"
  }

  private static func read(_ keys: String, minor: Int = 36, roles: String = "worker") -> SpecResult
  {
    SpecFixture.read(
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: demo}
      spec: {\(keys), kubernetes: {version: v1.\(minor).0}, hosts: [
        {name: a, ssh: {address: a}, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]},
        {name: b, ssh: {address: b}, nodeIP: 192.0.2.2, roles: [\(roles)]}]}
      """
    )
  }

  private static func usual(_ key: FactKey) -> String {
    Catalog.standard.fact(key, at: Minor(1, 36))
  }

  private static let installed: [(String, String)] = [
    (cilium, "kube-system/cilium \(usual(.ciliumChart))"),
    (
      "network: {cni: {type: cilium}, proxy: {mode: none}}",
      "kube-system/cilium \(usual(.ciliumChart))"
    ),
    (
      "\(cilium), charts: [{name: a, chart: a}, {name: cilium, chart: c.tgz}]",
      "kube-system/cilium /x/c.tgz, default/a /x/a"
    ),
    (
      "\(cilium), charts: [{name: a, chart: a}, {name: b, chart: b, beforePresets: true}]",
      "default/b /x/b, kube-system/cilium \(usual(.ciliumChart)), default/a /x/a"
    ),
    (
      "\(calico), charts: [{name: calico, version: v3.33.0}]",
      "tigera-operator/calico-crds v3.33.0, tigera-operator/calico v3.33.0"
    ),
    (
      "\(traefik), charts: [{name: a, chart: a}]",
      "traefik/traefik-crds \(usual(.gatewayAPIChart)), default/a /x/a, traefik/traefik \(usual(.traefikChart))"
    ),
    (
      "\(pool("192.0.2.64/28")), charts: [{name: metallb, values: v}, {name: a, chart: a}]",
      "metallb-system/metallb \(usual(.metalLBChart)), default/a /x/a"
    ),
    (
      "network: {clusterPorts: [80/tcp, 81-82/udp]}, charts: [{name: cilium, chart: c}]",
      "default/cilium /x/c"
    ),
  ]

  @Test(arguments: installed)
  func presetsBecomeCharts(keys: String, expected: String) throws {
    let result = Self.read(keys)
    #expect(result.diagnostics == [])
    var spec = try #require(result.spec).resolvingPaths(besideSpec: "/x/c.yaml", home: "/")
    let charts = spec.allCharts.map { "\($0.release) \($0.version ?? $0.chart)" }
    #expect(charts.joined(separator: ", ") == expected)
    #expect(SpecFixture.read(spec.text).spec == spec)
    spec.usesCharts = false
    #expect(spec.allCharts == [])
  }

  @Test func onlyPresetsThatNeedItGetPrivileges() throws {
    let addons = "addons: {ingress: traefik, loadBalancer: {addresses: [192.0.2.50]}}"
    let spec = try #require(Self.read("\(Self.calico), \(addons)").spec)
    let privileged = spec.allCharts.filter { $0.podSecurity == .privileged }
    #expect(privileged.map(\.name) == ["calico-crds", "calico", "metallb"])
  }

  private static let digest: String = "'sha256:\(Digest(of: ""))'"
  private static let pins: [(String, String)] = [
    (
      "artifacts: {versions: {runc: v1.5.4, gvisor: 20261012.0}, digests: {runc/arm64: \(digest)}}",
      ""
    ),
    ("addons: {images: {coredns: 'r.example:5000/dns:v1'}}", ""),
    ("artifacts: {versions: {etcd: 3.6.1}}", "use spec.etcd.version"),
    ("artifacts: {versions: {runk: 1.5.4}}", "is unknown"),
    ("artifacts: {versions: {runc: 1.5}}", "is not a release"),
    ("artifacts: {digests: {runc/x64: source}}", "is unknown"),
    ("artifacts: {digests: {runc: \(digest)}}", "set spec.artifacts.versions.runc too"),
    ("artifacts: {digests: {kubernetes: \(digest)}}", "must be `source`"),
    ("addons: {images: {coredns: dns}}", "is not an image with its tag"),
  ]

  @Test(arguments: pins) func otherVersionsAreKeysToo(keys: String, error: String) {
    let result = Self.read(keys)
    #expect(result.diagnostics.map { $0.message.contains(error) } == (error.isEmpty ? [] : [true]))
    if let spec = result.spec { #expect(SpecFixture.read(spec.text).spec == spec) }
  }

  @Test func theVersionFollowsTheMinor() {
    #expect(
      Self.read(Self.cilium, minor: 32).spec?.allCharts.first?.version?.hasPrefix("1.19.") == true
    )
    #expect(Self.read(Self.cilium, minor: 30).spec == nil)
    let chosen = "\(Self.cilium), charts: [{name: cilium, version: 1.18.12}]"
    #expect(Self.read(chosen, minor: 30).spec?.allCharts.first?.version == "1.18.12")
  }

  private static let refused: [(String, String)] = [
    ("charts: [{name: cilium}]", "is missing: only an entry for a preset"),
    ("\(cilium), charts: [{name: cilium, namespace: b}]", "installs Cilium in kube-system"),
    ("\(traefik), charts: [{name: traefik}, {name: traefik, namespace: traefik}]", "second entry"),
    ("network: {cni: {type: calico}, proxy: {mode: none}}", "calico needs kube-proxy"),
    ("\(calico), charts: [{name: calico, version: v3.31.0}]", "exists only from Calico 3.32 on"),
    ("network: {cni: {type: cilium}, mtu: 1400}", "has no effect on Cilium"),
    ("network: {cni: {backend: wireguard}}", "encrypts nothing with the type bridge"),
    ("network: {cni: {type: cilium, backend: wireguard}}", "encrypts nothing"),
    (pool("192.0.2.2-192.0.2.9"), "192.0.2.2, the address of b"),
    ("\(pool("192.0.2.8/29")), controlPlane: {virtualIP: 192.0.2.10}", "the virtual IP"),
    (pool("10.244.3.0/24"), "addresses of pods"),
    (pool("10.96.3.1"), "cluster IPs"),
    (pool("127.0.0.1"), "127.0.0.0/8, which is reserved"),
    (pool("224.0.0.0/28"), "224.0.0.0/3, which is reserved"),
    (pool("192.0.2.64/28, 192.0.2.70"), "overlaps 192.0.2.64-192.0.2.79"),
    (pool("'fd00::1'"), "IP family"),
    (pool("192.0.2.9-192.0.2.8"), "is not an address"),
    (pool("'192.0.2.9-fd00::1'"), "is not an address"),
    ("\(traefik), \(tainted)", "no node can run Traefik"),
    ("\(pool()), \(tainted)", "no node can run MetalLB"),
    ("\(pool()), charts: [{name: metallb, podSecurity: baseline}]", "refuses the pods of MetalLB"),
    ("network: {clusterPorts: [9100]}", "such as 9100/tcp"),
    ("network: {clusterPorts: [9-8/tcp]}", "such as 9100/tcp"),
    ("network: {clusterPorts: [1-100/tcp]}", "SSH"),
    ("network: {clusterPorts: [2379/tcp]}", "etcd"),
  ]

  @Test(arguments: refused)
  func refuses(keys: String, text: String) {
    let errors = Self.read(keys).diagnostics.filter { $0.severity == .error }
    #expect(errors.map { $0.message.contains(text) } == [true], "\(errors)")
  }

  @Test func anotherToolChoosesVersionAndTolerations() {
    let keys = "\(Self.pool()), \(Self.tainted), charts: [{name: metallb, managedBy: flux}]"
    let errors = Self.read(keys, minor: 24).diagnostics.filter { $0.severity == .error }
    #expect(errors == [])
  }

  @Test func taintedControlPlanesTakeAddons() {
    let taint = "hostDefaults: {taints: ['node-role.kubernetes.io/control-plane:NoSchedule']}"
    #expect(Self.read("addons: {metrics: metrics-server}, \(taint)").diagnostics == [])
  }

  @Test func olderAddonsWithoutANodeCauseAWarning() {
    let result = Self.read("addons: {metrics: metrics-server}, \(Self.tainted)")
    #expect(result.spec != nil)
    let expected = "no node can run CoreDNS, metrics-server: add a worker without taints"
    #expect(result.diagnostics.map(\.message) == [expected])
  }

  private static let webhooks: [(String, [Diagnostic.Severity])] = [
    (pool(), []), ("network: {cni: {type: none}}", [.warning]), (calico, [.error]),
    ("network: {cni: {type: flannel}}, \(pool())", [.error]),
  ]

  @Test(arguments: webhooks)
  func anAPIServerMustReachWebhooks(keys: String, expected: [Diagnostic.Severity]) {
    let found = Self.read(keys, roles: "control-plane").diagnostics
    #expect(found.filter { $0.message.contains("webhook") }.map(\.severity) == expected)
  }
}
