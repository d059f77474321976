// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Spec

struct SignsOfLifeTests {
  /// `readyReads` is the number of reads that find the node Ready.
  ///
  /// `renews` is nil if the lease cannot be read.
  @Test(
    arguments: [
      (9, true, false), (9, false, true), (0, true, true), (1, true, true), (9, nil, false),
    ] as [(Int, Bool?, Bool)]
  )
  func aMemberThatRefusesSSHIsGoneUnlessItWorks(readyReads: Int, renews: Bool?, isGone: Bool)
    async throws
  {
    var member = HostSpec(
      name: "m",
      ssh: nil,
      nodeIP: IPAddress(raw: 2),
      roles: [.worker]
    )
    member.membership = Membership(group: "pool", providerID: nil, phase: .joined)
    let reads: Mutex<(nodes: Int, leases: Int)> = Mutex((0, 0))
    let clients: ClusterClients = .simulated(joined: [member]) { _, path, _ in
      guard renews != nil || !path.contains("/leases/") else {
        return SecureClient.Reply(status: 500, body: ([:] as JSONValue).encoded)
      }
      let answer: JSONValue = reads.withLock { count in
        guard path.hasPrefix("/api/v1/nodes") else {
          count.leases += 1
          let time = renews == true && count.leases > 3 ? "later" : "first"
          return ["spec": ["renewTime": .string(time)]]
        }
        count.nodes += 1
        let ready: JSONValue = [
          "type": "Ready", "status": .string(count.nodes <= readyReads ? "True" : "False"),
        ]
        return ["items": [["metadata": ["name": "m"], "status": ["conditions": [ready]]]]]
      }
      return SecureClient.Reply(status: 200, body: answer.encoded)
    }
    let silence = Failure(.unreachable, "connection refused")
    let found: [String: Failure] = try await Time.$source.withValue(JumpingTime()) {
      try await SignsOfLife(clients: clients).correcting(["a": silence, "m": silence])
    }
    #expect(found["m"].map(member.kind.isGone) == isGone)
    #expect(found["a"] == silence)
  }
}
