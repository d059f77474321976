// SPDX-License-Identifier: Apache-2.0

import Components
import Planner
import Resources
import Testing

@Suite struct DeletedNodeTests {
  /// The changes of the host `a` if the cluster lacks the node of `missing`.
  private func changes(missing: String?, kubelet: Change.Action?) -> [String] {
    let units = ["containerd", "kubelet", "kube-proxy", "flanneld"].map {
      Resource.unit(.init(name: "\($0).service", reason: ""))
    }
    let host = HostState(
      host: "a",
      desired: units.map { StagedResource(.workers, $0) },
      observed: [:],
      changes: kubelet.map { [Change(id: units[1].id, action: $0, summary: "", reason: "")] } ?? []
    )
    var node = ObjectChange(action: .update, name: "node/n", summary: "", reason: "")
    node.unregisteredHost = missing
    let stages = Planner.stages(
      hosts: [host],
      objects: [.nodes: [node]]
    )
    return stages.flatMap(\.hosts).flatMap(\.changes).map { "\($0.action) \($0.id.name)" }
  }

  @Test(
    arguments: [(nil, "restart"), (.update, "restart"), (.start, "start")]
      as [(Change.Action?, String)]
  )
  func itsServicesRegisterAgain(planned: Change.Action?, action: String) {
    #expect(
      changes(missing: "a", kubelet: planned)
        == ["\(action) kubelet.service", "restart flanneld.service"]
    )
  }

  @Test(arguments: [nil, "b"])
  func otherHostsStay(missing: String?) {
    #expect(changes(missing: missing, kubelet: nil).isEmpty)
  }
}
