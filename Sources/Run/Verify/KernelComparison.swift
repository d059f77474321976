// SPDX-License-Identifier: Apache-2.0

import Spec

/// A running kernel.
struct Kernel: Equatable {
  /// `6.1.0-50-cloud-amd64`; empty if unknown.
  var release: String
  /// The random ID that the kernel generated at boot; nil if unknown.
  var bootID: String?

  /// Prints the release and the boot ID in a pod; old releases of gVisor have no boot ID.
  static let script =
    "echo kernel: $(/bin/busybox uname -r) "
    + "$(/bin/busybox cat /proc/sys/kernel/random/boot_id 2>/dev/null)"
}

extension Kernel {
  /// Parses the output of `script`, which may be mixed with a virtual machine's messages.
  init(log: String) {
    let words = log.split(whereSeparator: \.isNewline).last { $0.hasPrefix("kernel: ") }?
      .split(separator: " ").dropFirst().map(String.init)
    self.init(release: words?.first ?? "", bootID: words?.dropFirst().first)
  }
}

/// The kernels of a pod and its host.
struct KernelComparison {
  let pod: Kernel
  let host: Kernel

  /// Whether the pod runs on the host's kernel.
  ///
  /// Boot IDs decide if both are known, because a virtual machine may boot the same release as its
  /// host.
  private var isShared: Bool {
    guard let own = pod.bootID, let hosts = host.bootID else { return pod.release == host.release }
    return own == hosts
  }

  /// Checks that the pod has the kernel that its handler provides.
  /// - Parameter handler: the pod's handler; nil for the default runtime.
  /// - Returns: what was found.
  /// - Throws: `CheckFailure` if it is the wrong kernel.
  func check(_ handler: HandlerSpec?) throws -> String {
    guard !pod.release.isEmpty else { throw CheckFailure("the pod did not report its kernel") }
    guard !host.release.isEmpty else { throw CheckFailure("the node does not report its kernel") }
    let other =
      pod.release == host.release
      ? "\(pod.release) with a boot ID that differs from the host's"
      : "\(pod.release); the host's is \(host.release)"
    switch (handler?.kernel, isShared) {
    case (nil, true): return "on the host's kernel \(host.release)"
    case (nil, false): throw CheckFailure("trusted pod on the kernel \(other)")
    case (.own, true): throw CheckFailure("untrusted pod on the host's kernel \(host.release)")
    case (.own, false): return "on a separate kernel, \(other)"
    case (.host, true): return "on the host's kernel \(host.release), as the spec says"
    case (.host, false):
      throw CheckFailure("the spec says kernel: host, but it is on the kernel \(other)")
    }
  }
}
