// SPDX-License-Identifier: Apache-2.0

/// Other installers' directories, which do not exist on Kubewright hosts.
///
/// Sources: k0s, docs/storage.md and docs/runtime.md; k3s and RKE2, "Advanced Options".
enum ToolPaths {
  /// The old and new directories; the first match wins.
  private static let all: [(old: String, new: String?)] = [
    ("/var/lib/k0s/kubelet", "/var/lib/kubelet"),
    ("/var/lib/k0s/containerd", "/var/lib/containerd"),
    ("/run/k0s/containerd.sock", "/run/containerd/containerd.sock"),
    ("/run/k3s/containerd/containerd.sock", "/run/containerd/containerd.sock"),
    ("/var/lib/rancher/k3s/agent/etc/cni/net.d", "/etc/cni/net.d"),
    ("/var/lib/rancher/k3s/data/cni", "/opt/cni/bin"),
    ("/var/lib/k0s", nil), ("/run/k0s", nil), ("/run/k3s", nil), ("/var/lib/rancher", nil),
  ]

  /// Returns a warning for each such directory in `text`.
  static func warnings(in text: String) -> [String] {
    guard ["k0s", "k3s", "rancher"].contains(where: { text.contains($0) }) else { return [] }
    var rest: String = text
    return all.compactMap { old, new -> String? in
      guard rest.contains(old) else { return nil }
      rest.replace(old, with: "")
      return "names \(old), which the new hosts do not use: "
        + (new.map { "change it to \($0)" } ?? "choose another path")
    }
  }
}
