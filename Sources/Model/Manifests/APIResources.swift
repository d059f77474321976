// SPDX-License-Identifier: Apache-2.0

package import Values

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
  package var asked: Set<String> = []

  /// Why API versions could not be looked up; their kinds are unknown, not absent.
  package var outages: [String: Failure] = [:]

  package init() {}

  /// Returns why some version of a kind's group could not be looked up.
  package func outage(of kind: GroupKind) -> Failure? {
    outages.filter { $0.key.hasPrefix("\(kind.group)/") }.min { $0.key < $1.key }?.value
  }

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
  package mutating func add(_ list: JSONValue, apiVersion: String) {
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
