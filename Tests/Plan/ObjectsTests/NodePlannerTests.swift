// SPDX-License-Identifier: Apache-2.0

import Planner
import Spec
import Testing
import Values

@testable import Objects

@Suite struct NodePlannerTests {
  @Test func onlyAnAnswerTellsThatANodeIsMissing() {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: ["a", "b"].map {
        HostSpec(name: $0, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
      }
    )
    let planner = NodePlanner(
      cluster: cluster,
      podSubnets: [:],
      managed: [:],
      nodeNames: ["b": "ip-10-0-0-2.ec2.internal"]
    )
    let changes = planner.changes(of: ["a": ["metadata": ["name": "a"]]])
    #expect(changes.map(\.unregisteredHost) == [nil, "b"])
    #expect(planner.changes(of: nil).map(\.unregisteredHost) == [nil, nil])
  }
}
