// SPDX-License-Identifier: Apache-2.0

package import Values
import YAML

/// Converts objects to text for comparison, without fields that the API server maintains.
package enum ObjectText {
  /// Members of `metadata` that the API server or its clients maintain.
  private static let maintained = [
    "creationTimestamp", "generation", "managedFields", "resourceVersion", "selfLink", "uid",
  ]
  private static let maintainedAnnotations = [
    LastApplied.annotation, Ownership.annotation, "deployment.kubernetes.io/revision",
    "deprecated.daemonset.template.generation",
  ]

  /// Removes maintained fields and the status.
  ///
  /// The result still has its secrets.
  package static func essence(of object: JSONValue) -> JSONValue {
    var members = object.object
    members["status"] = nil
    var metadata = members["metadata"]?.object ?? [:]
    for key in maintained { metadata[key] = nil }
    if var annotations = metadata["annotations"]?.object {
      for key in maintainedAnnotations { annotations[key] = nil }
      metadata["annotations"] = annotations.isEmpty ? nil : .object(annotations)
    }
    members["metadata"] = .object(metadata)
    return .object(members)
  }

  /// Removes the ApplySet label, which every object has.
  package static func withoutSetLabel(_ object: JSONValue) -> JSONValue {
    var members = object.object
    var metadata = object["metadata"]?.object ?? [:]
    var labels = metadata["labels"]?.object ?? [:]
    labels[ApplySet.memberLabel] = nil
    metadata["labels"] = labels.isEmpty ? nil : .object(labels)
    members["metadata"] = .object(metadata)
    return .object(members)
  }

  /// Replaces each of `secrets` in all texts; a short secret is replaced only where it is the whole
  /// string.
  package static func hiding(_ secrets: [Sensitive], in value: JSONValue) -> JSONValue {
    guard !secrets.isEmpty else { return value }
    switch value {
    case .array(let items): return .array(items.map { hiding(secrets, in: $0) })
    case .object: return .object(value.object.mapValues { hiding(secrets, in: $0) })
    case .string(var text):
      for secret in secrets.map({ $0.revealText() }).sorted(by: { $0.count > $1.count })
      where secret.count >= 6 || secret == text && !text.isEmpty {
        text.replace(secret, with: hidden)
      }
      return .string(text)
    default: return value
    }
  }

  static let hidden = "(generated)"

  /// Returns an object before and after a change as YAML, without secrets.
  package static func shown(_ object: APIObject, from old: JSONValue?, to new: JSONValue) -> (
    old: String?, new: String, hidesOldValues: Bool
  ) {
    func plain(_ content: JSONValue) -> JSONValue {
      withoutSetLabel(essence(of: hiding(object.generated, in: content)))
    }
    var redactor = ObjectRedactor(object, replacing: old)
    let pair = redactor.apply(to: (old.map(plain), plain(new)))
    return (pair.old.map(yaml), yaml(pair.new ?? .null), redactor.hasHiddenOldValues)
  }

  /// Returns the object as YAML with sorted keys.
  package static func yaml(_ object: JSONValue) -> String {
    // If YAML serialization runs out of memory, Swift's description can still be compared.
    YAMLWriter.text(of: YAMLNode(object)) ?? String(describing: object)
  }
}
