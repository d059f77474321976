// SPDX-License-Identifier: Apache-2.0

import CZlib

/// One member of a gzip file, which zlib compresses or expands piece by piece.
final class Gzip {
  enum Direction {
    case compress
    /// Only frames the data, at the speed of a copy.
    case store
    case expand
  }

  /// The input is not gzip, or is damaged.
  struct Fault: Error {}

  /// zlib keeps this address.
  private let stream: UnsafeMutablePointer<z_stream> = .allocate(capacity: 1)
  private let direction: Direction
  /// Whether the member's last byte has passed.
  private(set) var hasEnded: Bool = false

  init(_ direction: Direction) throws {
    self.direction = direction
    stream.initialize(to: z_stream())
    let size = Int32(MemoryLayout<z_stream>.size)
    // The 16 selects gzip's header.
    let window: Int32 = MAX_WBITS + 16
    let level: Int32 = direction == .store ? Z_NO_COMPRESSION : Z_DEFAULT_COMPRESSION
    let status: Int32 =
      direction == .expand
      ? inflateInit2_(stream, window, ZLIB_VERSION, size)
      : deflateInit2_(stream, level, Z_DEFLATED, window, 8, Z_DEFAULT_STRATEGY, ZLIB_VERSION, size)
    guard status == Z_OK else { throw Fault() }
  }

  deinit {
    _ = direction == .expand ? inflateEnd(stream) : deflateEnd(stream)
    stream.deallocate()
  }

  /// Returns at most `limit` bytes of output, and drops from `input` what they have taken.
  ///
  /// With `isLast`, it ends the member that it writes.
  func next(_ limit: Int, from input: inout ArraySlice<UInt8>, isLast: Bool = false) throws
    -> [UInt8]
  {
    var status: Int32 = Z_OK
    let output: [UInt8] = input.withUnsafeBufferPointer { source in
      [UInt8](unsafeUninitializedCapacity: limit) { target, count in
        stream.pointee.next_in = UnsafeMutablePointer(mutating: source.baseAddress)
        stream.pointee.avail_in = uInt(source.count)
        stream.pointee.next_out = target.baseAddress
        stream.pointee.avail_out = uInt(limit)
        status =
          direction == .expand
          ? inflate(stream, Z_NO_FLUSH) : deflate(stream, isLast ? Z_FINISH : Z_NO_FLUSH)
        count = limit - Int(stream.pointee.avail_out)
      }
    }
    guard [Z_OK, Z_STREAM_END, Z_BUF_ERROR].contains(status) else { throw Fault() }
    input = input.suffix(Int(stream.pointee.avail_in))
    hasEnded = status == Z_STREAM_END
    return output
  }
}
