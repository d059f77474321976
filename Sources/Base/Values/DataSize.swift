// SPDX-License-Identifier: Apache-2.0

/// An amount of data on a disk.
package struct DataSize: Sendable, Hashable, Comparable, Codable, CustomStringConvertible {
  package let kibibytes: Int

  /// Limits the number, which may come from a host, so that no sum overflows.
  package init(kibibytes: Int) { self.kibibytes = min(max(0, kibibytes), 1 << 48) }

  package init(sum sizes: some Sequence<DataSize>) {
    self = sizes.reduce(Self(kibibytes: 0)) { Self(kibibytes: $0.kibibytes + $1.kibibytes) }
  }

  package init(from decoder: any Decoder) throws { self.init(kibibytes: try Int(from: decoder)) }

  package func encode(to encoder: any Encoder) throws { try kibibytes.encode(to: encoder) }

  package static func < (left: Self, right: Self) -> Bool { left.kibibytes < right.kibibytes }

  /// `12 KiB`, `340 MiB`, `2.1 GiB`.
  package var description: String {
    if kibibytes < 1 << 10 { return "\(kibibytes) KiB" }
    if kibibytes < 1 << 20 { return "\((kibibytes + 512) >> 10) MiB" }
    let tenths: Int = (kibibytes * 10 + 1 << 19) >> 20
    return "\(tenths / 10).\(tenths % 10) GiB"
  }
}
