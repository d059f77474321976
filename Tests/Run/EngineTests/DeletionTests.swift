// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Synchronization
import TestSupport
import Testing
import Values

@testable import Engine

/// An accepted deletion is not a finished one.
struct DeletionTests {
  private let said = Recording()

  /// Returns an API whose node `b` stays for `reads` requests after its deletion.
  private static func clients(reads: Int, hasSuccessor: Bool = false) -> ClusterClients {
    let left: Mutex<Int?> = Mutex(nil)
    return .simulated { method, path, _ in
      let node: JSONValue = ["metadata": ["name": "b"]]
      let leaving: JSONValue = [
        "metadata": [
          "name": "b", "deletionTimestamp": "2020-01-01T00:00:00Z", "finalizers": ["a.test/keep"],
        ]
      ]
      let answer: JSONValue? = left.withLock { count in
        guard path.hasPrefix("/api/v1/nodes") else { return [:] }
        guard path.hasPrefix("/api/v1/nodes/b") else { return ["items": [node]] }
        if method == "DELETE" { count = count ?? reads + 1 }
        guard let rest = count else { return node }
        count = rest - 1
        return rest > 0 ? leaving : hasSuccessor ? node : nil
      }
      return SecureClient.Reply(status: answer == nil ? 404 : 200, body: (answer ?? [:]).encoded)
    }
  }

  private var events: EventSink {
    { [said] event in
      if case .note(let text) = event { await said.add(text) }
      if case .stepDone(_, let step) = event { await said.add(step) }
    }
  }

  @Test(arguments: [(0, false, true), (3, false, true), (3, true, true), (1000, false, false)])
  func aNodeIsDeletedOnceItIsGone(reads: Int, hasSuccessor: Bool, isGone: Bool) async throws {
    let clients: ClusterClients = Self.clients(reads: reads, hasSuccessor: hasSuccessor)
    let remover = MembershipRemover(clients: clients, events: events)
    let result: Bool = await Time.$source.withValue(JumpingTime()) {
      await remover.delete("b", of: "b", machine: nil)
    }
    let text: String = await said.entries.joined()
    #expect(result == isGone)
    #expect(text.contains(isGone ? "its node is deleted" : "has the finalizers a.test/keep"))
    #expect(await Deletion.unfinished(ofNodes: ["b"], clients).isEmpty == isGone)
  }

  @Test(arguments: [0, 1000])
  func restoresAndOpenGroupsContinueWithoutClaimingIt(reads: Int) async throws {
    try await MembershipRemover(clients: Self.clients(reads: reads), events: events)
      .deleteNodes(except: [], timeout: .seconds(1))
    try await OpenGroupClient(Self.clients(reads: reads)).deleteNode("b", events)
    let entries: [String] = await said.entries
    #expect(entries.contains("deleted the lost node b") == (reads == 0))
    #expect(entries.count { $0.contains("node/b is still being deleted") } == (reads == 0 ? 0 : 2))
  }
}
