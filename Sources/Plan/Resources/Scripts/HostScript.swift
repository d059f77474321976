// SPDX-License-Identifier: Apache-2.0

package import Values

/// The POSIX sh scripts that run on hosts, and the parsers of their output.
package enum HostScript {
  /// The exit code of a script that changed nothing because another run is changing the host.
  ///
  /// EX_TEMPFAIL in sysexits(3); lock.sh has the same number.
  package static let busyExitCode: Int32 = 75

  /// The exit code of a script that changed nothing because it was meant for another owner or
  /// machine.
  ///
  /// EX_NOPERM in sysexits(3); steps.sh and identity.sh have the same number.
  package static let foreignExitCode: Int32 = 77

  /// The shell functions that let only one run work at a time.
  ///
  /// They lock the directory `$state`, and call `stop` if they cannot.
  package static var lockFunctions: String { Shell.library(PackageResources.lock_sh) }

  /// The directory for the manifest, configuration hashes and cached binaries; only root can read
  /// it.
  package static let stateDirectory = "/var/lib/kubewright"

  /// The list of everything that Kubewright installed on the host.
  package static let manifestPath = stateDirectory + "/manifest"

  /// The script that cloud-init runs at every boot on hosts that joined by user data.
  package static let bootScript = "/var/lib/cloud/scripts/per-boot/kubewright"

  /// The directory for the spec, the state and the downloads of the boot script.
  package static let bootDirectory = stateDirectory + "/boot"

  /// Returns the path at which a host caches a binary until it is installed.
  package static func cachePath(_ digest: Digest) -> String {
    "\(stateDirectory)/cache/\(digest.hex)"
  }
}

/// The changes of one stage on one host.
package struct ApplyRequest: Sendable, Equatable {
  package var cluster: String
  /// The digest of the cluster's CA, which the host must trust.
  package var authority: Digest?
  package var host: String
  package var stage: String
  /// All resources of the host, not only this stage's.
  package var desired: [Resource]
  /// The changes to make, in this order.
  package var changes: [Change]
  /// The host's manifest before the changes.
  package var manifest: [ManifestEntry]

  package init(
    cluster: String,
    authority: Digest? = nil,
    host: String,
    stage: String,
    desired: [Resource],
    changes: [Change],
    manifest: [ManifestEntry]
  ) {
    self.cluster = cluster
    self.authority = authority
    self.host = host
    self.stage = stage
    self.desired = desired
    self.changes = changes
    self.manifest = manifest
  }
}
