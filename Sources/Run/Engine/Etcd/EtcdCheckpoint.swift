// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Values

extension ClusterClients {
  /// Slightly more than the number of log entries between two checkpoints.
  private static let mostEntries = 12_000
  private static let entriesAtOnce = 500

  /// Makes the member on `host` checkpoint past the log entries that `wanted` cannot read.
  ///
  /// A member that has run for some hours has done that already.
  /// - Throws: `Failure`; the member must keep its release then.
  func checkpoint(_ host: String, before wanted: KubernetesVersion, _ events: EventSink)
    async throws
  {
    guard let minor = Catalog.standard.etcdMinorToCheckpoint(before: wanted),
      try await workingMinor(on: host) == minor
    else { return }
    try await withEtcd(of: host) { etcd in
      var written = 0
      while try await etcd.hasCheckpoint() == false {
        guard written < Self.mostEntries else {
          throw Failure(
            .step,
            host: host,
            "etcd has saved no checkpoint of its log after \(written) more entries",
            why: "without one, etcd \(wanted) may not start",
            remedy: Remedy("\(.runAgain): it continues")
          )
        }
        await events(
          .waiting(
            what: "etcd on \(host) has saved a checkpoint of its log",
            detail: "\(written) empty entries written"
          )
        )
        try await etcd.padLog(by: Self.entriesAtOnce)
        written += Self.entriesAtOnce
      }
    }
  }

  /// Returns the minor version of the etcd member on `host`, or nil if the member is unhealthy.
  ///
  /// An unhealthy member cannot write a checkpoint, and the upcoming restart may repair it.
  private func workingMinor(on host: String) async throws -> Minor? {
    do {
      return try await withEtcd(of: host) { etcd in
        try await etcd.health() ? KubernetesVersion(try await etcd.version())?.minor : nil
      }
    } catch is Failure {
      return nil
    }
  }
}
