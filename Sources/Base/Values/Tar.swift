// SPDX-License-Identifier: Apache-2.0

/// Writes reproducible POSIX ustar archives: sorted, with fixed times and owners.
///
/// Source: POSIX.1-2017, pax, "ustar Interchange Format".
package enum Tar {
  package struct Entry: Sendable {
    package enum Content: Sendable {
      case file([UInt8])
      case directory
      /// A symbolic link to this path.
      case link(String)
    }

    /// Relative, without a leading or trailing slash; at most 100 bytes.
    package var path: String
    var mode: Int
    var content: Content
    /// Whether a binary has the file capability CAP_NET_BIND_SERVICE.
    var bindsLowPorts: Bool

    package init(path: String, mode: Int, content: Content, bindsLowPorts: Bool = false) {
      self.path = path
      self.mode = mode
      self.content = content
      self.bindsLowPorts = bindsLowPorts
    }
  }

  package static let blockSize = 512
  /// The two empty blocks that end an archive.
  package static let end = [UInt8](repeating: 0, count: 2 * blockSize)

  /// The pax extended header record that grants CAP_NET_BIND_SERVICE; it begins with its own
  /// length.
  ///
  /// Its value is `vfs_cap_data` of capabilities(7): revision 2, effective, and bit 10 permitted.
  private static let lowPorts: [UInt8] = {
    let value: [UInt8] = [1, 0, 0, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]
    return Array("57 SCHILY.xattr.security.capability=".utf8) + value + Array("\n".utf8)
  }()

  /// Returns an archive of `entries`, sorted by path.
  package static func archive(_ entries: [Entry]) -> [UInt8] {
    var archive: [UInt8] = []
    for entry in entries.sorted(by: { $0.path.utf8.lexicographicallyPrecedes($1.path.utf8) }) {
      if entry.bindsLowPorts {
        let extended = Entry(path: entry.path, mode: entry.mode, content: .file(lowPorts))
        archive += header(extended, fileType: "x") + lowPorts + padding(after: lowPorts.count)
      }
      archive += header(entry)
      if case .file(let bytes) = entry.content {
        archive += bytes
        archive += padding(after: bytes.count)
      }
    }
    return archive + end
  }

  package static func header(_ entry: Entry, fileType: String = "0") -> [UInt8] {
    var block = [UInt8](repeating: 0, count: blockSize)
    func put(_ text: String, at offset: Int, length: Int) {
      let bytes = text.utf8.prefix(length)
      block.replaceSubrange(offset..<offset + bytes.count, with: bytes)
    }
    func put(_ number: Int, at offset: Int, length: Int) {
      let digits = String(number, radix: 8)
      put(
        String(repeating: "0", count: max(0, length - 1 - digits.utf8.count)) + digits,
        at: offset,
        length: length - 1
      )
    }
    var path = entry.path
    var size = 0
    var type = fileType
    switch entry.content {
    case .file(let bytes): size = bytes.count
    case .directory:
      path += "/"
      type = "5"
    case .link(let target):
      type = "2"
      put(target, at: 157, length: 100)
    }
    put(path, at: 0, length: 100)
    put(entry.mode, at: 100, length: 8)
    put(0, at: 108, length: 8)
    put(0, at: 116, length: 8)
    put(size, at: 124, length: 12)
    put(0, at: 136, length: 12)
    put("        ", at: 148, length: 8)
    put(type, at: 156, length: 1)
    put("ustar", at: 257, length: 6)
    put("00", at: 263, length: 2)
    put(block.reduce(0) { $0 + Int($1) }, at: 148, length: 7)
    return block
  }

  package static func padding(after size: Int) -> [UInt8] {
    [UInt8](repeating: 0, count: (blockSize - size % blockSize) % blockSize)
  }
}
