// SPDX-License-Identifier: Apache-2.0

package import Catalog
package import Values

extension ClusterSpec {
  package var pins: Pins { Pins(versions: artifacts.versions, digests: artifacts.digests) }

  /// The containerd version for hosts that install it from upstream releases.
  package var containerdRelease: KubernetesVersion {
    KubernetesVersion.reported(version(of: .containerd)) ?? .unspecified
  }

  /// Returns the release that the cluster gets, without a leading v.
  package func version(of software: Software) -> String {
    let own: KubernetesVersion? =
      software == .kubernetes ? kubernetes.version : software == .etcd ? etcd.version : nil
    if let own { return "\(own.minor).\(own.patch)" }
    return pins.version(of: software, at: kubernetes.version.minor)
  }

  package func image(of addon: Addon) -> String {
    addons.images[addon.name] ?? Catalog.standard.fact(addon.image, at: kubernetes.version.minor)
  }
}
