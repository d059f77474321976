// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Values

/// The settings of AWS's own nodes on which pods may depend.
///
/// docs/eks-reference.md lists those that differ.
/// Source: awslabs/amazon-eks-ami, nodeadm/internal/kubelet,
/// nodeadm/internal/containerd and templates/al2023/runtime/rootfs/etc/sysctl.conf.
enum EKSPodSettings: Component {
  static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.eks != nil else { return [] }
    // AWS's nodes use half of this value, but that would lower Ubuntu's default.
    let maps = Sysctl(
      key: "vm.max_map_count",
      value: "1048576",
      reason: "Pods such as OpenSearch need more memory maps than the kernel's default."
    )
    return ([.sysctl(maps)] + nfs(context)).staged(.prepare)
  }

  /// Returns the package for NFS volumes, which AWS's image has, for instances of that family.
  ///
  /// Other hosts get it only on request, because it brings rpcbind, which listens on all addresses.
  private static func nfs(_ context: HostContext) -> [Resource] {
    guard context.eks?.hybrid == nil, let manager = context.packageManager,
      manager == .yum || manager == .dnf
    else { return [] }
    let reason: String = "The kubelet mounts NFS volumes with `mount.nfs`."
    return [
      .package(
        Package(name: "nfs-utils", manager: manager.rawValue, binary: "mount.nfs", reason: reason)
      )
    ]
  }

  /// Returns the fields of the kubelet's configuration that only EKS workers have.
  static func kubeletFields(at minor: Minor) -> [JSONValue.Entry] {
    let catalog = Catalog.standard
    let gates =
      (catalog.has(.serverTLSBootstrap, at: minor) ? [] : ["RotateKubeletServerCertificate"])
      + catalog.eksFeatureGates(at: minor)
    var fields: [JSONValue.Entry] = [("serverTLSBootstrap", true)]
    if !gates.isEmpty { fields.append(("featureGates", .ordered(gates.map { ($0, .bool(true)) }))) }
    return fields + [("serializeImagePulls", false)]
  }

  /// Returns the lines for the table of containerd's CRI plugin.
  static func containerdLines(_ context: HostContext) -> String {
    context.eks == nil ? "" : "\n  # The default from containerd 2.0 on.\n  enable_cdi = true"
  }
}
