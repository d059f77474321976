// SPDX-License-Identifier: Apache-2.0

package import Values

/// The annotation of nodes that Kubewright cordoned.
package enum DrainAnnotation {
  package static let key = "kubewright/drained"

  /// Whether a node has the annotation, and has not been uncordoned since.
  package static func cordons(_ node: JSONValue) -> Bool {
    node["spec"]?["unschedulable"]?.bool == true && node["metadata"]?["annotations"]?[key] != nil
  }
}
