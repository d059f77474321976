// SPDX-License-Identifier: Apache-2.0

package import Values

extension Catalog {
  /// Returns the kubelet feature gates that AWS's nodes enable before Kubernetes does by default.
  ///
  /// Source: awslabs/amazon-eks-ami, nodeadm/internal/kubelet/config.go. Kubernetes turns each on
  /// in the next minor: pkg/features/kube_features.go.
  package func eksFeatureGates(at minor: Minor) -> [String] {
    Self.eksFeatureGates[minor] ?? []
  }

  private static let eksFeatureGates = [
    Minor(1, 33): ["DynamicResourceAllocation"], Minor(1, 34): ["MutableCSINodeAllocatableCount"],
  ]
}
