// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import PKI
import Resources
import Spec
import Testing
import Values

/// Choices that follow from a host or the spec.
@Suite struct ComponentsTests {
  @Test(arguments: Catalog.standard.minors)
  func everythingHasAReason(_ minor: Minor) throws {
    for (_, resources) in try Fixture(minor).everything() {
      for item in resources {
        #expect(item.resource.reason.hasSuffix("."), "\(item.resource.id)")
        #expect(item.resource.reason.count > 10, "\(item.resource.id)")
      }
    }
  }

  /// The check for etcd's data would restart members that run without it.
  @Test func initialMembersFromBeforeKeepTheirUnit() throws {
    let unit = "/etc/systemd/system/etcd.service"
    var fixture = Fixture()
    #expect(try fixture.resources("alpha").text(unit).contains("ExecStartPre"))
    fixture.facts.paths = ["/var/lib/etcd/member"]
    #expect(try !fixture.resources("alpha").text(unit).contains("ExecStartPre"))
  }

  /// The kernel should end pods before them when memory runs out.
  @Test(arguments: ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"])
  func serversWithoutAnOOMScoreGetOne(_ name: String) throws {
    let path = "/etc/systemd/system/\(name).service"
    let file = try #require(try Fixture().resources("alpha").file(path))
    let text = String(decoding: file.bytes, as: UTF8.self)
    let previous = text.replacing("OOMScoreAdjust=-997\n", with: "")
    #expect(previous != text)
    let found = Observation(exists: true, attributes: ["sha256": Digest(of: previous).hex])
    #expect(file.keeping(found).bytes == file.bytes)
  }

  @Test func onlyNodesChangeInTheStageWorkers() throws {
    let stages = Set(try Fixture().resources("beta").map(\.stage))
    #expect(stages == [.prepare, .etcd, .controlPlane])
    var fixture = Fixture()
    fixture.cluster.hosts.append(Fixture.host("delta", 14, [.etcd]))
    #expect(Set(try fixture.resources("delta").map(\.stage)) == [.prepare, .etcd, .controlPlane])
  }

  @Test(arguments: 1...7)
  func etcdNamesAllItsMembers(_ count: Int) throws {
    var fixture = Fixture()
    fixture.cluster.hosts = (1...count).map {
      Fixture.host("m\($0)", UInt32($0), [.etcd, .controlPlane])
    }
    let resources = try fixture.resources("m1")
    let members = try #require(resources.value(of: "initial-cluster", of: "etcd"))
    #expect(members.split(separator: ",").count == count)
    let servers = try #require(resources.value(of: "etcd-servers", of: "kube-apiserver"))
    #expect(servers.split(separator: ",").count == count)
    #expect(servers.hasPrefix("https://10.0.0.1:2379"))
  }

  @Test(arguments: [
    (Architecture.amd64, nil as String?), (.x86, "386"), (.arm, "arm"), (.arm64, "arm64"),
  ])
  func etcdAllowsUnsupportedArchitectures(_ architecture: Architecture, _ value: String?) throws {
    var fixture = Fixture()
    fixture.facts.architecture = architecture
    let text = try fixture.resources("beta").text("/etc/systemd/system/etcd.service")
    #expect(text.contains("ETCD_UNSUPPORTED_ARCH=\(value ?? "")") == (value != nil))
  }

  @Test(arguments: [
    (CgroupLayout.v2, "systemd", "true"), (.hybrid, "cgroupfs", "false"),
    (.v1, "cgroupfs", "false"),
  ])
  func kubeletAndRuntimeAgree(_ layout: CgroupLayout, _ driver: String, _ systemd: String) throws {
    var fixture = Fixture(Minor(1, 36))
    fixture.facts.cgroup = layout
    let resources = try fixture.resources("gamma")
    let kubelet = resources.text("/var/lib/kubelet/config.yaml")
    #expect(kubelet.contains("\ncgroupDriver: \(driver)\n"))
    #expect(kubelet.contains("\nfailCgroupV1: false\n") == (layout != .v2))
    #expect(
      resources.text("/etc/containerd/config.toml").contains("SystemdCgroup = \(systemd)\n")
    )
  }

