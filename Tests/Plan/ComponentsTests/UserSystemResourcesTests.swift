// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Testing
import Values

@testable import Components

/// The packages, modules, sysctls and files of a host's `system`.
struct UserSystemResourcesTests {
  private static let files = UserFiles([
    "/me/text": Array("a=1\n".utf8), "/me/binary": [0, 255],
    "/me/key": Array("-----BEGIN PRIVATE KEY-----\n".utf8),
  ])

  private static func context(
    _ fixture: Fixture = Fixture(Minor(1, 34)),
    host: Int = 0,
    _ change: (inout SystemSpec) -> Void
  ) -> HostContext {
    var fixture = fixture
    change(&fixture.cluster.hosts[host].system)
    var context = fixture.context(fixture.cluster.hosts[host].name)
    context.userFiles = files
    return context
  }

  private static func resources(_ change: (inout SystemSpec) -> Void) throws -> [StagedResource] {
    try DesiredState.resources(for: context(Fixture(Minor(1, 34)), change))
  }

  @Test func filesComeBeforeThePackagesAndModulesThatReadThem() throws {
    let usual = try Self.resources { _ in }.map(\.resource.id)
    let all = try Self.resources {
      $0.packages = ["nfs-common"]
      $0.kernelModules = ["nvme_tcp"]
      $0.sysctls = ["vm.max_map_count": "262144"]
      $0.files = ["/etc/b", "/etc/a"].map { HostFileSpec(path: $0, from: "/me/text") }
    }
    let added = all.filter { !usual.contains($0.resource.id) }
    #expect(
      added.map(\.resource.id.description) == [
        "file:/etc/b", "file:/etc/a", "package:nfs-common", "module:nvme_tcp",
        "sysctl:vm.max_map_count",
      ]
    )
    #expect(added.allSatisfy { $0.stage == .prepare })
    #expect(all.prefix(2) == added.prefix(2))
  }

  @Test func whatKubewrightHasAlreadyChangesNothing() throws {
    let same = try Self.resources {
      $0.packages = ["iptables"]
      $0.kernelModules = ["br-netfilter", "overlay"]
      $0.sysctls = ["net.ipv4.ip_forward": "1"]
    }
    #expect(try same == Self.resources { _ in })
  }

  @Test func aLimitOfWatchesReplacesKubewrights() throws {
    let values = try Self.resources { $0.sysctls = ["fs.inotify.max_user_watches": "1048576"] }
      .compactMap { if case .sysctl(let setting) = $0.resource { setting } else { nil } }
      .filter { $0.key == "fs.inotify.max_user_watches" }.map(\.value)
    #expect(values == ["1048576"])
  }

  @Test(arguments: [
    (HostFileSpec(path: "/x", from: "/me/text"), false, "0644"),
    (HostFileSpec(path: "/x", content: "a", mode: 0o755), false, "0755"),
    (HostFileSpec(path: "/x", from: "/me/text", isSecret: true), true, "0600"),
    (HostFileSpec(path: "/x", from: "/me/key"), true, "0600"),
    (HostFileSpec(path: "/x", content: "    client-key-data: LS0tLS1CRUdJTg=="), true, "0600"),
    (HostFileSpec(path: "/x", content: "DB_PASSWORD=changeme", mode: 0o640), true, "0640"),
    (HostFileSpec(path: "/x", content: "PrivateKey = yAnz5TF+lXXJte14tji3"), true, "0600"),
    (HostFileSpec(path: "/x", content: "pass = \"$uper secret\""), true, "0600"),
    (HostFileSpec(path: "/x", content: "machine a login b password hunter2"), true, "0600"),
    (HostFileSpec(path: "/x", content: "passwd: systemd files\npassword: call us"), false, "0644"),
    (HostFileSpec(path: "/x", content: "proxy=http://u:pw@proxy:3128"), true, "0600"),
    (HostFileSpec(path: "/x", content: "passwd: files\n# password=example"), false, "0644"),
    (HostFileSpec(path: "/x", content: "PasswordAuthentication no\ntoken: /run/t"), false, "0644"),
    (
      HostFileSpec(path: "/x", content: "MIIBdzCCAR2gAwIBAgIBADAKBggqhkjOPQQDAjAjMSEwHwYDVQQDDBhr"),
      false, "0644"
    ),
  ])
  func secretsAreHidden(spec: HostFileSpec, isSecret: Bool, mode: String) throws {
    let file = try #require(try Self.resources { $0.files = [spec] }.file("/x"))
    #expect((file.content != .open(file.bytes)) == isSecret)
    #expect(file.mode.description == mode)
  }

  @Test(arguments: [
    (false, "password=changeme", "0644"), (true, "password=changeme", "0600"),
    (false, "# an example", "0600"),
  ])
  func onlyAnUnchangedFileKeepsItsMode(isSecret: Bool, present: String, mode: String) throws {
    let spec = HostFileSpec(path: "/x", content: "password=changeme", isSecret: isSecret)
    let file = try #require(try Self.resources { $0.files = [spec] }.file("/x"))
    let attributes: [String: String] = ["mode": "0644", "sha256": Digest(of: present).hex]
    let kept = file.keeping(Observation(exists: true, attributes: attributes))
    #expect(kept.mode.description == mode)
  }

  @Test(arguments: [(true, "clear", "0600"), (false, "encrypted", "0644")])
  func onlyRootReadsADecryptedFile(decrypts: Bool, text: String, mode: String) throws {
    var spec = HostFileSpec(path: "/x", from: "/a")
    spec.decrypts = decrypts
    var context = Self.context { $0.files = [spec] }
    context.userFiles = UserFiles(
      ["/a": Array("encrypted".utf8)],
      decrypted: ["/a": Array("clear".utf8)]
    )
    let file = try #require(try DesiredState.resources(for: context).file("/x"))
    let digest: Digest? = decrypts ? Digest(of: "encrypted") : nil
    #expect(file.bytes == Array(text.utf8))
    #expect(file.mode.description == mode)
    #expect(file.decryptedFrom == digest)
  }

  @Test(arguments: [
    "/var/lib/kubelet/config.yaml", "/etc/containerd", "/usr/local/bin/kubelet",
    "/usr/local/bin/kubelet/x", "/etc/systemd/system/kubelet.service",
    "/etc/sysctl.d/99-zz-kubewright-kernel.panic.conf",
  ])
  func kubewrightsPathsAreRefused(path: String) throws {
    let failure = try #require(throws: Failure.self) {
      try Self.resources { $0.files = [HostFileSpec(path: path, content: "")] }
    }
    #expect("\(failure)".contains("spec.hosts[].system.files has \(path), but Kubewright manages"))
  }

  @Test func aFileFollowsItsDirectory() throws {
    let ids = try Self.resources {
      $0.files = [HostFileSpec(path: "/etc/kubernetes/extra/a", content: "")]
    }.map(\.resource.id.name)
    #expect(ids.drop { $0 != "/etc/kubernetes" }.dropFirst().first == "/etc/kubernetes/extra/a")
  }

  @Test(arguments: ["/etc/example", "/etc/kubernetes/extra"], [["key", "crt"], ["crt", "key"]])
  func aCertificateComesBeforeItsKey(directory: String, endings: [String]) throws {
    let paths = try Self.resources { system in
      system.files = endings.map { HostFileSpec(path: "\(directory)/tls.\($0)", content: "") }
    }.map(\.resource.id.name)
    #expect(
      paths.filter { $0.hasPrefix(directory) } == ["\(directory)/tls.crt", "\(directory)/tls.key"]
    )
  }

  @Test func aDropInRestartsItsUnitOnly() throws {
    let path = "/etc/systemd/system/kubelet.service.d/90-limits.conf"
    let readers = try Self.resources { $0.files = [HostFileSpec(path: path, content: "")] }
      .compactMap { if case .unit(let unit) = $0.resource { unit } else { nil } }
      .filter { $0.dependsOn.contains { $0.name == path } }
    #expect(readers.map(\.name) == ["kubelet.service"])
  }

  /// The kubelet's field `resolvConf` names the file.
  @Test func aFileInAFieldRestartsItsUnitAndKeepsTheConfigHash() throws {
    let path = "/run/systemd/resolve/resolv.conf"
    let readers = try Self.resources { $0.files = [HostFileSpec(path: path, content: "")] }
      .compactMap { if case .unit(let unit) = $0.resource { unit } else { nil } }
      .filter { $0.restartsFor.contains { $0.name == path } }
    #expect(readers.map(\.name) == ["kubelet.service"])
    #expect(!readers.flatMap(\.dependsOn).contains { $0.name == path })
  }

  @Test func aPackageWhoseServiceMustStayOffIsRefused() {
    var fixture = Fixture(Minor(1, 34))
    fixture.cluster.controlPlane.endpoint = nil
    let context = Self.context(fixture, host: 2) { $0.packages = ["haproxy"] }
    let failure = #expect(throws: Failure.self) { try DesiredState.resources(for: context) }
    #expect("\(failure as Any)".contains("keeps haproxy.service off"))
  }

  @Test func userDataGetTextButNoSecret() throws {
    func inlined(_ file: HostFileSpec) throws -> [HostFileSpec] {
      try Self.files.inlined(in: Self.context { $0.files = [file] }.host).system.files
    }
    #expect(
      try inlined(HostFileSpec(path: "/x", from: "/me/text", mode: 0o755))
        == [HostFileSpec(path: "/x", content: "a=1\n", mode: 0o755)]
    )
    for (from, isSecret) in [("/me/text", true), ("/me/key", false), ("/me/binary", false)] {
      #expect(throws: Failure.self) {
        try inlined(HostFileSpec(path: "/x", from: from, isSecret: isSecret))
      }
    }
  }
}
