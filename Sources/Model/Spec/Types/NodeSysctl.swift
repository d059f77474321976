// SPDX-License-Identifier: Apache-2.0

import Values

/// A kernel setting that every worker gets.
package struct NodeSysctl: Sendable {
  package let key: String
  package let value: String
  /// Whether the kernel may lack the key.
  package let isOptional: Bool
  package let reason: String

  /// Whether a different value breaks the node; different inotify limits do not.
  package var isNeeded: Bool { !key.hasPrefix("fs.") }

  package static func all(for network: NetworkSpec) -> [Self] {
    let ofFamilies = network.byFamily.flatMap {
      network -> [(String, String, Bool, String)] in
      [
        (
          network.isIPv6 ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward", "1", false,
          "Pods' traffic is forwarded by their node."
        ),
        (
          "net.bridge.bridge-nf-call-ip\(network.isIPv6 ? "6" : "")tables", "1", true,
          "Traffic over the pods' bridge passes iptables, so that services work there."
        ),
      ]
    }
    let settings =
      ofFamilies + [
        // The values that a kubelet with protectKernelDefaults requires (pkg/kubelet/cm and
        // pkg/util/sysctl).
        ("vm.overcommit_memory", "1", false, "The kubelet demands it: memory is never refused."),
        ("vm.panic_on_oom", "0", false, "The kubelet demands it: a full node kills a process."),
        ("kernel.panic", "10", false, "The kubelet demands it: reboot 10 s after a panic."),
        ("kernel.panic_on_oops", "1", false, "The kubelet demands it: an oops is a panic."),
        (
          "kernel.keys.root_maxkeys", "1000000", false,
          "The kubelet demands it: containers use root's keys."
        ),
        (
          "kernel.keys.root_maxbytes", "25000000", false,
          "The kubelet demands it: containers use root's keys."
        ),
        (
          "fs.inotify.max_user_instances", "8192", true,
          "The kubelet and many pods watch files; the default of 128 is used up soon."
        ),
        ("fs.inotify.max_user_watches", "524288", true, "The kubelet and many pods watch files."),
      ]
    return settings.map { Self(key: $0, value: $1, isOptional: $2, reason: $3) }
  }
}
