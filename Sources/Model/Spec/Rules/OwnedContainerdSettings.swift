// SPDX-License-Identifier: Apache-2.0

package import Values

/// The settings of containerd that a spec cannot change, as paths of TOML keys.
package enum OwnedContainerdSettings {
  /// Returns why a spec cannot change a setting or its table, and what to do instead; nil if it can.
  package static func advice(for keys: [String]) -> String? {
    owned.first { zip($0.keys, keys).allSatisfy { $0 == $1 } }?.advice
  }

  /// The setting for the registry configuration directory.
  package static let registryDirectory: [String] = cri + ["registry", "config_path"]

  /// Kubewright's values, which a spec may repeat.
  package static let values: [[String]: JSONValue] = [
    ["version"]: 2, registryDirectory: "/etc/containerd/certs.d",
    cri + ["cni", "bin_dir"]: "/opt/cni/bin", cri + ["cni", "conf_dir"]: "/etc/cni/net.d",
    systemdCgroup: true,
  ]

  private static let connections: String = "the cluster's own connections depend on it"
  private static let cri = ["plugins", "io.containerd.grpc.v1.cri"]
  static let systemdCgroup = cri + ["containerd", "runtimes", "runc", "options", "SystemdCgroup"]

  private static let owned: [(keys: [String], advice: String)] =
    [
      (["version"], "Kubewright writes version 2, which every containerd reads"),
      (["root"], "use runtime.containerd.root"),
      (["imports"], "an imported file replaces whole tables: put its settings here"),
      (["state"], connections), (["grpc", "address"], connections),
      (cri + ["cni", "bin_dir"], "the pod network depends on it"),
      (cri + ["cni", "conf_dir"], "the pod network depends on it"),
      (systemdCgroup, "it must match the kubelet"),
      (registryDirectory, "use /etc/containerd/certs.d, or spec.registries"),
    ]
    + ["mirrors", "configs", "auths"].map {
      (cri + ["registry", $0], "use spec.registries")
    }
}
