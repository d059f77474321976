// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

extension KubernetesAPI {
  /// Discovers the kinds of `apiVersions`, and `kinds` in any version.
  ///
  /// It skips those that the API server does not serve.
  /// - Throws: `Failure`, also if the server of an aggregated API is down.
  package func resources(of apiVersions: Set<String>, kinds: [GroupKind] = []) async throws
    -> APIResources
  {
    let found: APIResources = try await availableResources(of: apiVersions, kinds: kinds)
    if let outage = found.outages.min(by: { $0.key < $1.key }) { throw outage.value }
    return found
  }

  /// Like `resources`, but records the APIs that are down in `outages`.
  ///
  /// It does not rediscover `known` resources.
  package func availableResources(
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
    let lists = try await apiVersions.concurrentMap(limit: Self.requestLimit) {
      version -> Result<JSONValue?, Failure> in
      do {
        return .success(try await get((version.contains("/") ? "/apis/" : "/api/") + version))
      } catch let failure as Failure where failure.isServerError && version.contains("/") {
        return .failure(failure)
      }
    }
    resources.asked.formUnion(apiVersions)
    for (version, list) in zip(apiVersions, lists) {
      switch list {
      case .success(let list?): resources.add(list, apiVersion: version)
      case .success(nil): break
      case .failure(let failure): resources.outages[version] = failure
      }
    }
  }
}
