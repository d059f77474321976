// SPDX-License-Identifier: Apache-2.0

/// A distribution whose root file systems a lab can make, with debootstrap.
package enum Distribution: String, Sendable, CaseIterable {
  case debian
  case ubuntu

  /// The release that machines have if the topology names none.
  package var standardRelease: String {
    switch self {
    case .debian: "bookworm"
    case .ubuntu: "noble"
    }
  }

  /// The archive components that contain the packages a node needs.
  var components: [String] {
    switch self {
    case .debian: ["main"]
    case .ubuntu: ["main", "universe"]
    }
  }

  /// The path of the archive keyring, in both Debian and Ubuntu.
  var keyring: String { "/usr/share/keyrings/\(rawValue)-archive-keyring.gpg" }

  /// The package that has `keyring`.
  var keyringPackage: String {
    switch self {
    case .debian: "debian-archive-keyring"
    case .ubuntu: "ubuntu-keyring"
    }
  }

  /// debootstrap's script for releases that are newer than debootstrap.
  var script: String? {
    switch self {
    case .debian: nil
    case .ubuntu: "/usr/share/debootstrap/scripts/gutsy"
    }
  }
}
