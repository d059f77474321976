// SPDX-License-Identifier: Apache-2.0

import FoundationEssentials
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
    (cluster.pki.hostHours, cluster.addons.metrics) = (host, .metricsServer)
    let folder = try Scratch()
    let bundle = try await PKIStore(directory: folder.store, issuance: .at(newYear))
      .draft(cluster: cluster).bundle
    #expect(bundle.leaves.count == 13)
    for (name, credential) in bundle.leaves {
      let days = Double(name == .admin ? adminDays : hostDays)
      #expect(credential.facts?.notAfter == newYear + days * 86_400, "\(name)")
    }
  }

  @Test(arguments: [
    (100.0, true, false), (300, true, true), (730, true, true), (730, false, false),
  ])
  func aLoginRenewsOnlyTheAdmin(days: Double, hasKey: Bool, isRenewed: Bool) async throws {
    var cluster = ClusterSpec.sample()
    cluster.pki.hostHours = 43_800
    let folder = try Scratch()
    let old = try await PKIStore(directory: folder.store, issuance: .at(Date() - days * 86_400))
      .ensure(cluster: cluster).bundle.leaves
    if !hasKey { try folder.remove("pki/authorities/cluster.key") }
    let files = try folder.storedFiles()
    let new = try await PKIStore(directory: folder.store).loadForLogin(cluster: cluster).bundle
      .leaves
    let changed: [LeafName] = old.keys.filter { old[$0] != new[$0] }
    #expect(changed == (isRenewed ? [.admin] : []))
    #expect(new[.admin]?.hasExpired == !hasKey)
    #expect(try folder.storedFiles() == files)
  }
}
