// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

/// Flags, fields and feature gates in the binaries' own names.
struct SettingsTests {
  /// The fixture, of Kubernetes 1.30, with a line in one of its mappings.
  private static func read(_ line: String, in parent: String) -> SpecResult {
    let (anchor, indent) =
      switch parent {
      case "host": ("roles: [worker]\n", 6)
      case "spec": ("\nspec:\n", 2)
      case "proxy": ("proxy:\n", 6)
      default: ("  \(parent):\n", 4)
      }
    let added = anchor + String(repeating: " ", count: indent) + line + "\n"
    return SpecFixture.read(SpecFixture.text.replacing(anchor, with: added))
  }

  static let keepsSwap = "system: {swap: keep}\n      "

  static let refused: [(String, String, String)] = [
    ("controlPlane", "apiServer: {flags: {event-tll: 2h}}", "did you mean 'event-ttl'"),
    ("controlPlane", "apiServer: {flags: {--event-ttl: 2h}}", "without dashes"),
    ("controlPlane", "apiServer: {flags: {logtostderr: true}}", "it was removed in 1.26"),
    ("controlPlane", "apiServer: {flags: {oidc-client-id: a}}", "use controlPlane.oidc"),
    ("controlPlane", "apiServer: {flags: {event-ttl: \"1h\\nUser=x\"}}", "has a line break"),
    ("controlPlane", "apiServer: {flags: {event-ttl: }}", "is empty"),
    ("controlPlane", "apiServer: {flags: {event-ttl: []}}", "is empty"),
    ("controlPlane", "apiServer: {flags: [--v=2]}", "must be a mapping"),
    ("controlPlane", "scheduler: {flags: {feature-gates: A=true}}", "use kubernetes.featureGates"),
    ("controlPlane", "scheduler: {config: {clientConnection: null}}", "must be a mapping"),
    ("controlPlane", "controllerManager: {flags: {leader-elect: false}}", "at the same time"),
    ("controlPlane", "apiServer: {flags: {authorization-mode: RBAC}}", "access control"),
    ("host", "kubelet: {config: {authentication: {x509: null}}}", "must be a mapping"),
    ("host", "kubelet: {flags: {cluster-domain: other.local}}", "use network.dnsDomain"),
    ("host", "kubelet: {config: {memorySwap: {swapBehavior: LimitedSwap}}}", "system.swap is keep"),
    ("host", "\(keepsSwap)kubelet: {config: {failSwapOn: true}}", "would not start"),
    ("host", "system: {hostAliases: [{ip: 192.0.2.9, hostnames: ['a b']}]}", "a host's name"),
    ("host", "system: {sysctls: {net.ipv4.conf.*.forwarding: 0}}", "name each interface"),
    ("host", "system: {sysctls: {kernel.*: 0}}", "is not a sysctl's name"),
    ("spec", "etcd: {flags: {data-dir: /data}}", "mount the disk at /var/lib/etcd"),
    ("spec", "etcd: {flags: {feature-gates: A=true}}", "etcd 3.5 has no flag 'feature-gates'"),
    ("kubernetes", "featureGates: {NodeSwop: true}", "did you mean 'NodeSwap'"),
    ("kubernetes", "featureGates: {EphemeralContainers: true}", "it was removed in 1.27"),
    ("kubernetes", "featureGates: {ImageVolume: true}", "it was added in 1.31"),
    ("kubernetes", "featureGates: {KMSv2: false}", "has locked this feature gate to true"),
    ("kubernetes", "featureGates: {NodeSwap: \"true\"}", "must be true or false"),
    ("proxy", "config: {ipvs: {strictArp: true}}", "did you mean 'strictARP'"),
    ("proxy", "config: {ipvs.strictARP: true}", "without dots"),
    ("proxy", "config: {conntrack: {min: 5}}", "needs network.proxy.conntrack: proxy"),
    ("network", "httpProxy: {url: \"http://me:hunter2@proxy:3128\"}", "set httpProxy.login"),
    ("network", "httpProxy: {url: \"me:hunter2@proxy:3128\"}", "set httpProxy.login"),
    ("network", "httpProxy: {url: \"http://a\", noProxy: [\"a'b\"]}", "is not one name"),
    ("host", "kubelet: {config: {maxPods: 254}}", "it has 253 addresses for pods"),
    ("host", "kubelet: {config: {maxPods: 0}}", "must be a number above 0"),
    ("host", "kubelet: {config: {maxPods: 1, maxPods: 2}}", "is given twice"),
    ("host", "kubelet: {flags: {max-pods: 300}}", "use kubelet.config.maxPods"),
    ("host", "kubelet: {config: {authentication: {anonymous: {enabled: true}}}}", "access control"),
    ("host", "kubelet: {config: {evictionSoft: {pid.available: 5%}}}", "has no grace period"),
    ("host", "runtime: {containerd: {config: {root: /data}}}", "use runtime.containerd.root"),
    ("host", "runtime: {containerd: {config: {plugins: 1}}}", "cannot be set here"),
    ("host", "runtime: {containerd: {config: {plugins: {cri: {a: 1}}}}}", "not a plugin's name"),
    ("host", "runtime: {containerd: {config: {debug: {level: }}}}", "TOML has no null"),
    ("host", "runtime: {engine: crio, containerd: {root: /data}}", "with the engine crio"),
  ]