  @Test(arguments: [37, 38], [CgroupLayout.v1, .v2])
  func onlyAnotherDriverDisruptsAKubeletThatAsksTheRuntime(_ minor: Int, _ layout: CgroupLayout)
    throws
  {
    let path = "/var/lib/kubelet/config.yaml"
    func text(_ minor: Int, _ layout: CgroupLayout) throws -> String {
      var fixture = Fixture(Minor(1, minor))
      fixture.facts.cgroup = layout
      return try fixture.resources("gamma").text(path)
    }
    let old = try text(minor, layout)
    let new = try text(38, .v2)
    #expect(old.contains("\ncgroupDriver:") == (minor == 37))
    #expect(new.hasSuffix("\n# from the runtime: cgroupDriver: systemd\n"))
    let file = File(path: path, text: new, reason: "a test needs it")
    let change = Change(
      id: file.id,
      action: .update,
      summary: "",
      contents: ContentChange(old: Array(old.utf8), new: file.bytes, path: path),
      reason: ""
    )
    let expected: [Disruption] = layout == .v2 ? [] : [.cgroupDriver]
    #expect(change.disruptions == expected)
  }

  /// Another driver would end all pods.
  @Test(arguments: [("cgroupfs", true), ("systemd", false), ("x", false)])
  func anAdoptedKubeletKeepsItsDriver(_ driver: String, _ isRecorded: Bool) throws {
    var fixture = Fixture(Minor(1, 36))
    fixture.facts.cgroup = .v2
    fixture.facts.kubeletDriver = driver
    let resources = try fixture.resources("gamma")
    let kept = isRecorded ? driver : "systemd"
    let kubelet = resources.text("/var/lib/kubelet/config.yaml")
    #expect(kubelet.contains("\ncgroupDriver: \(kept)\n"))
    #expect(resources.text("/etc/kubernetes/cgroup-driver") == (isRecorded ? "\(driver)\n" : ""))
  }

  @Test(arguments: [true, false])
  func theRuntimeRespectsLimitsOfTheHost(_ mayLower: Bool) throws {
    var fixture = Fixture()
    fixture.facts.mayLowerOOMScore = mayLower
    let text = try fixture.resources("gamma").text("/etc/containerd/config.toml")
    #expect(text.contains("restrict_oom_score_adj = \(!mayLower)\n"))
  }

  @Test func containerdKeepsTheDirectoriesOfTheHost() throws {
    var fixture = Fixture()
    fixture.facts.setup = HostSetup()
    fixture.facts.setup?.containerdFolders = ["root": "/big disk", "state": "/run/containerd"]
    let text = try fixture.resources("gamma").text("/etc/containerd/config.toml")
    let settings = text.prefix { $0 != "[" }.split(separator: "\n").filter { $0.first != "#" }
    #expect(settings == ["version = 2", #"root = "/big disk""#])
  }

  @Test(arguments: ["/data/containerd", "/var/lib/containerd"])
  func theSecondRunWritesTheRootOfTheSpecLikeTheFirst(root: String) throws {
    var fixture = Fixture()
    fixture.cluster.hosts[0].runtime.containerd.root = root
    fixture.facts.setup = HostSetup()
    let first = try fixture.resources("alpha").text("/etc/containerd/config.toml")
    fixture.facts.setup?.containerdFolders = ["root": root]
    #expect(try fixture.resources("alpha").text("/etc/containerd/config.toml") == first)
    #expect(first.contains("root = \"\(root)\""))
  }

  /// Facts that change because of the first run must not change the desired state.
  @Test func theFirstRunDoesNotChangeTheDesiredState() throws {
    var fixture = Fixture()
    let before = try fixture.resources("alpha")
    fixture.facts.containerdVersion = "1.6.20"
    fixture.facts.manifestCluster = "demo"
    fixture.facts.timeService = "chrony.service"
    fixture.facts.idleTimeService = "chrony.service"
    fixture.facts.tools = ["iptables": "/usr/sbin/iptables", "conntrack": "/usr/sbin/conntrack"]
    fixture.facts.paths.append("/sys/module/nf_conntrack")
    #expect(try fixture.resources("alpha") == before)
  }

