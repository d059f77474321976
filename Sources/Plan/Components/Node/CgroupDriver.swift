// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec

/// The cgroup driver of a host.
///
/// The kubelet and the container runtime must use the same one.
package enum CgroupDriver: String {
  case systemd
  case cgroupfs

  /// Returns the driver of a kubelet that another tool set up, or else the default driver.
  ///
  /// With a different driver, the kubelet would restart all its pods.
  init(_ facts: HostFacts) {
    self = facts.kubeletDriver.flatMap(Self.init(rawValue:)) ?? Self.usual(facts)
  }

  /// Returns the systemd driver for cgroup v2, where systemd owns the unified hierarchy.
  ///
  /// On version 1 and hybrid hosts, cgroupfs works everywhere, even in containers, where systemd
  /// may not see the controllers.
  static func usual(_ facts: HostFacts) -> Self {
    facts.initSystem == "systemd" && facts.cgroup == .v2 ? .systemd : .cgroupfs
  }

  /// Returns the driver of Docker, from the user's configuration or from ours.
  static func ofDocker(_ facts: HostFacts) -> String {
    facts.foreignDockerDriver ?? Self(facts).rawValue
  }

  /// Returns the driver that the kubelet of a host gets.
  package static func name(on host: HostSpec, facts: HostFacts) -> String {
    host.runtime.engine == .docker ? ofDocker(facts) : Self(facts).rawValue
  }
}
