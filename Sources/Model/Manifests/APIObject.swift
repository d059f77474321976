// SPDX-License-Identifier: Apache-2.0

package import Values

/// A desired object of the Kubernetes API.
package struct APIObject: Sendable, Equatable {
  /// The whole object.
  package var content: JSONValue
  /// Why the object is needed, for `plan --why`.
  package var reason: String
  /// Its position in a manifest; nil if it does not come from a file.
  package var text: ManifestText?
  /// The secrets that a chart has generated and that the object may contain, which plans must not
  /// show.
  package var generated: [Sensitive] = []
  /// The passwords in the values of its chart, which it may contain anywhere.
  package var passwords: [Sensitive] = []
  /// The decrypted values of its chart.
  package var decrypted: [Sensitive] = []
  /// The lines that plans may show if the object has `NonSecretLines.mark`.
  package var publicLines = NonSecretLines()
  /// JSON pointers to the fields that keep their live values.
  package var ignoredFields: [String] = []

  package init(_ content: JSONValue, reason: String, text: ManifestText? = nil) {
    self.content = content
    self.reason = reason
    self.text = text
  }

  package var apiVersion: String { content["apiVersion"]?.string ?? "" }
  package var kind: String { content["kind"]?.string ?? "" }
  package var name: String { view.name }
  /// nil if not set; the API server then uses `default` for namespaced kinds.
  package var namespace: String? { content["metadata"]?["namespace"]?.string }

  package var groupKind: GroupKind { GroupKind(apiVersion: apiVersion, kind: kind) }

  /// Whether the object comes from a manifest or a chart; a chart's stored hooks have no file.
  package var isFromUser: Bool { text != nil || !release.isEmpty }

  /// Its name in plans, which kubectl also accepts: `deployment/coredns -n kube-system`.
  package var title: String {
    Self.title(kind: kind, name: name, namespace: namespace)
  }

  package static func title(kind: String, name: String, namespace: String?) -> String {
    "\(kind.lowercased())/\(name)" + (namespace.map { " -n \($0)" } ?? "")
  }

  /// Returns the object with one more label.
  package func labelled(_ label: String, _ value: String) -> Self {
    var object = self
    object.content = content.merging(["metadata": ["labels": .object([label: .string(value)])]])
    return object
  }

  /// Returns the object with more annotations.
  package func annotated(_ annotations: [String: String]) -> Self {
    var object = self
    let patch = JSONValue.object(annotations.mapValues { .string($0) })
    object.content = content.merging(["metadata": ["annotations": patch]])
    return object
  }

  /// A key that identifies the object across all API versions of its kind.
  package var identity: String { "\(groupKind) \(namespace ?? "default") \(name)" }

  /// Returns a failure that names the object, and its place in the manifest if it has one.
  ///
  /// `field` is a path as the API server writes it: `spec.template.spec.containers[0].image`.
  package func failure(_ what: String, why: String, field: String? = nil) -> Failure {
    let place = text.map { "\($0.position(of: field)): " } ?? ""
    return Failure(
      text == nil ? .step : .invalidInput,
      "\(place)\(title): \(what)",
      why: ObjectRedactor(self).redacting(message: why)
    )
  }
}

/// A kind and its API group, without a version: `Deployment.apps`, `ConfigMap`.
package struct GroupKind: Sendable, Hashable, Comparable, CustomStringConvertible {
  /// Empty for the core group.
  package let group: String
  package let kind: String

  package init(group: String, kind: String) {
    self.group = group
    self.kind = kind
  }

  package init(apiVersion: String, kind: String) {
    let parts = apiVersion.split(separator: "/")
    self.init(group: parts.count == 2 ? String(parts[0]) : "", kind: kind)
  }

  /// Parses `Deployment.apps`.
  package init(_ text: String) {
    let parts = text.split(separator: ".", maxSplits: 1).map(String.init)
    self.init(group: parts.count == 2 ? parts[1] : "", kind: parts.first ?? "")
  }

  package var description: String { group.isEmpty ? kind : "\(kind).\(group)" }

  /// Whether `identity` is that of an object of this kind.
  package func has(identity: String) -> Bool { identity.hasPrefix("\(self) ") }

  package static func < (left: Self, right: Self) -> Bool {
    left.description < right.description
  }
}
