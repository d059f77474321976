// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Objects
import Values

extension ClusterClients {
  /// Removes the CAs that the state directory no longer trusts from the CA bundles published in the
  /// API.
  ///
  /// Call this only when no API server still trusts them, or it would publish them again.
  package func withdrawPreviousAuthorities() async throws {
    guard let pki else { return }
    try await withAnyAPI { api in
      guard let found = try await api.get(PublishedAuthorities.path),
        let patch = PublishedAuthorities.patch(for: found, pki)
      else { return }
      _ = try await api.merge(patch, into: PublishedAuthorities.path)
    }
  }
}
