// SPDX-License-Identifier: Apache-2.0

/// Reaches the services of a switch whose sshd is in a management VRF.
///
/// On Arista EOS, a VRF is a network namespace named `ns-NAME`. The cluster's services run in the
/// namespaces of PID 1. Source: aristanetworks/goarista, netns/address.go.
enum DefaultVRF {
  /// The command prefix that enters the namespaces of the services.
  static let entry: String = "nsenter -t 1 -m -n"

  /// A shell condition that is true if the host is an EOS switch with VRFs and has nsenter.
  static let isReachable: String =
    "[ -e /etc/Eos-release ] && ls -d /var/run/netns/ns-* >/dev/null 2>&1 "
    + "&& command -v nsenter >/dev/null"

  /// A command that serves one SSH connection on its standard input and output.
  ///
  /// sshd opens forwarded connections in its own namespace, so forwards need a second sshd. It
  /// authenticates the operator again, with the switch's usual settings.
  static let server: String = "exec sudo -n \(entry) /usr/sbin/sshd -i"
}
