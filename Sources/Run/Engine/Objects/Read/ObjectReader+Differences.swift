// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Objects
import Planner
import Releases
import Spec
import Values

extension ObjectReader {
  struct Differences: Sendable {
    let releases: [Release]
    let skippedObjects: SkippedObjects
    let changes: [Stage: [ObjectChange]]
    let warnings: [String]
    let reusable: [String: ObjectComparison.Pending]
  }

  typealias EarlyAnswer = Result<Differences, any Error>

  /// Asks the first API server that is ready.
  func differences(unless known: EarlyAnswer?) async throws -> Differences {
    if let known { return try known.get() }
    return try await clients.withAnyAPI { try await differences(in: $0) }
  }

  /// Compares the objects on the API server of `host` while checking that server's readiness.
  /// - Returns: nil if the server is not ready or a request gets no answer. `changes` then retries
  ///   later, when reading the hosts no longer competes for bandwidth.
  func differences(on host: String?) async -> EarlyAnswer? {
    guard let host else { return nil }
    return try? await clients.withAPI(of: host) { api -> EarlyAnswer? in
      async let found = differences(in: api)
      guard try await api.readiness().ready else { return nil }
      do {
        return EarlyAnswer.success(try await found)
      } catch let failure as Failure where failure.kind == .unreachable {
        return nil
      } catch {
        return EarlyAnswer.failure(error)
      }
    }
  }

  private func nodeChanges(_ api: KubernetesAPI) async throws -> [ObjectChange] {
    spec.nodes.isEmpty ? [] : spec.nodes.changes(of: try await api.nodes(for: spec.nodes))
  }

  private func differences(in api: KubernetesAPI) async throws -> Differences {
    async let patches = nodeChanges(api)
    let releases = try await render(api)
    var objects = try await desired(releases, api)
    let reader = ComparisonReader(api: api)
    objects.skippedObjects = try await reader.skippedObjects(in: objects.order)
    let found = try await reader.changes(of: objects)
    var changes: [Stage: [ObjectChange]] = found.lines
    changes[.nodes] = try await patches
    return Differences(
      releases: releases,
      skippedObjects: found.skippedObjects,
      changes: changes,
      warnings: found.comparison.warnings,
      reusable: found.comparison.reusable
    )
  }
}

extension KubernetesAPI {
  /// The registered nodes, by name.
  func nodes(for planner: NodePlanner) async throws -> [String: JSONValue] {
    if !planner.cluster.manages(.allNodes) {
      // The credentials of an EKS node may read only that node.
      var found: [String: JSONValue] = [:]
      for host in planner.hosts { found[host.name] = try await get(host.patch.path) }
      return found
    }
    let nodes = try await skim("/api/v1/nodes") { $0 }
    return Dictionary(
      nodes.map { (NodeView($0).name, $0) },
      uniquingKeysWith: { first, _ in first }
    )
  }
}
