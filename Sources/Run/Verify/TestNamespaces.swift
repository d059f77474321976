// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Values

/// Removes the namespaces that `verify` creates.
struct TestNamespaces {
  let api: KubernetesAPI

  private static let collection = "/api/v1/namespaces"

  /// Deletes this run's namespace, and namespaces from killed runs that are more than an hour old.
  func remove(_ own: String) async throws {
    try await api.delete("\(Self.collection)/\(own)")
    let limit = Timestamp.now().advanced(bySeconds: -3600).description
    var ending: [String] = []
    for metadata in try await api.list(Self.collection, { $0["metadata"] ?? .null }) {
      guard let name = metadata["name"]?.string, Self.isOurs(name) else { continue }
      let path = "\(Self.collection)/\(name)"
      if metadata["deletionTimestamp"] == nil {
        guard metadata["creationTimestamp"]?.string ?? limit < limit else { continue }
        try await api.delete(path)
      }
      ending.append(path)
    }
    let extensions = try await api.list("/apis/apiregistration.k8s.io/v1/apiservices")
      .map(ObjectView.init)
    guard extensions.contains(where: { $0.condition("Available")?.isFalse == true }) else { return }
    let end = Time.now + .seconds(30)
    for path in ending {
      while try await !release(path), Time.now < end { try await Time.sleep(for: .seconds(1)) }
    }
  }

  private static func isOurs(_ name: String) -> Bool {
    name.hasPrefix(TestPods.namespacePrefix)
      && UInt32(name.trimmingPrefix(TestPods.namespacePrefix), radix: 16) != nil
  }

  /// Removes the finalizers of an empty namespace; returns false if it is not empty yet.
  ///
  /// Kubernetes would otherwise wait for the unavailable APIService, although no test has created
  /// objects in that API.
  private func release(_ path: String) async throws -> Bool {
    guard let namespace = try await api.get(path) else { return true }
    let content: [String] = ["NamespaceContentRemaining", "NamespaceDeletionContentFailure"]
    guard content.allSatisfy({ ObjectView(namespace).condition($0)?.isFalse == true }) else {
      return false
    }
    try await api.replace(namespace.merging(["spec": ["finalizers": []]]), at: path + "/finalize")
    return true
  }
}
