// SPDX-License-Identifier: Apache-2.0

extension HostFacts {
  /// Whether the kernel has SELinux, enforcing or not.
  package var hasSELinux: Bool { paths.contains("/sys/fs/selinux") }

  /// The build of a kernel of RHEL 7 or CentOS 7: 1160 for `3.10.0-1160.119.1.el7.x86_64`.
  package var rhel7KernelBuild: Int? {
    let prefix: String = "3.10.0-"
    guard kernel.hasPrefix(prefix), kernel.contains(".el7") else { return nil }
    return Int(kernel.dropFirst(prefix.count).prefix(while: \.isNumber))
  }

  /// Whether the bridge, iptables and ipset modules are in the kernel-modules-extra package, which
  /// images of RHEL 10 and its derivatives lack.
  ///
  /// Kernels of other vendors, and variants such as `+64k`, have other packages.
  ///
  /// Source: kubernetes/kops issue 18724.
  package var hasExtraModules: Bool {
    let parts: [Substring] = kernel.split { $0 == "." || $0 == "_" }
    return packageManager == .dnf && parts.contains("el10") && !parts.contains("elrepo")
      && !kernel.contains { $0 == "+" }
  }

  /// Whether `up` will install the extra modules, so that `lacksForProxy` is not meaningful yet.
  package var awaitsExtraModules: Bool { hasExtraModules && lacksForProxy.contains("br_netfilter") }
}
