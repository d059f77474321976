// SPDX-License-Identifier: Apache-2.0

extension Taint {
  /// The taint keys that keep ordinary pods off a control plane, and that system pods tolerate.
  package static let controlPlaneKeys = [
    "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master",
  ]
}

extension ClusterSpec {
  /// Returns the workers that can run a pod which tolerates the taints with these keys.
  package func workers(tolerating keys: [String]) -> [HostSpec] {
    hosts(with: .worker).filter { host in
      host.taints.allSatisfy { $0.effect == .preferNoSchedule || keys.contains($0.key) }
    }
  }
}
