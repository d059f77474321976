// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

@testable import Facts

/// What hosts get for their AppArmor or SELinux.
@Suite struct SecurityModuleTests {
  private static let key = "kernel.apparmor_restrict_unprivileged_unconfined"

  private static func withVirtualIP() -> Fixture {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.controlPlane.virtualIP = IPAddress(raw: 0x0A00_0064)
    var setup = HostSetup()
    setup.networks = fixture.cluster.hosts.map(\.nodeIP).map {
      AddressOrRoute(.address($0), network: CIDR(base: $0, prefix: 24), interface: "eth0")
    }
    fixture.facts.setup = setup
    return fixture
  }

  @Test(arguments: [
    ("gamma", "1", "", ["0"]), ("gamma", "0", "", []), ("beta", "1", "", []),
    ("gamma", "1", "1", ["1"]),
  ])
  func containersMaySendSignals(host: String, found: String, own: String, values: [String]) throws {
    var fixture = Fixture(Minor(1, 34))
    var setup = HostSetup()
    setup.settings = [HostSetup.Setting(key: Self.key, value: found, file: "10-apparmor.conf")]
    fixture.facts.setup = setup
    if !own.isEmpty { fixture.cluster.hosts[2].system.sysctls[Self.key] = own }
    let wanted = try fixture.resources(host).compactMap { item -> String? in
      guard case .sysctl(let setting) = item.resource, setting.key == Self.key else { return nil }
      return setting.value
    }
    #expect(wanted == values)
  }

  @Test(arguments: [("alpha", true), ("gamma", false)])
  func curlReadsAKeyOnlyForTheVirtualIP(host: String, readsKey: Bool) throws {
    var fixture = Self.withVirtualIP()
    let before = try fixture.resources(host)
    fixture.facts.paths.append("/etc/apparmor.d/curl")
    let added = try fixture.resources(host).compactMap { item -> ManagedBlock? in
      if case .block(let block) = item.resource, !before.contains(item) { block } else { nil }
    }
    #expect(added.map(\.path) == ["/etc/apparmor.d/local/curl"])
    #expect((added.first?.lines.last?.hasSuffix("key} r,") == true) == readsKey)
  }

  @Test(arguments: [false, true])
  func curlReadsTheCredentialsOfAMember(isMember: Bool) throws {
    var fixture = Fixture(Minor(1, 34))
    fixture.facts.paths.append("/etc/apparmor.d/curl")
    if isMember {
      fixture.cluster.hosts[2] = OpenGroup()
        .member(
          "gamma",
          at: IPAddress(raw: 0x0A00_000D),
          hostKey: nil,
          providerID: nil,
          phase: .joined
        )
    }
    let rules: [String] = try fixture.resources("gamma").flatMap { item -> [String] in
      if case .block(let block) = item.resource, block.label == "curl" { block.lines } else { [] }
    }
    #expect(rules.contains { $0.contains("kubernetes/join") } == isMember)
    #expect(rules.contains("/run/kubewright-*.pem r,") == isMember)
  }

  @Test(arguments: ["haproxy", "keepalived"], [219, 252])
  func selinuxDoesNotConfineTheWayToTheAPI(binary: String, systemd: Int) throws {
    var fixture = Self.withVirtualIP()
    if binary == "haproxy" { fixture.cluster.controlPlane = ControlPlaneSpec() }
    fixture.facts.systemdVersion = systemd
    func unit(of fixture: Fixture) throws -> File {
      let files = try fixture.resources(binary == "haproxy" ? "gamma" : "alpha").files
      return try #require(files.first { $0.path.hasSuffix("/kubewright-\(binary).service") })
    }
    let plain = try unit(of: fixture)
    #expect(String(decoding: plain.bytes, as: UTF8.self).contains("\nExecStart=/bin/sh "))

    fixture.facts.paths.append("/sys/fs/selinux")
    let file = try unit(of: fixture)
    let lines = String(decoding: file.bytes, as: UTF8.self).split(separator: "\n")
    let commands = lines.filter { $0.hasPrefix("ExecStart=") || $0.hasPrefix("ExecReload=") }
    #expect(commands.count > 1 && commands.allSatisfy { $0.contains("=/usr/bin/env ") })
    #expect(lines.contains("NoNewPrivileges=true") == (systemd > 219))
    #expect(file.previous.isEmpty)
  }

  @Test(arguments: ["alpha", "gamma"], [219, 252])
  func oldPoliciesLetAllServicesChangeTheirDomain(host: String, systemd: Int) throws {
    var fixture = Self.withVirtualIP()
    fixture.facts.systemdVersion = systemd
    func restricted(_ files: [File]) -> [File] {
      files.filter { String(decoding: $0.bytes, as: UTF8.self).contains("NoNewPrivileges") }
    }
    let before = restricted(try fixture.resources(host).files)
    fixture.facts.paths.append("/sys/fs/selinux")
    let after = try fixture.resources(host).files
    #expect(!before.isEmpty && restricted(after).count == (systemd > 219 ? before.count : 0))
  }

  @Test(arguments: [false, true], [false, true])
  func containerdIsLabeledIfItConfinesPods(hasSELinux: Bool, confines: Bool) throws {
    var fixture = Fixture(Minor(1, 34))
    if hasSELinux { fixture.facts.paths.append("/sys/fs/selinux") }
    fixture.supplied = UpstreamContainerd.binaries
    fixture.cluster.hosts[2].runtime.containerd.source = .project
    fixture.cluster.hosts[2].runtime.containerd.config = [
      "plugins": ["io.containerd.grpc.v1.cri": ["enable_selinux": .bool(confines)]]
    ]
    let label = "chcon -t container_runtime_exec_t /usr/local/kubewright/bin/containerd\n"
    let texts = try fixture.resources("gamma").files.map {
      String(decoding: $0.bytes, as: UTF8.self)
    }
    #expect(texts.contains { $0.contains(label) } == (hasSELinux && confines))
  }
}
