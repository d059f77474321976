// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec

extension ClusterSpec {
  /// Whether hosts get Kubewright's own pause image if no source has one.
  ///
  /// EKS workers in a private subnet reach no public registry, and runtimes have no password for
  /// ECR when they pull this image. Amazon Linux has no package of skopeo, which CRI-O needs for
  /// archives.
  func takesBuiltInPauseImage(_ facts: [String: HostFacts]) -> Bool {
    controlPlane.eks != nil
      && !hosts.contains { $0.runtime.engine == .crio && facts[$0.name]?.osID == "amzn" }
  }
}
