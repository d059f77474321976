// SPDX-License-Identifier: Apache-2.0

import Addons
import Catalog
import Manifests
import Spec
import Testing
import Values

struct AddonListTests {
  private static let everything = AddonsSpec(metrics: .metricsServer, storage: .localPath)

  @Test(arguments: [
    (AddonsSpec(dns: DNSSpec(type: DNSType.none)), [FactKey]()),
    (AddonsSpec(), [.coreDNSImage]),
    (everything, [.coreDNSImage, .metricsServerImage, .localPathProvisionerImage]),
  ])
  func imagesFollowFromTheObjects(_ addons: AddonsSpec, _ facts: [FactKey]) throws {
    let images = try Addons.images(of: AddonContext.sample(addons, minor: 34).cluster)
    #expect(images == Set(facts.map { Catalog.standard.fact($0, at: Minor(1, 34)) }))
  }

  @Test(arguments: Addon.all.indices)
  func eachRowNamesTheWorkloadOfItsManifest(_ row: Int) throws {
    let context = AddonContext.sample(Self.everything, minor: 34)
    let image = context.cluster.image(of: Addon.all[row])
    let workloads = try Addons.objects(context).filter { $0.images.contains(image) }
      .map { "\($0.namespace ?? "")/\($0.kind.lowercased())s/\($0.name)" }
    #expect(workloads == [Addon.all[row].workload])
  }

  @Test func theSecretOfMetricsServerIsACopyOfACredential() throws {
    let secrets = try Addons.objects(.sample(Self.everything)).filter { $0.kind == "Secret" }
    #expect(secrets.map(Addons.isCopyOfCredential) == [true])
  }

  @Test func theSpecReplacesImages() throws {
    var addons: AddonsSpec = Self.everything
    addons.images = ["coredns": "a:1", "metrics-server": "b:1", "local-path": "c:1"]
    let images = try Addons.images(of: AddonContext.sample(addons, minor: 34).cluster)
    #expect(images == ["a:1", "b:1", "c:1"])
  }

  @Test func aForeignDNSLeavesOutOnlyCoreDNS() throws {
    let objects = try Addons.objects(.sample(Self.everything, minor: 34), hasForeignDNS: true)
    let workloads = objects.filter { $0.kind == "Deployment" }.map(\.name)
    #expect(workloads == ["metrics-server", "local-path-provisioner"])
  }
}
