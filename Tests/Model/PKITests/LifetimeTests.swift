// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Spec
import TestSupport
import Testing

struct LifetimeTests {
  @Test(
    arguments: [(8760, nil, 365, 365), (26_280, nil, 1095, 1095), (8760, 43_800, 365, 1825)]
      as [(Int, Int?, Int, Int)]
  )
  func onlyTheAdminStaysShort(leaf: Int, host: Int?, adminDays: Int, hostDays: Int) async throws {
    var cluster = ClusterSpec.sample(pki: PKISpec(leafHours: leaf))
    cluster.pki.hostHours = host
    cluster.addons.metrics = .metricsServer
    let directory = try Scratch()
    let bundle = try await PKIStore(directory: directory.store, issuance: .at(newYear))
      .draft(cluster: cluster).bundle
    #expect(bundle.leaves.count == 13)
    for (name, credential) in bundle.leaves {
      let days = Double(name == .admin ? adminDays : hostDays)
      #expect(credential.facts?.notAfter == newYear + days * 86_400, "\(name)")
    }
  }

  /// The CA ends after 87600 hours.
  @Test(arguments: [
    (8760, 43_800, true), (43_800, 8760, true), (8760, 8760, false), (87_600, 87_600, false),
  ])
  func anotherLifetimeCountsAtOnce(old: Int, new: Int, isIssued: Bool) async throws {
    var cluster = ClusterSpec.sample()
    let directory = try Scratch()
    func leaves(_ hours: Int, day: Double) async throws -> [LeafName: Credential] {
      cluster.pki.hostHours = hours
      return try await PKIStore(directory: directory.store, issuance: .at(newYear + day * 86_400))
        .ensure(cluster: cluster).bundle.leaves
    }
    _ = try await leaves(24, day: 0)
    let before = try await leaves(old, day: 2)
    let after = try await leaves(new, day: 3)
    for (name, credential) in after {
      #expect((credential != before[name]) == (isIssued && name != .admin), "\(name)")
    }
    #expect(try await leaves(new, day: 4) == after)
  }

  @Test(arguments: [
    (100.0, true, false), (300, true, true), (730, true, true), (730, false, false),
  ])
  func aLoginRenewsOnlyTheAdmin(days: Double, hasKey: Bool, isRenewed: Bool) async throws {
    var cluster = ClusterSpec.sample()
    cluster.pki.hostHours = 43_800
    let directory = try Scratch()
    let old = try await PKIStore(directory: directory.store, issuance: .at(Date() - days * 86_400))
      .ensure(cluster: cluster).bundle.leaves
    if !hasKey { try directory.remove("pki/authorities/cluster.key") }
    let files = try directory.storedFiles()
    let new = try await PKIStore(directory: directory.store).loadForLogin(cluster: cluster).bundle
      .leaves
    let changed: [LeafName] = old.keys.filter { old[$0] != new[$0] }
    #expect(changed == (isRenewed ? [.admin] : []))
    #expect(new[.admin]?.hasExpired == !hasKey)
    #expect(try directory.storedFiles() == files)
  }
}
