// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Facts
import Resources
import Spec
import Testing
import Values

/// What nodes get without a word in the spec.
@Suite struct NodeDefaultsTests {
  @Test(
    arguments: [
      (21, true, Profile.generic, true), (20, true, .generic, false), (34, nil, .generic, false),
      (21, true, .eos, false),
    ] as [(Int, Bool?, Profile, Bool)]
  )
  func podsEndBeforeAShutdown(_ minor: Int, _ logind: Bool?, _ profile: Profile, _ ends: Bool)
    throws
  {
    var fixture = Fixture(Minor(1, minor))
    fixture.facts.delaysShutdown = logind
    fixture.facts.containerdVersion = "1.7.24"
    fixture.cluster.hosts[2].profile = profile
    let file = try fixture.resources("gamma").files.first {
      $0.path.hasSuffix("/kubelet/config.yaml")
    }
    let lines = String(decoding: try #require(file).bytes, as: UTF8.self).split(separator: "\n")
      .filter { $0.hasPrefix("shutdown") }.map { $0.replacing("\"", with: "") }
    let wanted: [Substring] = ["shutdownGracePeriod: 30s", "shutdownGracePeriodCriticalPods: 10s"]
    #expect(lines == (ends ? wanted : []))
  }

  @Test func flannelKeepsTheAddressesOfPods() throws {
    var fixture = Fixture()
    fixture.cluster.network.cni = .flannel
    fixture.supplied = ["flannel", "flanneld"]
    let text = try fixture.resources("gamma").text("/etc/cni/net.d/10-kubewright.conflist")
    #expect(text.filter { !$0.isWhitespace }.contains(/"delegate":\{[^}]*"ipMasq":false/))
  }

  @Test(
    arguments: [
      (PackageManager.dnf, true, true), (.zypper, true, true), (.dnf, false, false),
      (.apt, true, false),
    ]
  )
  func crioGetsThePolicyOfSELinux(_ manager: PackageManager, _ hasSELinux: Bool, _ gets: Bool)
    throws
  {
    var fixture = Fixture.crio(Minor(1, 36))
    fixture.facts.packageManager = manager
    fixture.facts.paths = hasSELinux ? ["/sys/fs/selinux"] : []
    let policy = try fixture.resources("gamma").first { $0.resource.id.name == "container-selinux" }
    #expect(policy?.stage == (gets ? .prepare : nil))
  }

  @Test(arguments: Catalog.standard.minors.filter { $0 >= Minor(1, 28) })
  func aptGetsTheKeyOfCRIOAndItsFingerprint(_ minor: Minor) throws {
    var fixture = Fixture.crio(minor)
    fixture.facts.packageManager = .apt
    fixture.cluster.hosts[2].runtime.crio?.repository = RepositorySpec()
    let resources = try fixture.resources("gamma")
    let source = try #require(
      resources.text("/etc/apt/sources.list.d/kubewright-cri-o.list")
        .firstMatch(of: /deb \[signed-by=(\S+),[0-9A-F]{40}\] (https:\S+) \//)
    )
    let keys = resources.compactMap { item -> String? in
      if case .aptKey(let key) = item.resource { "\(key.path) \(key.url)" } else { nil }
    }
    #expect(keys == ["\(source.1) \(source.2)Release.key"])
  }
}
