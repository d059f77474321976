// SPDX-License-Identifier: Apache-2.0

import SystemPackage
package import Values

/// An etcd snapshot file, which ends with a digest of all preceding bytes.
///
/// Source: server/etcdserver/api/v3rpc/maintenance.go of etcd.
package struct EtcdSnapshotFile: Sendable {
  package let path: String

  package init(_ path: String) {
    self.path = path
  }

  private static let digestSize = 32
  private static let pieceSize = 1 << 20

  /// Whether the file starts with an etcd database header, even if it is truncated.
  ///
  /// Source: bbolt's `magic`, which follows the 16 bytes of the first page's header.
  /// - Throws: `Errno` if it cannot be read.
  package func isDatabase() throws -> Bool {
    let file = try FileDescriptor.open(path, .readOnly, options: [.closeOnExec, .nonBlocking])
    return try file.closeAfter { try Self.read(4, at: 16, of: file) == [0xED, 0xDA, 0x0C, 0xED] }
  }

  /// Returns the digest of the whole file; nil if the snapshot is not complete.
  /// - Throws: `Errno` if it cannot be read.
  package func digest() throws -> Digest? {
    let file = try FileDescriptor.open(path, .readOnly, options: .closeOnExec)
    return try file.closeAfter {
      let size = Int(try file.seek(offset: 0, from: .end))
      guard size > Self.digestSize else { return nil }
      let content = size - Self.digestSize
      let end = try Self.read(Self.digestSize, at: content, of: file)
      guard try Self.digest(of: file, upTo: content).hex == Hex.encode(end) else { return nil }
      return try Self.digest(of: file, upTo: size)
    }
  }

  private static func digest(of file: FileDescriptor, upTo end: Int) throws -> Digest {
    var offset = 0
    return try Digest(pieces: {
      let piece = try read(min(pieceSize, end - offset), at: offset, of: file)
      offset += piece.count
      return piece
    })
  }

  private static func read(_ count: Int, at offset: Int, of file: FileDescriptor) throws -> [UInt8]
  {
    try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      filled = try file.read(
        fromAbsoluteOffset: Int64(offset),
        into: UnsafeMutableRawBufferPointer(buffer)
      )
    }
  }
}
