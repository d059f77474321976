// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Testing
import Values

@testable import Spec

struct PresetHostTests {
  @Test(arguments: [CNIType.cilium, .calico])
  func changingToAPresetChangesOnlyFilterRules(cni: CNIType) throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.network.cni = .none
    let before = try fixture.resources("alpha")
    fixture.cluster.network.cni = cni
    let after = try fixture.resources("alpha")
    #expect(Set(after.map(\.resource.id)).isSuperset(of: before.map(\.resource.id)))
    let changed: [String] = after.files.filter { before.file($0.path)?.bytes != $0.bytes }.map(
      \.path
    )
    #expect(changed == ["/usr/local/libexec/kubewright-network"])
    let paths = after.flatMap { item -> [String] in
      guard case .footprint(let footprint) = item.resource else { return [] }
      return footprint.networkPaths
    }
    #expect(paths.contains("/run/\(cni.rawValue)"))
  }

  @Test(arguments: [ProxyMode.ipvs, .iptables], [true, false])
  func metalLBGetsStrictARP(mode: ProxyMode, isOn: Bool) throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.network.proxyMode = mode
    if isOn { fixture.cluster.addons.loadBalancer = LoadBalancerSpec() }
    let text = try fixture.resources("alpha").text("/var/lib/kube-proxy/config.yaml")
    #expect(text.contains("strictARP: true") == (isOn && mode == .ipvs))
  }

  @Test func networkManagerLeavesCalicoAlone() throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.network.cni = .calico
    fixture.facts.paths.append(InterfaceManager.networkManager.path)
    let path = "/etc/NetworkManager/conf.d/80-kubewright-pods.conf"
    #expect(try fixture.resources("alpha").text(path).contains("+=interface-name:cali*;"))
  }
}
