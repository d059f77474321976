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
    LastApplied.annotation, "deployment.kubernetes.io/revision",
    "deprecated.daemonset.template.generation",
  ]

  /// Removes maintained fields and the status, and replaces secrets with fingerprints.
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
    if object["kind"]?.string == "Secret" {
      for key in ["data", "stringData"] where members[key] != nil {
        members[key] = .object((members[key]?.object ?? [:]).mapValues(fingerprint))
      }
    }
    return .object(members)
  }

  /// Removes the label of the ApplySet, which every object has.
  package static func withoutSetLabel(_ object: JSONValue) -> JSONValue {
    var members = object.object
    var metadata = object["metadata"]?.object ?? [:]
    var labels = metadata["labels"]?.object ?? [:]
    labels[ApplySet.memberLabel] = nil
    metadata["labels"] = labels.isEmpty ? nil : .object(labels)
    members["metadata"] = .object(metadata)
    return .object(members)
  }

  private static func fingerprint(_ value: JSONValue) -> JSONValue {
    .string("sha256:\(Digest(of: value.string ?? "").short)")
  }

  /// Returns the object as YAML with sorted keys.
  package static func yaml(_ object: JSONValue) -> String {
    // Without memory for YAML, Swift's description can still be compared.
    YAMLWriter.text(of: YAMLNode(object)) ?? String(describing: object)
  }
}
