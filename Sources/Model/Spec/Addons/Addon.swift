// SPDX-License-Identifier: Apache-2.0

package import Catalog

/// An application that Kubewright installs into a cluster from a manifest in this directory.
package struct Addon: Sendable {
  /// The add-ons, by their names in `addons.images` and in the output of `kubewright versions`.
  package enum Kind: String, Sendable, CaseIterable {
    case coreDNS = "coredns"
    case metricsServer = "metrics-server"
    case localPath = "local-path"
  }

  package let kind: Kind
  /// The default image for each Kubernetes minor.
  package let image: FactKey
  /// The YAML that `AddonTemplate` renders.
  package let manifest: [UInt8]
  /// The workload that runs the image, as `NAMESPACE/RESOURCE/NAME`.
  package let workload: String
  package let isEnabled: @Sendable (ClusterSpec) -> Bool

  package var name: String { kind.rawValue }

  /// The table of add-ons; scripts/bump.py also reads the names and images here.
  package static let all: [Addon] = [
    Addon(
      kind: .coreDNS,
      image: .coreDNSImage,
      manifest: PackageResources.coredns_yaml,
      workload: "kube-system/deployments/coredns",
      isEnabled: { $0.addons.dns.type != DNSType.none }
    ),
    Addon(
      kind: .metricsServer,
      image: .metricsServerImage,
      manifest: PackageResources.metrics_server_yaml,
      workload: "kube-system/deployments/metrics-server",
      isEnabled: { $0.addons.metrics == .metricsServer }
    ),
    Addon(
      kind: .localPath,
      image: .localPathProvisionerImage,
      manifest: PackageResources.local_path_yaml,
      workload: "local-path-storage/deployments/local-path-provisioner",
      isEnabled: { $0.addons.storage == .localPath }
    ),
  ]
}
