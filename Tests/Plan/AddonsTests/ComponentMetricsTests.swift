// SPDX-License-Identifier: Apache-2.0

import Addons
import Manifests
import Spec
import Testing
import Values

struct ComponentMetricsTests {
  private static func objects(workers: Int) throws -> [APIObject] {
    var addons = AddonsSpec(dns: DNSSpec(type: DNSType.none))
    addons.componentMetrics = ComponentMetricsSpec(release: "watch")
    var context = AddonContext.sample(addons, workers: workers, minor: 34)
    context.cluster.hosts[0].roles = [.etcd]
    context.cluster.hosts[1].roles = [.controlPlane, .worker]
    return try Addons.objects(context)
  }

  @Test(arguments: [
    ("kube-etcd", 2381, ["192.0.2.1"]), ("kube-controller-manager", 10257, ["192.0.2.2"]),
    ("kube-scheduler", 10259, ["192.0.2.2"]), ("kube-proxy", 10249, ["192.0.2.2", "192.0.2.3"]),
  ])
  func eachJobHasItsHosts(_ job: String, _ port: Int, _ addresses: [String]) throws {
    let objects = try Self.objects(workers: 3).filter { $0.name.hasPrefix("kubewright-\(job)") }
    let labels = try objects.first("Service")["metadata"]?["labels"]
    #expect(
      labels == ["app": "kube-prometheus-stack-\(job)", "release": "watch", "jobLabel": "\(job)"]
    )
    let subset = try objects.first("Endpoints")["subsets"]?[0]
    #expect(subset?["addresses"]?.array.map { $0["ip"]?.string } == addresses)
    let slice = try objects.first("EndpointSlice")
    #expect(slice["endpoints"]?.array.map { $0["addresses"]?[0]?.string } == addresses)
    #expect([subset, slice].map { $0?["ports"]?[0]?["port"]?.integer } == [port, port])
  }

  @Test func largeClustersGetSeveralSlices() throws {
    let slices = try Self.objects(workers: 1202)
      .filter { $0.kind == "EndpointSlice" && $0.name.contains("kube-proxy") }
    #expect(slices.map { $0.content["endpoints"]?.array.count } == [1000, 201])
    #expect(Set(slices.map(\.name)).count == 2)
  }
}
