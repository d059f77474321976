// SPDX-License-Identifier: Apache-2.0

/// The systemd versions that determine what a host can run.
package enum SystemdRelease {
  /// The oldest version supported on ordinary hosts, which CentOS 7 ships.
  package static let minimum = 219

  /// The oldest version supported on switches, which Fedora 18, the base of EOS in 2018, ships.
  package static let minimumOnEOS = 197

  /// The oldest EOS that Kubewright supports.
  package static let oldestEOS = "EOS 4.21 of 2018, which is based on Fedora 18"

  /// The first release that reads `UNIT.d/*.conf`.
  ///
  /// Source: systemd's NEWS, "CHANGES WITH 198".
  package static let dropIns = 198
}
