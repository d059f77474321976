// SPDX-License-Identifier: Apache-2.0

import Resources
package import Spec
import Values

/// Scripts that replace etcd's data by a snapshot.
package enum EtcdRestore {
  /// Where a snapshot is uploaded to.
  package static let upload = "\(Layout.etcdData)/upload.db"

  /// It names the folder with the former data, until the restore has ended.
  package static let aside = "\(Layout.etcdData)/aside"

  /// Returns a script that stops everything that uses etcd, and moves its data out of the way.
  ///
  /// `stamp` tells several restores apart.
  package static func setAside(stamp: String) -> String {
    Shell.library(PackageResources.etcd_set_aside_sh) + "\nset_aside \(Shell.quote(stamp))\n"
  }

  /// A script that fails on a host without data to continue with.
  package static let hasData =
    "[ -d \(Layout.etcdData)/member ] || [ -s \(aside) ]\n"

  /// A script for each member after a restore: the next one begins anew.
  package static let end = "rm -f \(aside)\n"

  /// The path of the program that makes a member's data from a snapshot.
  package static func tool(of cluster: ClusterSpec) -> String {
    "\(Layout.binaries)/\(EtcdSnapshots.restoringTool(of: cluster))"
  }

  /// The database of a host's own member, after `setAside`.
  package static func database(stamp: String) -> String {
    "\(Layout.etcdData)/replaced-\(stamp)/snap/db"
  }

  /// Returns a script that makes the data of the member on `host`, the first of a new etcd cluster.
  package static func restore(
    _ snapshot: String,
    on host: HostSpec,
    of cluster: ClusterSpec,
    token: String
  ) -> String {
    let words = [
      "restore_etcd", tool(of: cluster), snapshot, host.name,
      Etcd.peerURL(of: host), token,
    ]
    return Shell.library(PackageResources.etcd_restore_sh) + "\n" + Shell.command(words) + "\n"
      + "status=$?\nrm -f \(upload)\nexit $status\n"
  }
}
