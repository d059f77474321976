// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine

struct PodStartCheckTests {
  private static func waiting(_ reason: JSONValue, at address: JSONValue?) -> JSONValue {
    let status: JSONValue = [
      "phase": "Pending", "containerStatuses": [["state": ["waiting": ["reason": reason]]]],
    ]
    return address.map { status.merging(["podIP": $0]) } ?? status
  }

  private static let rows: [(Int, JSONValue, Bool)] = [
    (201, ["phase": "Running"], true),
    (201, waiting("ErrImageNeverPull", at: "10.244.0.2"), true),
    (201, waiting("CreateContainerError", at: "10.244.0.2"), false),
    (201, waiting("ContainerCreating", at: nil), false),
    (500, ["phase": "Running"], false),
    // A policy that forbids the pod says nothing about the node.
    (403, [:], true),
  ]

  @Test(arguments: rows) func aRebuiltNodeMustStartAPod(code: Int, status: JSONValue, passes: Bool)
    async
  {
    let exists = Mutex<Bool>(false)
    let clients = ClusterClients.simulated { method, _, _ in
      if method != "GET" { exists.withLock { $0 = method == "POST" && code == 201 } }
      let pod: JSONValue = ["status": status]
      return SecureClient.Reply(status: method == "POST" ? code : 200, body: pod.encoded)
    }
    let healthCheck = HealthCheck(
      clients: clients,
      timeout: .zero,
      nodeNames: [:],
      awaitsNetwork: false,
      events: { _ in }
    )
    var error: String?
    do { try await PodStartCheck(healthCheck: healthCheck).pass(on: "a") } catch let failure {
      error = "\(failure)"
    }
    #expect((error == nil) == passes && error?.contains("--timeout") != true)
    #expect(exists.withLock { !$0 })
  }
}
