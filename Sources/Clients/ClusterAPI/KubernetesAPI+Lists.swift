// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

extension KubernetesAPI {
  /// Returns all objects of the collection at `path`, which may have a query; none if it does not
  /// exist.
  ///
  /// - Throws: `Failure` for any other error than 404.
  package func list(_ path: String) async throws -> [JSONValue] {
    try await list(path) { $0 }
  }

  /// Like `list`, but keeps only what `read` returns for each object, and ends after `limit` objects.
  package func list<Item>(_ path: String, limit: Int = .max, _ read: (JSONValue) -> Item)
    async throws -> [Item]
  {
    try await ListReader(api: self, path: path, limit: limit).all(read).items
  }

  /// Like `list`, but drops the objects' `managedFields`, which make up nearly half of a pod's
  /// JSON.
  package func skim<Item>(_ path: String, _ read: (JSONValue) -> Item) async throws -> [Item] {
    try await ListReader(api: self, path: path, skipped: Self.managedFields).all(read).items
  }

  static let managedFields: [String] = ["metadata", "managedFields"]

  /// Like `skim`, but asks the server to send only the `metadata` of each object.
  package func listMetadata<Item>(_ path: String, limit: Int = .max, _ read: (JSONValue) -> Item)
    async throws
    -> [Item]
  {
    let type: String = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
    return try await SecureClient.$accepted.withValue("\(type),application/json") {
      try await ListReader(api: self, path: path, skipped: Self.managedFields, limit: limit).all(
        read
      ).items
    }
  }

  /// Like `skim`, but lets the server answer from its cache instead of reading all objects in etcd.
  package func listCached(_ path: String) async throws -> [JSONValue] {
    try await ListReader(api: self, path: path, skipped: Self.managedFields, mayBeStale: true).all {
      $0
    }.items
  }

  /// Returns the resourceVersion from which a watch gets only the later changes of a collection.
  package func version(ofList path: String) async throws -> String? {
    try await ListReader(api: self, path: path, limit: 1).all { _ in }.version
  }

  /// Returns the pods that pass a test of their metadata, for which there is no selector.
  ///
  /// It lists the metadata of all pods, and reads only those that pass.
  package func pods(limit: Int = .max, where passes: (PodView) -> Bool) async throws -> [PodView] {
    let listed: [NodePod?] = try await listMetadata("/api/v1/pods") {
      passes(PodView($0)) ? NodePod(PodView($0)) : nil
    }
    let chosen: [NodePod] = Array(listed.compactMap(\.self).prefix(limit))
    let whole: [JSONValue?] = try await chosen.concurrentMap(limit: 16) {
      try await get("/api/v1/namespaces/\($0.namespace)/pods/\($0.name)")
    }
    return whole.compactMap(\.self).map(PodView.init).filter(passes)
  }

  /// Returns all nodes, sorted by name.
  package func nodes() async throws -> [NodeStatus] {
    try await skim("/api/v1/nodes") { NodeStatus(NodeView($0)) }.sorted { $0.name < $1.name }
  }

  package static let serverEndpoints: String = "/api/v1/namespaces/default/endpoints/kubernetes"

  /// Returns the addresses of all API servers that run for the cluster.
  package func serverAddresses() async throws -> [IPAddress] {
    let endpoints = try await get(Self.serverEndpoints)
    return (endpoints?["subsets"]?.array ?? []).flatMap { subset in
      (subset["addresses"]?.array ?? []).compactMap { $0["ip"]?.string.flatMap(IPAddress.init) }
    }
  }
}
