// SPDX-License-Identifier: Apache-2.0

import Artifacts
import ClusterAPI
import Engine
import Platform
import Releases
import Spec
import Transport
import Values

/// Compares a cluster's installed releases with the releases in its spec, and with the newest
/// releases.
package struct VersionsOperation: Sendable {
  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  private var limit: Duration { session.minimumTimeout.limit(.seconds(10)) }

  /// Returns a row for each component, and the hosts that have not answered.
  package func run(asksSites: Bool) async throws -> (rows: [ComponentVersion], silent: [String]) {
    let parts: [VersionedPart] = session.cluster.versionedParts
    async let lists: [String: [String]] = announced(asksSites ? parts : [])
    let answers = try await session.fleet.each { try await $0.installedReleases() }
    let hosts: [String: [String: [String]]] = answers.compactMapValues { try? $0.get() }
    let found: [String: [String]]? = try? await withDeadline(limit * 3) {
      try await workloads(parts)
    }
    var installed: [String: [String]] = found ?? [:]
    for releases in hosts.values { installed.merge(releases) { $0 + $1 } }
    let newest: [String: [String]] = await lists
    try Task.checkCancellation()
    return (
      parts.map { $0.row(installed: installed[$0.name] ?? [], announced: newest[$0.name]) },
      answers.keys.filter { hosts[$0] == nil }.sorted()
    )
  }

  private func announced(_ parts: [VersionedPart]) async -> [String: [String]] {
    let store: ArtifactStore = session.stateReader.artifacts
    let sources: [ArtifactSource] = session.cluster.artifacts.sources.map(ArtifactSource.init)
    return await withTaskGroup(of: (String, [String]?).self) { group in
      for part in parts {
        guard let list = part.list else { continue }
        group.addTask {
          (part.name, await store.announced(in: list, sources: sources, within: limit))
        }
      }
      var lists: [String: [String]] = [:]
      for await (name, releases) in group { lists[name] = releases }
      return lists
    }
  }

  private func workloads(_ parts: [VersionedPart]) async throws -> [String: [String]] {
    guard session.state.exists else { return [:] }
    let clients = try await session.stateReader.recordedControlPlane().clients
    return try await clients.withAnyAPI { api in
      var found: [String: [String]] = [:]
      for part in parts {
        guard let path = part.workload,
          let live = try await api.get("/apis/apps/v1/namespaces/\(path)"),
          let release = OperatorDaemonSet.versions(live).compactMap({ $0 }).first
        else { continue }
        found[part.name] = [VersionedPart.bare(release.description)]
      }
      return found
    }
  }
}
