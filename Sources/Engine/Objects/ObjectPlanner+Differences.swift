// SPDX-License-Identifier: Apache-2.0

import Charts
import ClusterAPI
import Components
import Planner

extension ObjectPlanner {
  /// The rendered charts, the objects that the run leaves out, and the changes by stage.
  typealias Differences = ([Release], HeldObjects, [Stage: [ObjectChange]])

  /// Asks the first API server that is ready.
  func differences(unless known: Differences?) async throws -> Differences {
    if let known { return known }
    return try await clients.withAnyAPI { try await differences(in: $0) }
  }

  /// Asks the API server of `host` for its objects and its readiness at the same time.
  /// - Returns: nil without a ready server, and after any error. `changes` then asks again, so it
  ///   alone reports errors and turns to other servers.
  func differences(on host: String?) async -> Differences? {
    guard let host else { return nil }
    return try? await clients.withAPI(of: host) { api -> Differences? in
      async let found = differences(in: api)
      guard try await api.readiness().ready else { return nil }
      return try await found
    }
  }

  private func differences(in api: KubernetesAPI) async throws -> Differences {
    async let patches = nodes.changes(api)
    let releases = try await render(api)
    var objects = try await desired(releases, api)
    objects.held = try await HeldObjects(objects.order, api)
    var changes = try await objects.changes(api)
    changes[.nodes] = try await patches
    return (releases, objects.held, changes)
  }
}
