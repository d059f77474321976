// SPDX-License-Identifier: Apache-2.0

import SystemPackage
import Values

/// Reads small files from a tar archive that may be damaged or malicious.
struct TarReader {
  /// Why a file cannot be read as a tar archive.
  struct Fault: Error, CustomStringConvertible {
    let description: String
  }

  private static let blockSize: Int = Tar.blockSize
  /// A limit far above the file count of real image archives, which have a few files per layer.
  private static let mostFiles = 100_000

  /// Returns the files `names` from the archive at `path`, each with at most `limit` bytes.
  ///
  /// It skips the layers, so a large archive takes only a few reads.
  /// - Throws: `Fault` if it is not a complete archive, `Errno`.
  static func read(_ names: Set<String>, of path: String, limit: Int) throws -> [String: [UInt8]] {
    let descriptor = try FileDescriptor.open(path, .readOnly)
    return try descriptor.closeAfter {
      let end = Int(try descriptor.seek(offset: 0, from: .end))
      var found: [String: [UInt8]] = [:]
      var offset = 0
      for _ in 0..<mostFiles {
        let header = try read(blockSize, at: offset, of: descriptor)
        if offset == 0, header.starts(with: [0x1f, 0x8b]) {
          throw Fault(description: "it is compressed: run gunzip on it")
        }
        guard header.count == blockSize else {
          throw Fault(description: offset == 0 ? "it is not a tar archive" : "it is incomplete")
        }
        if header.allSatisfy({ $0 == 0 }) { return found }
        guard let member = TarHeader(header), member.size <= end - offset else {
          throw Fault(description: "it is not a tar archive, or damaged at byte \(offset)")
        }
        let (name, size): (String, Int) = (member.name, member.size)
        offset += blockSize
        // Links, devices, directories and pipes have no content, whatever their size says.
        if (0x31...0x36).contains(member.type) { continue }
        if let wanted = names.first(where: { $0 == name || "./" + $0 == name }),
          [0, 0x30].contains(member.type)
        {
          guard size <= limit else { throw Fault(description: "its \(wanted) is too large") }
          found[wanted] = try read(size, at: offset, of: descriptor)
        }
        offset += (size + blockSize - 1) / blockSize * blockSize
      }
      throw Fault(description: "it has too many files")
    }
  }

  private static func read(
    _ count: Int,
    at offset: Int,
    of descriptor: FileDescriptor
  ) throws -> [UInt8] {
    try [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while filled < count {
        let rest = UnsafeMutableRawBufferPointer(
          rebasing: UnsafeMutableRawBufferPointer(buffer)[filled..<count]
        )
        let read = try descriptor.read(fromAbsoluteOffset: Int64(offset + filled), into: rest)
        if read == 0 { break }
        filled += read
      }
    }
  }
}
