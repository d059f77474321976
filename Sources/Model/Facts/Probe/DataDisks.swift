// SPDX-License-Identifier: Apache-2.0

/// The mounts and symlinks that lead to a host's data directories.
///
/// They are part of the recorded facts, so that a later probe can detect a missing file system.
package struct DataDisks: Sendable, Equatable, Codable {
  /// A file system other than the root.
  package struct Mount: Sendable, Equatable, Codable {
    package var point: String
    /// nil for a bind mount, and for a file system without a device.
    package var device: String?

    package init(_ point: String, device: String? = nil) {
      self.point = point
      self.device = device
    }
  }

  /// The mounts that contain the data directories, and the mounts of `listed`.
  package var mounts: [Mount] = []
  /// The mount points in /etc/fstab and in mount units.
  package var listed: [String] = []
  /// The mount points of `listed` that the host mounts when it boots.
  package var expected: [String] = []
  /// The real path of each data directory whose path contains a symlink.
  package var links: [String: String] = [:]
  /// The mount points that were mounted after a running service had started, by the service's unit.
  package var lateMounts: [String: [String]] = [:]
  /// The `data-root` in Docker's configuration.
  package var dockerRoot: String?
  /// Whether the host has the file `acceptance`.
  package var isAccepted = false

  package init() {}

  /// The administrator creates this file to confirm that a disk was removed on purpose.
  package static let acceptance = "/run/kubewright-accept-disks"

  /// The directory in which the add-on local-path creates volumes.
  package static let localVolumes = "/opt/local-path-provisioner"

  /// The directories that the probe checks, besides those in a runtime's configuration.
  static let directories: [String] =
    [
      "/var/lib/kubewright", "/var/lib/kubelet", "/var/lib/etcd", HostSnapshot.directory,
      localVolumes,
    ]
    + Probe.storageDirectories

  /// The services that keep data in these directories.
  static let services: [String] = ["containerd", "crio", "docker", "etcd", "kubelet"].map {
    "\($0).service"
  }

  package func isMounted(_ point: String) -> Bool { mounts.contains { $0.point == point } }

  /// Returns whether a mount at `point` contains `directory`, after resolving symlinks.
  package func point(_ point: String, holds directory: String) -> Bool {
    ((links[directory] ?? directory) + "/").hasPrefix(point + "/")
  }
}
