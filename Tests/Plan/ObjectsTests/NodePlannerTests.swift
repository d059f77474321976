// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Planner
import Spec
import Testing
import Values

@testable import Engine

@Suite struct NodePlannerTests {
  @Test func onlyAnAnswerTellsThatANodeIsMissing() async throws {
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
    let nodes: JSONValue = ["items": [["metadata": ["name": "a"]]]]
    let clients = ClusterClients.simulated { _, _, _ in
      SecureClient.Reply(status: 200, body: nodes.encoded)
    }
    let changes = try await clients.withAnyAPI { try await planner.changes($0) }
    #expect(changes.map(\.unregisteredHost) == [nil, "b"])
    #expect(try planner.all(retiring: []).map(\.unregisteredHost) == [nil, nil])
  }
}
