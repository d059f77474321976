// SPDX-License-Identifier: Apache-2.0

package import Resources
import Values

/// The space that resources take on the flash of a switch.
package struct FlashSpace: Sendable {
  /// The binaries and image archives in MiB; those with the same contents are stored once.
  private let binariesMiB: Int
  /// The data and logs that the services will write, in MiB.
  private let dataMiB: Int

  /// The space used by an image's journal and tables.
  package static let imageOverheadMiB: Int = 64
  /// The flash space left free outside the image, for the switch's configuration and logs.
  package static let spareMiB: Int = 128
  /// The maximum image size, because FAT32 files must be smaller than 4 GiB.
  private static let largestImageMiB: Int = 4032

  /// The space reserved for each data directory, in MiB.
  ///
  /// etcd keeps five write-ahead log files of 64 MiB and preallocates a sixth. Its database and
  /// snapshots get 128 MiB, and a restore needs another 256 MiB.
  private static let growthMiB: [ResourceID: Int] = [
    ProtectedData.etcd.resource.id: 768, ProtectedData.auditLogs.resource.id: 32,
  ]

  package init(_ resources: [Resource]) {
    var sizes: [Digest: Int] = [:]
    for case .binary(let binary) in resources where !binary.isKept {
      sizes[binary.digest] = binary.size
    }
    binariesMiB = (sizes.values.reduce(0, +) + (1 << 20) - 1) >> 20
    dataMiB = Set(resources.map(\.id.atUsualPath)).reduce(0) { $0 + Self.growthMiB[$1, default: 0] }
  }

  package var neededMiB: Int { binariesMiB + dataMiB }

  /// Returns the size of a new image: with room for an upgrade's binaries, if flash has it.
  func imageMiB(onFlashWith freeMiB: Int) -> Int {
    let wanted: Int = (neededMiB + binariesMiB + Self.imageOverheadMiB + 63) / 64 * 64
    return max(Self.imageOverheadMiB, min(wanted, freeMiB - Self.spareMiB, Self.largestImageMiB))
  }
}
