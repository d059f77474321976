// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Objects
import Planner
import Platform
import Values

extension SharedKeys {
  static func areIn(_ state: StateDirectory) -> Bool {
    PathKind(at: "\(state.pki)/certs/kube-proxy.crt") != nil
  }
}

extension ObjectReader {
  /// Returns the workers' RBAC bindings that do not exist yet, or all of them if the API is down.
  ///
  /// Without these bindings, a renewal would give services certificates that have no permissions.
  func missingRights() async throws -> [ObjectChange] {
    let all: [ClusterObject] = WorkerRBAC.bindings(cluster)
    let missing: [ClusterObject]? = try await unlessDown {
      try await clients.withAnyAPI { api -> [ClusterObject] in
        var found: [ClusterObject] = []
        for binding in all where try await api.get(binding.path) == nil { found.append(binding) }
        return found
      }
    }
    return (missing ?? all).map { ObjectChange.creation(APIObject($0.content, reason: $0.reason)) }
  }
}
