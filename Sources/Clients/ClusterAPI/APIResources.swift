// SPDX-License-Identifier: Apache-2.0

package import Manifests
import Values

/// The API paths of each kind.
package struct APIResources: Sendable {
  /// A kind in one version of its API group.
  package struct Entry: Sendable, Equatable {
    /// `apps/v1`.
    package var apiVersion: String
    /// The name in paths: `deployments`.
    package var plural: String
    package var isNamespaced: Bool

    package init(apiVersion: String, plural: String, isNamespaced: Bool) {
      self.apiVersion = apiVersion
      self.plural = plural
      self.isNamespaced = isNamespaced
    }

    private var root: String { (apiVersion.contains("/") ? "/apis/" : "/api/") + apiVersion }

    /// The path of all objects of the kind, in every namespace.
    package var everywhere: String { "\(root)/\(plural)" }

    /// Returns the path of an object, by default in the namespace `default`.
    package func path(name: String, namespace: String?) -> String {
      guard isNamespaced else { return "\(everywhere)/\(name)" }
      return "\(root)/namespaces/\(namespace ?? "default")/\(plural)/\(name)"
    }
  }

  private struct Key: Hashable, Sendable {
    let apiVersion: String
    let kind: String
  }

  private var entries: [Key: Entry] = [:]
  /// The versions that each group serves, the preferred one first.
  private var versions: [String: [String]] = [:]
  /// The API versions that were looked up, also those that the API does not serve.
  fileprivate var asked: Set<String> = []

  package init() {}

  /// The entry for an object's kind and version; nil if the API does not serve it.
  package subscript(object: APIObject) -> Entry? {
    entries[Key(apiVersion: object.apiVersion, kind: object.kind)]
  }

  /// The entry for a kind in any version.
  package subscript(kind: GroupKind) -> Entry? {
    (versions[kind.group] ?? []).lazy
      .compactMap { entries[Key(apiVersion: $0, kind: kind.kind)] }.first
  }

  /// Adds the kinds that CustomResourceDefinitions in `objects` define.
  package mutating func expect(_ objects: [APIObject]) {
    for definition in objects where definition.kind == "CustomResourceDefinition" {
      let spec = definition.content["spec"]
      guard let group = spec?["group"]?.string, let kind = spec?["names"]?["kind"]?.string,
        let plural = spec?["names"]?["plural"]?.string
      else { continue }
      let names =
        (spec?["versions"]?.array ?? []).compactMap { $0["name"]?.string }
        + [spec?["version"]?.string].compactMap(\.self)
      for name in names {
        let version = "\(group)/\(name)"
        let key = Key(apiVersion: version, kind: kind)
        if entries[key] == nil {
          entries[key] = Entry(
            apiVersion: version,
            plural: plural,
            isNamespaced: spec?["scope"]?.string != "Cluster"
          )
        }
      }
    }
  }

  /// Adds the kinds in the discovery document of `apiVersion`.
  fileprivate mutating func add(_ list: JSONValue, apiVersion: String) {
    versions[GroupKind(apiVersion: apiVersion, kind: "").group, default: []].append(apiVersion)
    for resource in list["resources"]?.array ?? [] {
      guard let name = resource["name"]?.string, !name.contains("/"),
        let kind = resource["kind"]?.string
      else { continue }
      entries[Key(apiVersion: apiVersion, kind: kind)] = Entry(
        apiVersion: apiVersion,
        plural: name,
        isNamespaced: resource["namespaced"]?.bool == true
      )
    }
  }
}

extension KubernetesAPI {
  /// Discovers the kinds of `apiVersions`, and `kinds` in any version.
  ///
  /// It ignores those that the API does not serve, and does not ask again for `known` ones.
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