  @Test func withoutAPackageManagerTheHostNeedsARuntime() throws {
    var fixture = Fixture()
    fixture.facts.packageManager = nil
    let failure = try #require(throws: Failure.self) { try fixture.resources("gamma") }
    #expect(failure.kind == .preflight && failure.host == "gamma")
    fixture.facts.containerdVersion = "1.7.2"
    let resources = try fixture.resources("gamma")
    #expect(!resources.contains { $0.resource.id.kind == "package" })
  }

  @Test func reportsMissingBinaries() throws {
    let context = Fixture().context("gamma")
    let bare = HostContext(
      cluster: context.cluster,
      host: context.host,
      facts: context.facts,
      pki: context.pki,
      podSubnets: context.podSubnets,
      binaries: [:]
    )
    let failure = try #require(throws: Failure.self) { try DesiredState.resources(for: bare) }
    #expect(failure.kind == .artifact)
  }

  /// Only the interface with the node's address carries the traffic of pods.
  @Test(
    arguments: [
      (["10.0.0.13": 1450], true), (["192.0.2.1": 1280], false), (nil, false),
    ] as [([String: Int]?, Bool)]
  )
  func podsHaveTheMTUOfTheirNode(_ found: [String: Int]?, _ isSmall: Bool) throws {
    var fixture = Fixture()
    fixture.facts.smallMTUs = found
    let text = try fixture.resources("gamma").text("/etc/cni/net.d/10-kubewright.conflist")
    #expect(text.contains("\"mtu\": 1450") == isSmall && text.contains("mtu") == isSmall)
    // flannel subtracts the size of its tunnel by itself.
    fixture.cluster.network.cni = .flannel
    fixture.supplied = ["flannel", "flanneld"]
    let other = try fixture.resources("gamma").text("/etc/cni/net.d/10-kubewright.conflist")
    #expect(other.contains("flannel") && !other.contains("mtu"))
    fixture.cluster.network.mtu = 1380
    for type in [fixture.cluster.network.cni, Fixture().cluster.network.cni] {
      fixture.cluster.network.cni = type
      let set = try fixture.resources("gamma").text("/etc/cni/net.d/10-kubewright.conflist")
      #expect(set.contains("\"mtu\": 1380"))
    }
  }

  @Test(arguments: [
    (
      "2001:db8::1",
      #"{ "IPv6Network": "fd00:10:244::/48", "EnableIPv4": false, "EnableIPv6": true, "#,
      ["--iface=2001:db8::1", "--public-ipv6=2001:db8::1", "--iptables-forward-rules=false"]
    ),
    (
      "2001:db8::1,192.0.2.1",
      #"{ "IPv6Network": "fd00:10:244::/48", "Network": "10.244.0.0/16", "EnableIPv4": true, "#
        + #""EnableIPv6": true, "#,
      [
        "--iface=192.0.2.1", "--public-ip=192.0.2.1", "--public-ipv6=2001:db8::1",
        "--iptables-forward-rules=false",
      ]
    ),
  ])
  func flannelConnectsTheFamiliesOfTheNodes(
    _ nodeIP: String,
    _ settings: String,
    _ arguments: [String]
  ) throws {
    var fixture = Fixture()
    let addresses = nodeIP.split(separator: ",").compactMap { IPAddress(String($0)) }
    fixture.cluster.network = .ipv6
    fixture.cluster.network.cni = .flannel
    if addresses.count == 2 { fixture.cluster.network.podCIDRs.second = NetworkSpec().podCIDR }
    fixture.supplied = ["flannel", "flanneld"]
    for index in fixture.cluster.hosts.indices {
      fixture.cluster.hosts[index].nodeIPs = PerFamily(addresses[0], addresses.dropFirst().first)
    }
    let resources = try fixture.resources("gamma")
    let text = resources.text("/etc/kube-flannel/net-conf.json")
      .split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(text.hasPrefix(settings), "\(text)")
    #expect(resources.arguments(of: "flanneld").suffix(arguments.count) == arguments)
  }

