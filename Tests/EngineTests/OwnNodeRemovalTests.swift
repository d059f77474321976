// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@testable import Engine

@Suite struct OwnNodeRemovalTests {
  @Test func membersAndNodesAreRemovedOnlyIfTheClusterContinues() {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
      hosts: ["a", "b", "c"].map {
        let roles: Set<Role> = $0 == "c" ? [.worker] : [.etcd, .controlPlane, .worker]
        return HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: roles)
      }
    )
    func removal(_ leaving: String, isFormed: Bool = true) -> OwnNodeRemoval {
      OwnNodeRemoval(
        cluster,
        leaving: leaving.map(String.init),
        record: EtcdRecord(isFormed ? .running : .none),
        clients: .failure(Failure(.state, "not needed")),
        drain: nil
      )
    }
    #expect(removal("a").members.map(\.name) == ["a"] && removal("a").nodes == ["a"])
    #expect(removal("c").members.isEmpty && removal("c").nodes == ["c"])
    #expect(removal("ab").members.isEmpty && removal("ab").loss != nil)
    #expect(removal("abc").nodes.isEmpty && removal("abc").loss != nil)
    #expect(removal("a", isFormed: false).members.isEmpty && removal("a").loss == nil)
  }
}
