// SPDX-License-Identifier: Apache-2.0

import Values

/// An operation that frees space in etcd's database.
///
/// It runs on a member's host, because it can take longer than a request may.
package enum EtcdSpace: String, Sendable, Encodable {
  /// Compacts the revision history, which leaves free pages in the file.
  case compact
  /// Rewrites the file without the free pages; the member does not respond meanwhile.
  case defragment
  /// Disarms the NOSPACE alarm, and checks that a write fits.
  case disarm

  package var script: String {
    Shell.library(PackageResources.etcd_space_sh) + "\netcd_\(rawValue)\n"
  }
}

extension Etcd {
  /// The script that prints a hash of the member's data.
  ///
  /// It is needed because the JSON gateway of etcd 3.4 has no endpoint for the hash.
  package static let hashScript: String =
    Shell.library(PackageResources.etcd_space_sh) + "\netcd_hash\n"
}
