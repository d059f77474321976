// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Objects
import Values

/// The objects in the API that one comparison needs; lists replace most of the single requests.
struct LiveObjects: Sendable {
  private let api: KubernetesAPI
  /// By path; nil for an object that does not exist.
  private var known: [String: JSONValue?] = [:]
  /// The collections whose members of the ApplySet are known.
  private var listed: Set<String> = []

  /// Fewer objects of a kind are read sooner one by one, in parallel.
  private static let leastForList: Int = 16

  init(api: KubernetesAPI) { self.api = api }

  /// Lists the members of the ApplySet that have one kind.
  func members(of resource: APIResources.Entry) async throws -> [JSONValue] {
    let label: String = "\(ApplySet.memberLabel)=\(ApplySet.id)".percentEncoded
    return try await api.list("\(resource.everywhere)?labelSelector=\(label)")
  }

  mutating func add(members: [JSONValue], of kind: String, _ resource: APIResources.Entry) {
    listed.insert(resource.everywhere)
    for item in members {
      let live = APIObject(item: item, apiVersion: resource.apiVersion, kind: kind)
      known[resource.path(name: live.name, namespace: live.namespace)] = live.content
    }
  }

  /// Lists each kind of which many of the `compared` objects are still unknown.
  ///
  /// `all` has the other members too, which a list would bring along.
  mutating func list(_ compared: [APIObject], among all: [APIObject], _ resources: APIResources)
    async throws
  {
    let groups = Dictionary(grouping: compared) { resources[$0]?.everywhere ?? "" }
    for (collection, objects) in groups.sorted(by: { $0.key < $1.key })
    where objects.count >= Self.leastForList {
      guard let first = objects.first, let resource = resources[first] else { continue }
      do {
        if !listed.contains(collection),
          objects.count * 4 >= all.count(where: { $0.kind == first.kind })
        {
          add(members: try await members(of: resource), of: first.kind, resource)
        }
        try await findAbsent(
          objects.map { resource.path(name: $0.name, namespace: $0.namespace) },
          resource
        )
      } catch let failure as Failure where failure.status != nil {
        // The request for each object shows whether that one can be read.
        continue
      }
    }
  }

  func object(at path: String) async throws -> JSONValue? {
    if let found = known[path] { return found }
    return try await api.get(path)
  }

  /// Notes which objects do not exist, unless the cluster has far more of that kind.
  private mutating func findAbsent(_ paths: [String], _ resource: APIResources.Entry) async throws {
    let open: [String] = paths.filter { known[$0] == nil }
    guard open.count >= Self.leastForList else { return }
    let limit: Int = open.count * 8
    let existing: [String] = try await api.listMetadata(resource.everywhere, limit: limit) {
      resource.path(name: ObjectView($0).name, namespace: ObjectView($0).namespace)
    }
    guard existing.count < limit else { return }
    for path in Set(open).subtracting(existing) { known[path] = .some(nil) }
  }
}
