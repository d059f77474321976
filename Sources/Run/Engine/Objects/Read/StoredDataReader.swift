// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Objects
import Values

/// Fetches the lists and owner objects that `StoredData` queries, each only once.
struct StoredDataReader {
  private let api: KubernetesAPI
  private var data = StoredData()

  init(api: KubernetesAPI) { self.api = api }

  /// Calls the pure function `decide`, and fetches and retries whenever it throws a `Query`.
  mutating func answering<Value>(_ decide: (StoredData) throws -> Value) async throws -> Value {
    while true {
      do { return try decide(data) } catch let query as StoredData.Query {
        try await answer(query)
      }
    }
  }

  private mutating func answer(_ query: StoredData.Query) async throws {
    switch query {
    case .list(let list): data.lists[list] = try await read(list)
    case .owner(let owner): data.owners[owner.identity] = try await read(owner)
    case .dependents(let deleted):
      for list in StoredData.lists(near: deleted) {
        let objects: [APIObject] = try await answering { try $0.objects(in: list) }
        for object in objects { _ = try await answering { try $0.trace(object, to: deleted) } }
      }
    }
  }

  private func read(_ owner: APIObject) async throws -> StoredData.Owner {
    do {
      let resources = try await api.resources(of: [], kinds: [owner.groupKind])
      guard let resource = resources[owner.groupKind],
        let live = try await api.get(resource.path(name: owner.name, namespace: owner.namespace))
      else { return .gone }
      return .live(APIObject(live, reason: ""))
    } catch let failure as Failure where failure.isServerError {
      // The run continues, because it may remove or repair the webhook of this kind.
      return .unreadable
    }
  }

  /// Lists the objects that are not being deleted, without the `data` of Secrets.
  private func read(_ list: StoredData.List) async throws -> [APIObject] {
    let place = list.namespace.map { "namespaces/\($0)/" } ?? ""
    // Skip Helm's release Secrets, which are large and have no owner references.
    let query = list.kind == "Secret" ? "?fieldSelector=type%21%3Dhelm.sh%2Frelease.v1" : ""
    let all = try await api.list("/api/v1/\(place)\(list.kind.lowercased())s\(query)") {
      APIObject(item: $0.merging(["data": .null]), apiVersion: "v1", kind: list.kind)
    }
    return all.filter { !$0.view.isTerminating }
  }
}
