// SPDX-License-Identifier: Apache-2.0

import Resources
package import Values

/// Scripts that keep the operators' shared state on control-plane hosts.
package enum SharedStateScripts {
  /// The exit code if somebody else has stored a newer version.
  package static let conflictExitCode: Int32 = 76

  private static let library = Shell.library(PackageResources.shared_state_sh) + "\n"

  /// Prints the version that the host has.
  package static let version = library + "shared_version\n"

  /// Makes the directory; fails on a host that belongs to no cluster.
  package static let prepare = library + "prepare_shared\n"

  private static let directory = "/var/lib/kubewright/shared"

  /// Ends the sharing by storing a version without a file, which makes all earlier state
  /// directories outdated.
  package static func abandon(as version: Int) -> String { library + "abandon_shared \(version)\n" }

  /// The upload path of a file; operators who store a version at the same time use different paths.
  package static func upload(of file: Digest) -> String { "\(directory)/\(file.short).upload" }

  /// Prints the file of a version in Base64.
  package static func content(of version: Int) -> String {
    library + "print_shared \(version)\n"
  }

  /// Makes an uploaded file the current `version`, unless the host has a newer version than
  /// `previous`.
  package static func commit(_ upload: String, as version: Int, after previous: Int) -> String {
    library + "commit_shared \(previous) \(version) \(Shell.quote(upload))\n"
  }

  /// Locks the cluster for one operator while the script runs.
  ///
  /// It prints `held TICKET VERSION` every second, and takes over a lock that has the `previous`
  /// ticket. If another operator holds the lock, it prints that operator's name and exits with
  /// `HostScript.busyExitCode`.
  package static func hold(for person: String, after previous: String = "") -> String {
    library + HostScript.lockFunctions + "\nstop() { echo \"$1\" >&2; exit 1; }\n"
      + Shell.command(["hold_cluster", person, previous]) + "\n"
  }

  /// Prints the version, and in a second line the operator who holds the lock.
  package static let activity: String = version + HostScript.lockFunctions + "\nlock_holder\n"
}
