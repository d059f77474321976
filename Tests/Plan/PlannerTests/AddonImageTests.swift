// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Planner
@testable import Spec

@Suite struct AddonImageTests {
  private static let cases: [(Architecture, [String], String?)] = [
    (.x86, ["registry.k8s.io/coredns:1.7.0"], "have it, only registry.k8s.io/coredns:1.7.0: "),
    (.amd64, ["coredns/coredns:1.6.7"], "have it, only docker.io/coredns/coredns:1.6.7: "),
    (.x86, [], "have it: "),
    (.x86, ["registry.k8s.io/coredns:1.7.0", "registry.k8s.io/coredns:1.6.7"], nil),
    (.amd64, ["busybox:1"], nil),
  ]

  @Test(arguments: cases)
  func namesTheImageThatIsMissing(architecture: Architecture, images: [String], text: String?) {
    let cluster = ClusterSpec(
      name: "switches",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 12, 4)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
      hosts: []
    )
    let worker = AddonImageChecks.Worker(name: "a", architecture: architecture, images: images)
    let found: [String] = AddonImageChecks.warnings(for: [worker], in: cluster)
    #expect(found.count == (text == nil ? 0 : 1))
    guard let text else { return }
    let start: String = "coredns needs the image registry.k8s.io/coredns:1.6.7, but the archives "
    #expect(found.first?.hasPrefix("\(start)for a do not \(text)") == true)
  }
}
