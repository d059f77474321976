// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Testing
import Values

@testable import Components
@testable import Spec

/// What the flags, fields and gates of a spec do to the files of hosts.
struct UserSettingsTests {
  private var fixture = Fixture(KubernetesVersion(1, 34, 3))

  private func words(of component: String) throws -> [String] {
    UnitFile.command(
      in: try fixture.resources("alpha").text("/etc/systemd/system/\(component).service")
    )
  }

  @Test mutating func aFlagReplacesOursAndAListRepeatsIt() throws {
    let odd = #"a b;%n$HOME"\"#
    fixture.cluster.controlPlane.apiServerFlags = [
      "request-timeout": ["5m"], "api-audiences": ["one", odd],
    ]
    fixture.cluster.etcd.flags = ["log-outputs": ["stdout", "stderr"]]
    let flags = try words(of: "kube-apiserver")
    #expect(
      flags.suffix(3) == ["--api-audiences=one", "--api-audiences=\(odd)", "--request-timeout=5m"]
    )
    #expect(flags.count { $0.hasPrefix("--request-timeout") } == 1)
    #expect(try words(of: "etcd").last == "--log-outputs=stdout,stderr")
  }

  @Test mutating func featureGatesReachEveryComponent() throws {
    fixture = Fixture(KubernetesVersion(1, 20, 2))
    fixture.haveBothFamilies()
    fixture.cluster.kubernetes.featureGates = ["TTLAfterFinished": true]
    for component in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
      #expect(
        try words(of: component).filter { $0.hasPrefix("--feature-gates") }
          == ["--feature-gates=IPv6DualStack=true,TTLAfterFinished=true"]
      )
    }
    for path in [Layout.kubeletConfig, Layout.proxyConfig] {
      #expect(
        try fixture.resources("alpha").text(path)
          .contains("featureGates:\n  IPv6DualStack: true\n  TTLAfterFinished: true\n")
      )
    }
  }

  @Test mutating func anExternalCloudProviderIsForKubeletsAndControllers() throws {
    fixture.cluster.kubernetes.cloudProvider = .external
    let components = try KubernetesComponent.allCases.filter {
      try words(of: $0.rawValue).contains("--cloud-provider=external")
    }
    #expect(components == [.controllerManager, .kubelet])
  }

  @Test mutating func oneEvictionThresholdKeepsTheOthersAndNullRemoves() throws {
    fixture.cluster.hosts[0].kubelet.config = [
      "evictionHard": ["memory.available": "1Gi"], "podPidsLimit": .null,
    ]
    let file = try KubeletConfiguration.document(fixture.context("alpha"))
    #expect(
      file["evictionHard"] == [
        "memory.available": "1Gi", "nodefs.available": "5%", "nodefs.inodesFree": "3%",
        "imagefs.available": "5%",
      ]
    )
    #expect(file["podPidsLimit"] == nil)
  }

  static let periods: [(JSONValue, JSONValue)] = [
    ("0s", "0s"), (.null, "0s"), ("2s", "0s"), ("9s", "3s"), ("10s", "10s"), ("2m", "10s"),
  ]

  @Test(arguments: periods)
  mutating func criticalPodsGetAPartOfTheShutdown(total: JSONValue, critical: JSONValue) throws {
    fixture.facts.delaysShutdown = true
    fixture.cluster.hosts[0].kubelet.config = ["shutdownGracePeriod": total]
    let file = try KubeletConfiguration.document(fixture.context("alpha"))
    #expect(file["shutdownGracePeriod"]?.string == total.string)
    #expect(file["shutdownGracePeriodCriticalPods"] == critical)
  }

  @Test mutating func ourShutdownPeriodsFitTheOtherSettings() throws {
    fixture.facts.delaysShutdown = false
    fixture.cluster.hosts[0].kubelet.config = ["shutdownGracePeriodCriticalPods": "5s"]
    let completed = try KubeletConfiguration.document(fixture.context("alpha"))
    #expect(completed["shutdownGracePeriod"] == "30s")
    fixture.facts.delaysShutdown = true
    fixture.cluster.hosts[0].kubelet.config = [:]
    fixture.cluster.kubernetes.featureGates = ["GracefulNodeShutdown": false]
    let gated = try KubeletConfiguration.document(fixture.context("alpha"))
    #expect(gated["shutdownGracePeriod"] == nil)
  }

  @Test func aPolicyIsRenderedAsItIsForTheMinorsThatAcceptIt() throws {
    let policy = "apiVersion: audit.k8s.io/v1beta1\nrules: [{level: None, verb: [get]}]"
    func context(_ minor: Int) -> HostContext {
      var fixture = Fixture(Minor(1, minor))
      fixture.cluster.audit.policyFile = "/a"
      var context = fixture.context("alpha")
      context.userFiles = UserFiles(["/a": Array(policy.utf8)])
      return context
    }
    let old = context(23)
    let new = context(24)
    #expect(try APIServer.resources(old).text(Layout.auditPolicy) == policy)
    #expect(
      try old.userFiles.checkAuditPolicy(of: old.cluster)
        == ["/a:2:23: a rule has no field 'verb'; did you mean 'verbs'?"]
    )
    #expect(throws: Failures.self) { try APIServer.resources(new) }
  }

  @Test mutating func anOldKernelKeepsItsConnectionTable() throws {
    fixture.cluster.network.conntrack = .proxy
    fixture.cluster.network.proxyConfig = ["conntrack": ["maxPerCore": 9]]
    #expect(try fixture.resources("alpha").text(Layout.proxyConfig).contains("maxPerCore: 9"))
    fixture.facts.kernel = "3.10.0"
    #expect(try fixture.resources("alpha").text(Layout.proxyConfig).contains("maxPerCore: 0"))
  }

  /// Any other flag of ours needs a decision when it is added: users can replace it.
  @Test func usersCanReplaceOnlyTheseFlagsOfOurs() throws {
    let components = KubernetesComponent.allCases.filter { $0 != .proxy }
      .map { ($0.rawValue, SettingNames.flags($0)) }
    let open = try (components + [("etcd", .etcdFlags)]).flatMap { component, names in
      try words(of: component).dropFirst().map { String($0.dropFirst(2).prefix { $0 != "=" }) }
        .filter { names.setting($0)?.advice == nil }
    }
    #expect(
      Set(open) == [
        "audit-log-path", "auto-compaction-retention", "cipher-suites", "enable-aggregator-routing",
        "kubelet-preferred-address-types", "pod-infra-container-image", "profiling",
        "quota-backend-bytes", "request-timeout", "requestheader-extra-headers-prefix",
        "requestheader-group-headers", "requestheader-username-headers",
        "service-account-extend-token-expiration", "service-account-lookup",
        "terminated-pod-gc-threshold", "tls-cipher-suites", "tls-min-version", "volume-plugin-dir",
      ]
    )
  }

  @Test(arguments: [
    ("kube-apiserver --profiling", "spec.controlPlane.apiServer.flags.profiling"),
    ("kube-scheduler --feature-gates", "spec.kubernetes.featureGates"),
    ("parallelism", "spec.controlPlane.scheduler.config.parallelism"),
    ("max-pods", "spec.hosts[].kubelet.config.maxPods"),
  ])
  mutating func explainNamesTheKeyAndNoBenchmark(subject: String, key: String) throws {
    fixture.cluster.controlPlane.apiServerFlags = ["profiling": ["true"]]
    fixture.cluster.controlPlane.scheduler.config = ["parallelism": 8]
    fixture.cluster.kubernetes.featureGates = ["ImageVolume": true]
    fixture.cluster.hosts[0].kubelet.config = ["maxPods": 200]
    let lines = try Explain.answer(for: subject, context: fixture.context("alpha"))
    #expect(lines.last == "  set by: \(key)")
    #expect(!lines.contains { $0.contains("CIS") })
  }

  @Test func aPatchReplacesKeysAndAddsKeysAndTables() {
    var file = TOMLPatch(
      "version = 2\n\n# Why.\n[a.\"b.c\"]\n  x = 1\n\n  [a.\"b.c\".d]\n    x = 2\n"
    )
    file.set(["a", "b.c", "x"], to: "\"\n")
    file.set(["a", "b.c", "y"], to: [["k": true], .number(0.5)])
    file.set(["top"], to: -999)
    file.set(["e", "f"], to: 1)
    #expect(
      file.text == #"""
        version = 2
        top = -999  # from the spec

        # Why.
        [a."b.c"]
          x = "\"\n"  # from the spec
          y = [{k = true}, 0.5]  # from the spec

          [a."b.c".d]
            x = 2

        [e]
          f = 1  # from the spec

        """#
    )
  }

  @Test mutating func containerdMovesOnlyBeforeTheHostHasPods() throws {
    fixture.cluster.hosts[0].runtime.containerd.root = "/data/images"
    #expect(
      try fixture.resources("alpha").text(Layout.containerdConfig).contains(
        "\nroot = \"/data/images\""
      )
    )
    fixture.facts.paths.append("/var/lib/kubelet/pods")
    let moved = fixture
    #expect(throws: Failure.self) { try moved.resources("alpha") }
  }

  @Test(arguments: RuntimeEngine.allCases)
  mutating func theProxyIsASecretThatComesFirstAndRestartsTheRuntime(engine: RuntimeEngine) throws {
    fixture = Fixture(KubernetesVersion(1, 22, 4))
    fixture.cluster.hosts[2].runtime = RuntimeSpec(
      engine: engine,
      crio: engine == .crio ? CRIOSpec(source: .host) : nil
    )
    fixture.facts.subnets = [CIDR(base: IPAddress(raw: 0x0A00_0000), prefix: 24)]
    var proxy = HTTPProxySpec(url: "http://proxy:3128")
    proxy.login = RegistryCredentials(username: "a@b", passwordFile: "/secret")
    proxy.noProxy = [".example.com"]
    fixture.cluster.network.httpProxy = proxy
    var context = fixture.context("gamma")
    context.userFiles = UserFiles(["/secret": Array("it's $x\r\n".utf8)])
    let resources = try DesiredState.resources(for: context)
    guard case .file(let file)? = resources.first?.resource, case .secret = file.content else {
      Issue.record("the first resource is not a secret file")
      return
    }
    let lines = resources.text(Package.proxySettings).split(separator: "\n").map(String.init)
    #expect(lines.contains("HTTPS_PROXY='http://a%40b:it%27s%20%24x@proxy:3128'"))
    #expect(
      lines.last
        == "NO_PROXY='localhost,127.0.0.1,::1,169.254.169.254,.svc,.cluster.local,10.0.0.0/24,"
        + "10.244.0.0/16,10.96.0.0/16,10.0.0.11,.example.com'"
    )
    let readers = resources.compactMap { item -> String? in
      guard case .unit(let unit) = item.resource else { return nil }
      return unit.restartsFor.contains(file.id) ? unit.name : nil
    }
    #expect(readers == [engine.unit])
  }

  @Test(arguments: SwapPolicy.allCases)
  mutating func nothingTurnsOffSwapThatIsKept(policy: SwapPolicy) throws {
    fixture.cluster.hosts[0].system.swap = policy
    let resources = try fixture.resources("alpha")
    let isOff = policy == .disable
    #expect(resources.map(\.resource.id.kind).contains(SwapOff.kind) == isOff)
    #expect(resources.text("/etc/systemd/system/kubelet.service").contains("swapoff") == isOff)
    #expect(resources.text(Layout.kubeletConfig).contains("failSwapOn: \(isOff)"))
  }

  @Test(arguments: [("alpha", "10.0.0.9 a b"), ("beta", "10.0.0.13 gamma")])
  mutating func aliasesFollowTheNamesOfHosts(host: String, last: String) throws {
    let alias = HostAlias(ip: IPAddress(raw: 0x0A00_0009), hostnames: ["a", "b"])
    fixture.cluster.hosts[0].system.hostAliases = [alias]
    let lines = try fixture.resources(host).flatMap { item -> [String] in
      guard case .block(let block) = item.resource, block.path == "/etc/hosts" else { return [] }
      return block.lines.filter { !$0.hasSuffix(" etcd.kubewright.internal") }
    }
    #expect(lines.first == "10.0.0.11 alpha" && lines.last == last)
  }

  @Test mutating func periodsOfZeroKeepTheirPlaceWithoutTheGate() throws {
    fixture.facts.delaysShutdown = true
    fixture.cluster.hosts[0].kubelet.config = [
      "shutdownGracePeriod": "0s", "shutdownGracePeriodCriticalPods": "0s",
    ]
    let before = try KubeletConfiguration.document(fixture.context("alpha")).yaml
    fixture.cluster.kubernetes.featureGates = ["GracefulNodeShutdown": false]
    let after = try KubeletConfiguration.document(fixture.context("alpha")).yaml
    #expect(after.hasPrefix(before))
  }

  @Test mutating func aPolicyHasNoEffectWithEKS() throws {
    fixture.cluster.controlPlane.eks = EKSSpec(cluster: "production")
    fixture.cluster.kubernetes.version = .unspecified
    fixture.cluster.audit.policyFile = "/a"
    let policy = "apiVersion: audit.k8s.io/v1\nrules: [{level: None}]"
    let warnings = try UserFiles(["/a": Array(policy.utf8)]).checkAuditPolicy(of: fixture.cluster)
    #expect(warnings.isEmpty)
  }
}
