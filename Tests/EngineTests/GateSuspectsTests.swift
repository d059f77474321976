// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Testing
import Values

@testable import Engine

@Suite struct GateSuspectsTests {
  @Test(arguments: [
    (Stage.workers, ["ready", "unready", "absent"], ["absent"]),
    (.nodes, ["ready", "unready", "absent"], ["unready", "absent"]),
    (.workers, ["ready"], ["ready"]), (.etcd, ["ready", "absent"], ["ready", "absent"]),
  ])
  func logsComeFromTheHostsThatAreBehind(stage: Stage, hosts: [String], suspects: [String]) async {
    let ready: JSONValue = ["conditions": [["type": "Ready", "status": "True"]]]
    let nodes: JSONValue = [
      "items": [
        ["metadata": ["name": "ready"], "status": ready], ["metadata": ["name": "unready"]],
      ]
    ]
    let clients = ClusterClients.simulated { _, _, _ in
      SecureClient.Reply(status: 200, body: nodes.encoded)
    }
    let gate = Gate(clients: clients) { _ in }
    #expect(await gate.suspects(among: hosts, in: stage) == suspects)
  }
}
