// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

extension KubernetesAPI {
  /// Discovers the kinds of `apiVersions`, and `kinds` in any version.
  ///
  /// It skips those that the API server does not serve, and does not rediscover `known` resources.
  package func resources(
    of apiVersions: Set<String>,
    kinds: [GroupKind] = [],
    addedTo known: APIResources = APIResources()
  ) async throws -> APIResources {
    var resources = known
    try await discover(apiVersions.subtracting(known.asked).sorted(), &resources)
    var others: [String] = []
    for group in Set(kinds.filter { resources[$0] == nil }.map(\.group)).sorted() {
      let found = group.isEmpty ? nil : try await get("/apis/\(group)")
      let versions =
        [found?["preferredVersion"]?["groupVersion"]?.string ?? (group.isEmpty ? "v1" : nil)]
        + (found?["versions"]?.array ?? []).map { $0["groupVersion"]?.string }
      for case let version? in versions
      where !resources.asked.contains(version) && !others.contains(version) {
        others.append(version)
      }
    }
    try await discover(others, &resources)
    return resources
  }

  private func discover(_ apiVersions: [String], _ resources: inout APIResources) async throws {
    let lists = try await apiVersions.concurrentMap(limit: Self.requestLimit) { version in
      (version, try await get((version.contains("/") ? "/apis/" : "/api/") + version))
    }
    resources.asked.formUnion(apiVersions)
    for (version, list) in lists {
      if let list { resources.add(list, apiVersion: version) }
    }
  }
}
