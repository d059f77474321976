// SPDX-License-Identifier: Apache-2.0

/// Software in EC2 images that configures network interfaces automatically.
package enum InterfaceManager: String, Sendable, CaseIterable {
  /// amazon-ec2-net-utils 2, in Amazon Linux 2023 and Debian.
  case ec2NetUtils = "policy-routes@.service"
  /// ec2-net-utils 1, in Amazon Linux 2.
  case ec2NetScripts = "ec2net-ifup@.service"
  /// The hotplug handler of cloud-init.
  case cloudInit = "cloud-init-hotplugd.socket"
  /// NetworkManager's nm-cloud-setup, in RHEL.
  case nmCloudSetup = "nm-cloud-setup.service"
  /// NetworkManager, which runs DHCP on interfaces without a profile.
  case networkManager = "NetworkManager.service"
  /// SUSE's cloud-netconfig.
  case cloudNetconfig = "cloud-netconfig.service"

  /// The unit file that shows that the software is installed.
  package var path: String { "/usr/lib/systemd/system/\(rawValue)" }
}
