// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec
import Values

/// The reference CNI plugins, which all our pod networks use, and their directories.
enum CNIPlugins {
  /// - Throws: `Failure` (`artifact`) if the binary of a plugin is missing.
  static func resources(_ context: HostContext) throws -> [StagedResource] {
    // aws-vpc-cni-init copies its own plugins into the directory at every start; other pod networks do
    // the same.
    let isShared = context.eks != nil
    let plugins = try ["bridge", "host-local", "loopback", "portmap"].map {
      try context.binary(
        $0,
        in: Layout.cniPlugins,
        mayBeReplaced: isShared,
        reason: "The CNI plugin \($0), called for each pod"
          + (isShared ? "; the cluster's pod network may replace it." : ".")
      )
    }
    let directories: [Resource] = [
      .directory(Directory(path: Layout.cniPlugins, reason: "The CNI plugins.")),
      .directory(Directory(path: Layout.cniConfigurations, reason: "The CNI configuration.")),
      .directory(
        Directory(
          path: "/var/lib/cni",
          ownsContents: true,
          reason: "The addresses of pods, which the plugins record there."
        )
      ),
    ]
    return (directories + plugins).staged(.prepare)
  }

  /// The version of the CNI specification that configurations are written in.
  /// - Throws: `Failure` (`invalidInput`) if their release does not have three numbers.
  static func specification(_ context: HostContext) throws -> String {
    let text = context.cluster.version(of: .cniPlugins)
    guard let version = KubernetesVersion(text) else {
      throw Failure(.invalidInput, "the CNI plugins version '\(text)' is not a version")
    }
    return Catalog.standard.cniSpecification(plugins: version)
  }
}
