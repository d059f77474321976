// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Testing
import Values
import YAML

@testable import Components

/// The values that a spec may repeat, against what hosts get.
struct OwnedSettingValuesTests {
  /// Kubewright leaves these to the binaries' defaults.
  private static let unwritten: Set<String> = [
    "address", "auto-tls", "enableServer", "etcd-prefix", "insecure-port",
    "leaderElection.leaderElect", "memorySwap.swapBehavior", "peer-auto-tls", "port",
    "registerNode", "root-dir", "rotate-server-certificates", "rotateCertificates",
    "serverTLSBootstrap", "storage-backend",
  ]

  private static func fixture(_ minor: Int) -> Fixture {
    var fixture = Fixture(Minor(1, minor))
    fixture.facts.cgroup = .v2
    return fixture
  }

  private static func nested(_ keys: [String], _ value: JSONValue) -> JSONValue {
    keys.reversed().reduce(value) { .object([$1: $0]) }
  }

  private static func levels(_ name: String) -> [String] {
    name.split(separator: ".").map(String.init)
  }

  @Test(arguments: [30, 34], [false, true])
  func theyAreWhatHostsGet(minor: Int, isUnusual: Bool) throws {
    var fixture = Self.fixture(minor)
    fixture.cluster.controlPlane.scheduler.config = ["parallelism": 8]
    if isUnusual {
      fixture.haveBothFamilies()
      fixture.cluster.network.dnsDomain = "example"
      fixture.cluster.network.proxyMode = .ipvs
      fixture.cluster.controlPlane.endpoint?.port = 8443
      fixture.cluster.controlPlane.staticPodPath = "/etc/pods"
      fixture.cluster.addons.componentMetrics = ComponentMetricsSpec()
    }
    let resources = try fixture.resources("alpha")
    let own = OwnedSettingValues(fixture.cluster, on: fixture.cluster.hosts[0])
    func check(_ name: String, _ names: SettingNames, _ found: JSONValue?) {
      let isRight = found.map { own.has($0, for: name, among: names) }
      #expect(isRight ?? Self.unwritten.contains(name), "\(name) of \(names)")
      #expect(own.owns(name, among: names), "\(name) of \(names)")
    }
    let components = KubernetesComponent.allCases.map { ($0.rawValue, SettingNames.flags($0)) }
    for (component, names) in components + [("etcd", .etcdFlags)] {
      for flag in own.all(among: names).keys
      where names.setting(flag)?.field == nil {
        check(flag, names, resources.value(of: flag, of: component).map(JSONValue.string))
      }
    }
    for (kind, path) in [
      (ConfigKind.kubelet, Layout.kubeletConfig), (.kubeProxy, Layout.proxyConfig),
      (.scheduler, Layout.schedulerConfig),
    ] {
      var reader = try YAMLReader(manifest: resources.text(path), file: path)
      let file: JSONValue? = try reader.next()?.value
      for field in own.all(among: .fields(kind)).keys {
        check(field, .fields(kind), Self.levels(field).reduce(file) { $0?[$1] })
      }
    }
  }

  @Test func repeatingThemChangesNoFile() throws {
    var fixture = Self.fixture(34)
    let before = try fixture.resources("alpha").files
    let own = OwnedSettingValues(fixture.cluster, on: fixture.cluster.hosts[0])
    func flags(_ names: SettingNames) -> FlagValues {
      own.all(among: names).mapValues { [$0.string ?? $0.flow] }
    }
    func fields(_ kind: ConfigKind) -> JSONValue {
      own.all(among: .fields(kind)).reduce(JSONValue.object([:])) {
        $0.merging(Self.nested(Self.levels($1.key), $1.value))
      }
    }
    fixture.cluster.controlPlane.apiServerFlags = flags(.flags(.apiServer))
    fixture.cluster.controlPlane.controllerManagerFlags = flags(.flags(.controllerManager))
    fixture.cluster.controlPlane.scheduler.flags = flags(.flags(.scheduler))
    fixture.cluster.controlPlane.scheduler.config = fields(.scheduler)
    fixture.cluster.etcd.flags = flags(.etcdFlags)
    fixture.cluster.network.proxyConfig = fields(.kubeProxy)
    fixture.cluster.hosts[0].kubelet.flags = flags(.flags(.kubelet))
    fixture.cluster.hosts[0].kubelet.config = fields(.kubelet)
    #expect(try fixture.resources("alpha").files.filter { !before.contains($0) }.map(\.path) == [])
  }

  @Test func containerdChangesOnlyIfItLacksTheDirectoryOfRegistries() throws {
    var fixture = Self.fixture(34)
    let before = try fixture.resources("alpha").text(Layout.containerdConfig)
    for (keys, value) in OwnedContainerdSettings.values {
      fixture.cluster.hosts[0].runtime.containerd.config = Self.nested(keys, value)
      let text = try fixture.resources("alpha").text(Layout.containerdConfig)
      #expect(text.contains("\(keys.last ?? "") = \(value.json)"))
      #expect((text == before) == (keys != OwnedContainerdSettings.registryDirectory))
    }
  }
}
