// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Findings
import Spec
import Values

/// Tells machines that are gone from machines that only refuse SSH.
struct SignsOfLife: Sendable {
  let clients: ClusterClients

  /// A kubelet renews its lease every 10 s.
  private static let limit: Duration = .seconds(12)

  /// Whether the kubelet of `node` renews its lease now.
  ///
  /// A node stays Ready for most of a minute after its machine stops, so only this proves that the
  /// machine runs.
  func renewsLease(_ node: String) async throws -> Response<Bool> {
    try await Response(within: Self.limit * 2) {
      try await clients.withAnyAPI { api in
        guard let first = try await api.leaseRenewal(of: node) else { return false }
        let poll = Poll(until: "the lease is renewed", timeout: Self.limit) { _ in }
        while try await api.leaseRenewal(of: node) == first {
          guard try await poll.again("") else { return false }
        }
        return true
      }
    }
  }

  /// Returns the failures of skipped hosts, in which no member that works counts as gone.
  func correcting(_ skipped: [String: Failure]) async throws -> [String: Failure] {
    // A run that finds no API reads the hosts again when it has started one.
    let silent: [String] =
      try await ready(
        among: skipped.filter { clients.cluster.kind(of: $0.key).isGone(after: $0.value) }
          .map(\.key)
      ) ?? []
    let renews: [Response<Bool>] = try await silent.concurrentMap(limit: 64) {
      try await renewsLease($0)
    }
    let running: [String] = zip(silent, renews).filter { $0.1.value != false }.map(\.0)
    var all: [String: Failure] = skipped
    // A kubelet that shuts down still renews its lease, but its node is no longer Ready.
    for name in try await ready(among: running) ?? running {
      all[name] = Failure(
        .step,
        host: name,
        "its node works, but the machine does not answer by SSH",
        why: skipped[name]?.cause,
        remedy: "repair its SSH access, or replace the machine"
      )
    }
    return all
  }

  /// Returns nil if the API does not tell.
  private func ready(among nodes: [String]) async throws -> [String]? {
    guard !nodes.isEmpty else { return [] }
    return try await Response(within: Self.limit) {
      try await clients.nodes(nodes).filter(\.ready).map(\.name)
    }.value
  }
}

extension StateReader {
  /// Returns the failures of skipped hosts, in which no member that works counts as gone.
  func withWorkingMembers(_ skipped: [String: Failure]) async throws -> [String: Failure] {
    guard cluster.members.contains(where: { skipped[$0.name] != nil }),
      let clients = try? await recordedControlPlane().clients
    else { return skipped }
    return try await SignsOfLife(clients: clients).correcting(skipped)
  }
}