  @Test func aForeignNetworkGetsNoBridge() throws {
    var fixture = Fixture()
    fixture.cluster.network.cni = .none
    let resources = try fixture.resources("alpha")
    #expect(!resources.contains { $0.resource.id.name.contains("cni") })
    let script = resources.text("/usr/local/libexec/kubewright-network")
    #expect(script.contains("\nKUBEWRIGHT-FORWARD -s 10.244.0.0/16 -j ACCEPT\n"))
    #expect(!script.contains("MASQUERADE"))
    let others = try fixture.resources("beta").map(\.resource.id.name)
    #expect(!others.contains { $0.contains("kubewright-") && !$0.contains("kubewright-etcd-") })
  }

  /// The table has every service but that of time, the network's scripts and the timers.
  @Test(arguments: CNIType.allCases, [RuntimeEngine.containerd, .docker])
  func theTableOfServicesIsWhatHostsRun(_ cni: CNIType, _ engine: RuntimeEngine) throws {
    var fixture = Fixture(KubernetesVersion(1, 36, 2))
    fixture.cluster.controlPlane.endpoint = nil
    fixture.cluster.network.cni = cni
    fixture.supplied = ["cri-dockerd", "flannel", "flanneld"]
    for index in fixture.cluster.hosts.indices {
      fixture.cluster.hosts[index].runtime.engine = engine
    }
    for host in fixture.cluster.hosts {
      let units = try fixture.resources(host.name).map(\.resource.id).filter { $0.kind == "unit" }
      #expect(
        Set(units.map(\.name)).subtracting([
          "chrony.service", PodRoutes.unit, "kubewright-routes-watch.timer",
          "kubewright-etcd-snapshot.timer", "kubewright-router-input.service",
          "kubewright-flannel-watch.timer",
        ])
          == Set(fixture.cluster.services(on: host).map(\.unit))
      )
    }
  }

  @Test func unitsDependOnAllFilesThatTheyRead() throws {
    for (host, resources) in try Fixture().everything() {
      let ids = Set(resources.map(\.resource.id))
      for item in resources {
        guard case .unit(let unit) = item.resource else { continue }
        let read = Set(unit.dependsOn + unit.follows)
        #expect(read.isSubset(of: ids), "\(host): \(unit.name)")
        // The unit must depend on every resource whose path is in its file.
        let text = resources.text("/etc/systemd/system/\(unit.name)")
        for file in resources.files where text.contains("=\(file.path)") {
          #expect(
            read.contains(ResourceID(kind: "file", name: file.path)),
            "\(host): \(unit.name) reads \(file.path)"
          )
        }
      }
    }
  }

  /// Services restart for certificates that they do not reread, and for those that had expired.
  @Test(
    arguments: [
      (17, nil, ["apiserver", "scheduler"]), (18, nil, ["apiserver"]), (20, nil, []),
      (20, .scheduler(host: "alpha"), ["scheduler"]),
      (20, .frontProxyClient(host: "alpha"), ["apiserver"]),
    ] as [(Int, LeafName?, [String])]
  )
  func renewedCertificates(_ minor: Int, _ expired: LeafName?, _ restarting: [String]) throws {
    let fixture = Fixture(Minor(1, minor))
    var pki = fixture.pki
    pki.expiredLeaves = Set([expired].compactMap(\.self))
    let resources = try DesiredState.resources(for: fixture.context("alpha", pki: pki))
    let found = ["apiserver", "scheduler"].filter { name in
      let path = "/etc/kubernetes/pki/\(name).crt"
      return resources.contains { item in
        guard case .unit(let unit) = item.resource, unit.name == "kube-\(name).service" else {
          return false
        }
        // Before 1.18, the kubeconfig contains the certificate.
        return !unit.follows.contains { $0.name == path }
      }
    }
    #expect(found == restarting)
  }

  /// cloud-init makes /etc/hosts from a template at each boot of some hosts.
  @Test func namesOfHostsOutliveAReboot() throws {
    var fixture = Fixture()
    func blocks() throws -> [ManagedBlock] {
      try fixture.resources("gamma").compactMap { item in
        if case .block(let block) = item.resource { block } else { nil }
      }
    }
    let names = try #require(try blocks().first)
    #expect(try blocks().map(\.path) == ["/etc/hosts"])
    fixture.facts.hostsTemplate = "/etc/cloud/templates/hosts.debian.tmpl"
    let both = try blocks()
    #expect(both.map(\.path) == ["/etc/hosts", "/etc/cloud/templates/hosts.debian.tmpl"])
    #expect(both.allSatisfy { $0.label == names.label && $0.lines == names.lines })
  }

  @Test func aLabelChangesOnlyTheNode() throws {
    var fixture = Fixture()
    let before = try fixture.resources("alpha")
    fixture.cluster.hosts[0].labels["disk"] = "ssd"
    #expect(try fixture.resources("alpha") == before)
    let patch = ClusterObjects.nodePatches(fixture.cluster, podSubnets: fixture.podSubnets)[0]
    #expect(patch.path == "/api/v1/nodes/alpha")
    #expect(patch.content["metadata"]?["labels"]?["disk"] == "ssd")
    #expect(patch.content.json.contains("\"kubernetes.io/role\": \"edge\""))
    #expect(patch.content.json.contains("\"podCIDR\": \"10.244.0.0/24\""))
  }

  @Test(arguments: ["worker", "control-plane", "master"])
  func aRoleHasTheValueOfTheSpec(role: String) {
    let cluster = Fixture().cluster
    let key = "node-role.kubernetes.io/\(role)"
    var host = cluster.hosts[0]
    host.roles = [.controlPlane, .worker]
    host.labels = [key: "true"]
    #expect(ClusterObjects.labels(of: host, in: cluster)[key] == "true")
  }

  /// A worker that left the spec still runs pods.
  @Test(arguments: [CNIType.bridge, .flannel])
  func nodesOutsideTheSpecKeepTheirRoutes(_ network: CNIType) throws {
    var fixture = Fixture()
    fixture.supplied = ["flannel", "flanneld"]
    fixture.cluster.network.cni = network
    fixture.otherNodes = [
      OtherNode(
        name: "gone",
        address: PerFamily(IPAddress(raw: 0x0A00_0063)),
        podSubnet: PerFamily(CIDR(base: IPAddress(raw: 0x0AF4_0700), prefix: 24))
      )
    ]
    for host in ["alpha", "gamma"] {
      let resources = try fixture.resources(host)
      let path = "/usr/local/libexec/kubewright-pod-routes"
      let hasRoutes = resources.contains { $0.resource.id.name == path }
      #expect(hasRoutes == (network == .bridge))
      if hasRoutes {
        #expect(resources.text(path).hasSuffix("\n10.244.7.0/24 10.0.0.99\n"))
      }
    }
  }

  /// 1.20 has the feature, but not by default.
  @Test(arguments: [(20, true), (21, false)])
  func theGateForDualStackIsSetWhereItIsNeeded(minor: Int, isSet: Bool) throws {
    var fixture = Fixture(KubernetesVersion(1, minor, 2))
    fixture.haveBothFamilies()
    let resources = try fixture.resources("alpha")
    let gate = isSet ? "IPv6DualStack=true" : nil
    for component in ["kube-apiserver", "kube-controller-manager"] {
      #expect(resources.value(of: "feature-gates", of: component) == gate)
    }
    for path in ["/var/lib/kubelet/config.yaml", "/var/lib/kube-proxy/config.yaml"] {
      #expect(resources.text(path).contains("featureGates:\n  IPv6DualStack: true\n") == isSet)
    }
  }

  @Test func podsPerNodeFitItsSubnet() throws {
    var fixture = Fixture()
    fixture.cluster.network.nodePrefix = 27
    let text = try fixture.resources("gamma").text("/var/lib/kubelet/config.yaml")
    #expect(text.contains("\nmaxPods: 29\n"))
  }
}
