// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Resources
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine
@testable import Planner

@Suite("An old state directory after its CA was replaced", .needsPackages)
struct TrustedAuthorityTests {
  private static func host(
    _ name: String,
    _ path: String,
    has present: String?,
    gets wanted: String
  ) -> HostState {
    let file = File(path: path, text: wanted, reason: "a test needs it")
    let content = present.map { Array($0.utf8) }
    return HostState(
      host: name,
      desired: [StagedResource(.prepare, .file(file))],
      observed: [file.id: Observation(exists: true, content: content)],
      changes: []
    )
  }

  @Test(arguments: ["ca", "etcd/ca", "front-proxy-ca"])
  func isRefused(name: String) async throws {
    let path: String = "/etc/kubernetes/pki/\(name).crt"
    try await TLSServer.with { server in
      let old = try server.read("ca.crt")
      let new = try server.read("other-ca.crt")
      func fault(_ hosts: HostState..., now: Date = Date()) -> String? {
        let entry = ManifestEntry(id: ResourceID(kind: "file", name: path))
        let manifests = Dictionary(uniqueKeysWithValues: hosts.map { ($0.host, [entry]) })
        return TrustedAuthority.fault(of: hosts, manifests, now: now)?.host
      }
      let replaced = Self.host("a", path, has: "our CA\n" + new, gets: old)
      #expect(fault(replaced) == "a")
      // Another host has the file of this state directory, so `a` was edited.
      #expect(fault(replaced, Self.host("b", path, has: nil, gets: old)) == nil)
      // While a CA is replaced, hosts trust both.
      #expect(fault(Self.host("a", path, has: old, gets: old + new)) == nil)
      #expect(fault(Self.host("a", path, has: old + new, gets: new)) == nil)
      // A CA that has expired is replaced at once.
      #expect(fault(replaced, now: .distantFuture) == nil)
      #expect(fault(Self.host("a", path, has: "no certificate", gets: old)) == nil)
      #expect(TrustedAuthority.fault(of: [replaced], [:]) == nil)
    }
  }
}