  @Test(arguments: refused)
  func aWrongSettingIsRefusedWithAdvice(parent: String, line: String, advice: String) {
    let result = Self.read(line, in: parent)
    let text = result.diagnostics.map(\.description).joined(separator: "\n")
    #expect(result.spec == nil)
    #expect(result.diagnostics.count == 1 && text.contains(advice), "\(text)")
    #expect(!text.contains("hunter2"))
  }

  @Test(arguments: [
    ("host", "kubelet: {config: {maxPods: 253, podPidsLimit: null}, flags: {v: 2}}"),
    ("host", "kubelet: {config: {evictionHard: {memory.available: 1Gi}}}"),
    ("host", "labels: {node-role.kubernetes.io/gpu: \"\", node-restriction.kubernetes.io/a: b}"),
    ("host", #"annotations: {example.com/disks: '[{"path": "/a b"}]'}"#),
    ("host", "runtime: {containerd: {root: /data, config: {metrics: {address: \":1338\"}}}}"),
    ("controlPlane", "scheduler: {config: {profiles: [{schedulerName: packed}]}}"),
    ("controlPlane", "apiServer: {flags: {api-audiences: [a, b], audit-log-path: \"-\"}}"),
    ("controlPlane", "podSecurity: restricted"),
    ("host", "labels: {kubernetes.io/role: storage}"),
    ("host", "system: {sysctls: {net.ipv4.conf.lxc*.rp_filter: 0}}"),
    ("host", "\(keepsSwap)kubelet: {config: {memorySwap: {swapBehavior: LimitedSwap}}}"),
    ("host", "system: {hostAliases: [{ip: 192.0.2.9, hostnames: [a.example, b]}]}"),
    ("controlPlane", "apiServer: {flags: {authorization-mode: [Node, RBAC], secure-port: 6443}}"),
    ("host", "kubelet: {config: {cgroupDriver: systemd}, flags: {cluster-domain: cluster.local}}"),
    ("host", "kubelet: {config: {authentication: {anonymous: {enabled: false}}}}"),
    ("host", "runtime: {containerd: {config: {version: 2}}}"),
    ("kubernetes", "featureGates: {KMSv2: true, NodeSwap: false}"),
  ])
  func aRightSettingIsWrittenBackTheSame(parent: String, line: String) throws {
    let result = Self.read(line, in: parent)
    #expect(result.diagnostics == [])
    let spec = try #require(result.spec)
    #expect(SpecFixture.read(spec.text).spec == spec)
  }

  @Test func failSwapOnAloneKeepsNoSwap() {
    let result = Self.read("kubelet: {config: {failSwapOn: false}}", in: "host")
    #expect(result.diagnostics.map(\.severity) == [.warning])
    #expect(result.spec?.hosts.last?.system.swap == .disable)
  }

  @Test func aFlagKeepsTheTextThatWasWritten() {
    let spec = Self.read("apiServer: {flags: {v: 010, goaway-chance: .010}}", in: "controlPlane")
      .spec
    #expect(spec?.controlPlane.apiServerFlags == ["v": ["010"], "goaway-chance": [".010"]])
  }

  @Test func anUnknownGateOfAMinorWithoutAWholeListIsAWarning() {
    let text = SpecFixture.text.replacing(
      "v1.30.4",
      with: "v1.18.8\n    featureGates: {Novel: true}"
    )
    #expect(SpecFixture.read(text).diagnostics.map(\.severity) == [.warning])
  }

  @Test func eachMinorOnTheWayMustHaveTheGate() throws {
    let spec = try #require(Self.read("featureGates: {KMSv2KDF: true}", in: "kubernetes").spec)
    #expect(spec.rulesBroken(by: KubernetesVersion(1, 29, 0)) == [])
    #expect(
      spec.rulesBroken(by: KubernetesVersion(1, 27, 0)) == [
        "spec.kubernetes.featureGates.KMSv2KDF: Kubernetes 1.27 has no feature gate 'KMSv2KDF': it was "
          + "added in 1.28"
      ]
    )
  }

  @Test func wideNodePortsOpenNoPortOfEtcdOrTheKubeletToEverybody() throws {
    let text = SpecFixture.text.replacing("30000-32767", with: "80-32767")
    let spec = try #require(SpecFixture.read(text).spec)
    #expect(spec.reservedNodePorts == [2379, 2380, 6443, 10249, 10250, 10256, 10257, 10259])
    let open = spec.openPorts(of: spec.hosts[0]).filter { $0.clients == .anyone && !$0.isUDP }
    #expect(
      open.map { $0.range() } == [
        "6443", "80-2378", "2381-6442", "6444-10248", "10251-10255", "10258", "10260-32767",
      ]
    )
  }

  @Test func nodePortsBeginAtOne() {
    let text = SpecFixture.text.replacing("30000-32767", with: "0-32767")
    #expect(SpecFixture.read(text).diagnostics.map(\.suggestion) == ["1-32767"])
  }
}
