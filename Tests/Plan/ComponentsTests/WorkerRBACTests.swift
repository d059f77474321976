// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

@Suite struct WorkerRBACTests {
  private func fixture(_ minor: Int = 34) -> Fixture {
    var fixture = Fixture(KubernetesVersion(1, minor, 1))
    fixture.cluster.network.cni = .flannel
    fixture.cluster.network.policy = .kubeRouter
    fixture.supplied = ["flannel", "flanneld", "kube-router"]
    return fixture
  }

  @Test(arguments: [13, 34]) func workersShareNoCredential(_ minor: Int) throws {
    let one = try fixture(minor).resources("alpha")
    let other = try fixture(minor).resources("gamma")
    var count = 0
    for case .file(let file) in other.map(\.resource) where file.isCredential {
      #expect(one.file(file.path)?.content != file.content, "\(file.path)")
      count += 1
    }
    #expect(count >= 4)
  }

  @Test func bindingsNameEachNodeOnce() {
    var cluster = fixture().cluster
    cluster.offsite = OffsiteSpec()
    let bindings = WorkerRBAC.bindings(cluster, keeping: ["gamma", "delta"])
    #expect(bindings.map(\.name) == WorkerRBAC.bindingNames.map { "clusterrolebinding/\($0)" })
    for binding in bindings {
      let users = binding.content["subjects"]?.array.compactMap { $0["name"]?.string }
      #expect(users == ["system:node:alpha", "system:node:delta", "system:node:gamma"])
    }
  }
}
