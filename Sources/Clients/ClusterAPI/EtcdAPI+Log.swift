// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// Requests about a member's Raft log.
///
/// After every 10,000 entries, etcd 3.6 saves a checkpoint, which it calls a Raft snapshot. At its
/// next start, it reads only the entries after that. No API request can trigger a checkpoint.
/// Source: DefaultSnapshotCount and shouldSnapshotToDisk in etcdserver/server.go of etcd v3.6.14.
extension EtcdAPI {
  /// Whether the member has saved a checkpoint since it started; nil if it does not report that.
  package func hasCheckpoint() async throws -> Bool? {
    let metric = "etcd_snap_fsync_duration_seconds_count "
    let line = try await client.send("GET", "/metrics").text.split(separator: "\n")
      .first { $0.hasPrefix(metric) }
    return line.flatMap { Double($0.dropFirst(metric.count)) }.map { $0 > 0 }
  }

  /// Appends `count` no-op entries to the Raft log of all members; they change neither data nor
  /// revision.
  package func padLog(by count: Int) async throws {
    let absent = JSONValue.string(Data("/kubewright/nothing".utf8).base64EncodedString())
    // One writer for each connection that the client opens.
    let writers = 8
    try await withThrowingTaskGroup(of: Void.self) { group in
      for writer in 0..<writers {
        group.addTask {
          for _ in stride(from: writer, to: count, by: writers) {
            _ = try await call("kv/deleterange", ["key": absent])
          }
        }
      }
      try await group.waitForAll()
    }
  }
}
