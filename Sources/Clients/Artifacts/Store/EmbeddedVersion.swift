// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Reads a Kubernetes binary's version without running it, as it may be for another platform.
///
/// The build passes the release to Go's linker, which stores it as a NUL-delimited string. String
/// literals are not NUL-delimited. Source: `kube::version::ldflags` in hack/lib/version.sh; the
/// binaries of 1.17 to 1.34.
enum EmbeddedVersion {
  private static let start = Array("\0v1.".utf8)
  /// The maximum version length, far above `v1.33.5-eks-113cf36` and the output of `git describe`.
  private static let longest = 80

  /// Returns the releases in a binary; none if it was built without one.
  static func all(in bytes: [UInt8]) -> [KubernetesVersion] {
    var found: Set<KubernetesVersion> = []
    var offset = 1
    while let next = index(of: start[1], in: bytes, from: offset) {
      offset = next + 1
      guard bytes[next - 1] == 0, bytes[(next - 1)...].starts(with: start),
        let end = bytes[next...].prefix(longest).firstIndex(of: 0),
        let release = KubernetesVersion.reported(String(decoding: bytes[next..<end], as: UTF8.self))
      else { continue }
      found.insert(release)
    }
    return found.sorted()
  }

  /// Finds a byte; a plain loop over a 100 MB binary is too slow in a debug build.
  private static func index(of byte: UInt8, in bytes: [UInt8], from offset: Int) -> Int? {
    bytes.withUnsafeBytes { buffer in
      guard let base = buffer.baseAddress, offset < buffer.count,
        let place = memchr(base + offset, Int32(byte), buffer.count - offset)
      else { return nil }
      return UnsafeRawPointer(place) - base
    }
  }
}
