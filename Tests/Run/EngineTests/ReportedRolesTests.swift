// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import TestSupport
import Testing
import Values

@testable import Engine

@Suite struct ReportedRolesTests {
  private func host(_ name: String, _ roles: Set<Role>) -> HostSpec {
    HostSpec(name: name, ssh: SSHSpec(address: name), nodeIP: .unspecified, roles: roles)
  }

  @Test(arguments: [("worker", false), ("new", false), ("demoted", true)])
  func onlyTheRecordMakesAWorkerAPreviousServer(name: String, mayServe: Bool) {
    var record = StateRecord()
    record.hosts = [host("worker", [.worker]), host("demoted", [.controlPlane])].compactMap(
      KnownHost.init
    )
    #expect(record.mayServe(host(name, [.worker])) == mayServe)
  }

  @Test(arguments: [
    ("pki/authorities/cluster.key", false), ("admin.conf", false),
    ("unshared-1/state/pki/a.key", false), ("pki/a.crt", true),
  ])
  func hostsGetNoKeyFromAStateDirectory(name: String, isAllowed: Bool) throws {
    let scratch = try Scratch()
    let path = try scratch.write("text", to: ".kubewright/demo/\(name)")
    #expect(try Command.shell("ln -s \(path) \(scratch.path)/link").code == 0)
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: [host("a", [.worker])]
    )
    cluster.hosts[0].system.files = [HostFileSpec(path: "/x", from: "\(scratch.path)/link")]
    #expect(((try? UserFiles(reading: cluster.namedFiles)) != nil) == isAllowed)
  }
}
