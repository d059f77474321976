// SPDX-License-Identifier: Apache-2.0

/// The annotation of nodes that Kubewright cordoned.
package enum DrainAnnotation {
  package static let key = "kubewright/drained"

  /// Whether a node has the annotation, and has not been uncordoned since.
  package static func cordons(_ node: NodeView) -> Bool {
    !node.isSchedulable && node.annotation(key) != nil
  }
}
