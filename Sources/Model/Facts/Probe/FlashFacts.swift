// SPDX-License-Identifier: Apache-2.0

/// The state of /mnt/flash.
package struct FlashFacts: Sendable, Hashable, Codable {
  /// The kind of storage at /mnt/flash/kubernetes, unless it is an ordinary directory.
  package enum Home: String, Sendable, Codable {
    /// Kubewright's image is mounted there.
    case image
    /// Kubewright's image exists, but is not mounted.
    case unmountedImage = "unmounted-image"
    /// The user has mounted a file system there.
    case mount
  }

  /// `ext4` or `vfat`.
  package var fileSystem: String
  /// The free space for /mnt/flash/kubernetes, including that of cached binaries.
  package var freeMiB: Int
  /// The ID of the group that may access the directory, if other users may not.
  package var group: Int?
  package var home: Home?
  /// Whether rc.eos exits before its last lines run; nil if it does not.
  package var hookExits: Bool?

  /// `fuseblk` is the name of exFAT and NTFS with FUSE.
  private static let withoutOwners: Set<String> = ["exfat", "fuseblk", "msdos", "vfat"]

  /// Whether Kubewright keeps its files in an image.
  package var needsImage: Bool {
    home.map { $0 != .mount } ?? Self.withoutOwners.contains(fileSystem)
  }
}
