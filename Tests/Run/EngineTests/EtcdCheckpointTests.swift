// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Synchronization
import Testing
import Values

@testable import Engine

/// How a member of etcd 3.6 leaves behind the entries that 3.5 has written.
@Suite struct EtcdCheckpointTests {
  /// A member that saves its next checkpoint after `due` entries; without a release, it is down.
  private final class Member: Sendable {
    let release: String?
    let due: Int
    let entries = Mutex(0)

    init(_ release: String?, due: Int) {
      self.release = release
      self.due = due
    }

    func answer(_ path: String) throws -> SecureClient.Reply {
      guard let release else { throw Failure(.unreachable, path, why: "connection refused") }
      let text: String
      switch path {
      case "/version": text = #"{"etcdserver": "\#(release)"}"#
      case "/health": text = #"{"health": "true"}"#
      case "/metrics":
        text = """
          etcd_snap_db_fsync_duration_seconds_count 3
          etcd_snap_fsync_duration_seconds_count \(entries.withLock { $0 } >= due ? 1 : 0)

          """
      case "/v3/kv/deleterange":
        entries.withLock { $0 += 1 }
        text = "{}"
      default: return SecureClient.Reply(status: 404, body: [])
      }
      return SecureClient.Reply(status: 200, body: Array(text.utf8))
    }

    func checkpoint(before wanted: String) async throws {
      let clients = ClusterClients.simulated { _, path, _ in try self.answer(path) }
      try await clients.checkpoint("a", before: try #require(KubernetesVersion(wanted))) { _ in }
    }
  }

  static let cases: [(String?, String, Int, Int)] = [
    ("3.6.14", "3.7.1", 1200, 1500), ("3.6.14", "3.7.1", 10_001, 10_500),
    ("3.6.14", "3.7.1", 0, 0), ("3.6.5", "3.6.14", 1200, 0), ("3.5.33", "3.6.14", 1200, 0),
    ("3.7.0", "3.7.1", 1200, 0), (nil, "3.7.1", 1200, 0),
  ]

  @Test(arguments: cases)
  func writesOnlyWhatTheNextReleaseNeeds(
    running: String?,
    wanted: String,
    due: Int,
    written: Int
  ) async throws {
    let member = Member(running, due: due)
    try await member.checkpoint(before: wanted)
    #expect(member.entries.withLock { $0 } == written)
  }

  @Test func stopsTheUpgradeWithoutACheckpoint() async {
    let failure = await #expect(throws: Failure.self) {
      try await Member("3.6.14", due: 100_000).checkpoint(before: "3.7.1")
    }
    #expect(failure?.why == "without one, etcd v3.7.1 may not start")
  }
}
