// SPDX-License-Identifier: Apache-2.0

import Components
import PKI
import Resources
import Testing
import Values

@testable import Spec

/// The members of etcd that API servers use.
@Suite struct EtcdServersTests {
  private static let name = "etcd.kubewright.internal"

  /// Four control planes, of which the first ones have members, and a worker.
  private func fixture(minor: Int = 32, members: Int = 3) -> Fixture {
    var fixture = Fixture(Minor(1, minor))
    fixture.cluster.hosts = (1...4).map { (number: Int) -> HostSpec in
      let roles: Set<Role> = number <= members ? [.etcd, .controlPlane] : [.controlPlane]
      return Fixture.host("m\(number)", UInt32(number), roles)
    }
    fixture.cluster.hosts.append(Fixture.host("w", 5, [.worker]))
    return fixture
  }

  private func servers(of host: String, _ fixture: Fixture) throws -> String? {
    try fixture.resources(host).value(of: "etcd-servers", of: "kube-apiserver")?
      .replacing("https://", with: "").replacing(":2379", with: "")
  }

  @Test(arguments: [
    (32, 3, "m2", "10.0.0.2,etcd.kubewright.internal"),
    (31, 3, "m2", "10.0.0.2,10.0.0.1,10.0.0.3"),
    (32, 3, "m4", "10.0.0.1,10.0.0.2,10.0.0.3"),
    (32, 1, "m1", "10.0.0.1"),
  ])
  func flag(_ minor: Int, _ members: Int, _ host: String, _ wanted: String) throws {
    #expect(try servers(of: host, fixture(minor: minor, members: members)) == wanted)
  }

  @Test(arguments: [("m1", "123"), ("m2", "231"), ("m3", "312"), ("m4", "123"), ("w", "")])
  func theNameLeadsToTheOwnMemberFirst(_ host: String, _ order: String) throws {
    var lines: [String] = []
    for case .block(let block) in try fixture().resources(host).map(\.resource)
    where block.path == "/etc/hosts" { lines += block.lines }
    // The hosts' names come first, so that reverse lookups still find them.
    let wanted: [String] = order.map { "10.0.0.\($0) \(Self.name)" }
    #expect(Array(lines.dropFirst(5)) == wanted)
  }

  @Test(arguments: [true, false])
  func theListOfAllMembersStaysDuringAnOutage(_ hasOutage: Bool) throws {
    var context = fixture().context("m2")
    context.hasOutage = hasOutage
    let resources = try DesiredState.resources(for: context)
    let file = try #require(resources.file("/etc/systemd/system/kube-apiserver.service"))
    let text = String(decoding: file.bytes, as: UTF8.self)
      .replacing(Self.name, with: "10.0.0.1:2379,https://10.0.0.3")
    let present: [UInt8] = Array(text.utf8)
    let found = Observation(exists: true, attributes: ["sha256": Digest(of: present).hex])
    let isKept = file.keeping(found).bytes == present
    #expect(isKept == hasOutage)
  }

  @Test func theOnlyAPIServerListsAllMembers() throws {
    var single = fixture()
    single.cluster.hosts.remove(at: 3)
    for index in 1...2 { single.cluster.hosts[index].roles = [.etcd] }
    #expect(try servers(of: "m1", single) == "10.0.0.1,10.0.0.2,10.0.0.3")
  }

  /// On other hosts, a new entry would restart the runtime for nothing.
  @Test(arguments: [("m1", true), ("m2", false)])
  func anAPIServerWithTheProxyReachesTheNameDirectly(_ host: String, _ isListed: Bool) throws {
    var proxied = fixture()
    proxied.cluster.network.httpProxy = HTTPProxySpec(url: "http://proxy:3128")
    let path = "/etc/systemd/system/kube-apiserver.service.d/proxy.conf"
    proxied.cluster.hosts[0].system.files = [HostFileSpec(path: path, content: "[Service]\n")]
    let text = try proxied.resources(host).text(Package.proxySettings)
    #expect(text.contains(Self.name) == isListed)
  }

  /// They have it before 1.32 too, so that an upgrade needs no new certificates.
  @Test(arguments: [31, 32])
  func certificatesOfMembersHaveTheName(_ minor: Int) {
    let named = PKIProfile.leaves(for: fixture(minor: minor).cluster)
      .filter { $0.names.map(\.description).contains(Self.name) }.map(\.name.description)
    #expect(named == ["etcd-server@m1", "etcd-server@m2", "etcd-server@m3"])
  }

  @Test func certificatesOfTheUsersAuthorityStayValid() throws {
    var own = fixture()
    own.cluster.pki.userAuthorities = "authorities"
    let names = PKIProfile.leaves(for: own.cluster).flatMap(\.names).map(\.description)
    #expect(!names.contains(Self.name))
    #expect(try servers(of: "m1", own) == "10.0.0.1,10.0.0.2,10.0.0.3")
  }
}
