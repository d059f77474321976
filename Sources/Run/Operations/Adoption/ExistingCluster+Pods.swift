// SPDX-License-Identifier: Apache-2.0

import Facts
import Manifests
import Values

/// Static pods that are not part of the control plane, which stay as they are.
extension ExistingCluster {
  /// A warning for each pod that uses credentials which only kubeadm renews.
  var expiringPods: [String] {
    var hostsOfPods: [String: [String]] = [:]
    for host in hosts {
      for pod in host.otherPods {
        let paths = Self.mounts(host.files["pod:\(pod)"]).filter(Self.expires)
        guard !paths.isEmpty else { continue }
        let text = "\(Self.shown([pod])) uses: \(Self.shown(paths))"
        hostsOfPods[text, default: []].append(host.facts.hostname)
      }
    }
    return hostsOfPods.sorted { $0.key < $1.key }.map { text, names in
      "nothing renews kubeadm's credentials, which the static pod \(text); give it an account of its "
        + "own on \(names.joined(separator: ", ")) before they expire, as docs/load-balancers.md "
        + "does for kube-vip"
    }
  }

  /// The paths of the host that a pod mounts.
  private static func mounts(_ manifest: Sensitive?) -> [String] {
    let pod = manifest.flatMap { ManifestReader.document($0.revealText()) }
    return (pod?["spec"]?["volumes"]?.array ?? []).compactMap { $0["hostPath"]?["path"]?.string }
  }

  /// Whether a path has certificates that `up` replaces elsewhere, or never.
  private static func expires(_ path: String) -> Bool {
    let parts = path.split(separator: "/")
    guard parts.starts(with: ["etc", "kubernetes"]) else { return false }
    guard parts.count > 2 else { return true }
    // CAs last for ten years. People's own files are their concern.
    return parts[2] == "pki"
      ? parts.last?.hasSuffix("ca.crt") != true : files.contains(String(parts[2]))
  }

  /// Source: cmd/kubeadm/app/constants of Kubernetes.
  private static let files: Set = [
    "admin.conf", "controller-manager.conf", "kubelet.conf", "scheduler.conf", "super-admin.conf",
  ]
}
