// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Testing
import Values

@testable import Components

/// systemd must not kill a service that is only slow to start.
@Suite struct StartLimitTests {
  private static func text(_ file: File) -> String { String(decoding: file.bytes, as: UTF8.self) }

  /// Returns the units of the type `notify`, by name.
  private static func units(_ system: String) throws -> [String: File] {
    var files: [File] = []
    if system == "eos" {
      files = try Fixture.eos().resources("veos-b").files
    } else {
      var fixture = Fixture(Minor(1, 34))
      fixture.supplied = UpstreamContainerd.binaries
      fixture.cluster.hosts[2].runtime.containerd.source = .project
      if system == "centos-7" {
        fixture.facts.systemdVersion = 219
        fixture.facts.paths.append("/sys/fs/selinux")
      }
      files = try fixture.resources("alpha").files + fixture.resources("gamma").files
    }
    var units: [String: File] = [:]
    for file in files where text(file).contains("\nType=notify\n") {
      units[String(file.path.split(separator: "/").last ?? "")] = file
    }
    return units
  }

  @Test(arguments: ["debian", "centos-7", "eos"])
  func onlyEtcdHasALimitAndExistingHostsGetIt(_ system: String) throws {
    let units: [String: File] = try Self.units(system)
    #expect(units["etcd.service"] != nil && units["kube-apiserver.service"] != nil)
    #expect(system == "eos" || units["containerd.service"] != nil)
    for (name, file) in units {
      // The API server waits for etcd's start, which never ends on a member that is cut off.
      let limit: String = "\nTimeoutStartSec=\(name == "etcd.service" ? 300 : 0)\n"
      #expect(Self.text(file).contains(limit), "\(name)")
      let line: String = name == "containerd.service" ? "\n" : "\nTimeoutStartSec=120\n"
      let present: [UInt8] = Array(Self.text(file).replacing(limit, with: line).utf8)
      let found = Observation(exists: true, attributes: ["sha256": Digest(of: present).hex])
      #expect(file.keeping(found).bytes == file.bytes, "\(name)")
    }
  }
}
