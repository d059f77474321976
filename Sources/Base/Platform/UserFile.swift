// SPDX-License-Identifier: Apache-2.0

import SystemPackage
package import Values

/// Reads user-supplied files, which may also be pipes.
package enum UserFile {
  /// Returns the text of a file in UTF-8, in UTF-16 or with a byte order mark.
  ///
  /// `what` names the file in errors, and `remedy` is for a file that cannot be opened.
  /// - Throws: `Failure` (`invalidInput`).
  package static func text(
    _ path: String,
    limit: Limit,
    what: String,
    remedy: String
  ) throws(Failure) -> String {
    try text(of: bytes(path, limit: limit, what: what, remedy: remedy), path: path, what: what)
  }

  /// Decodes a file's bytes as UTF-8 or UTF-16, with or without a byte order mark.
  package static func text(of bytes: [UInt8], path: String, what: String) throws(Failure) -> String
  {
    let text = UserText.utf8(bytes)
    // Decoding a binary file would take several times its size.
    guard memchr(text, 0, text.count) == nil else {
      throw Failure(
        .invalidInput,
        "cannot read the \(what) \(path)",
        why: "it has a NUL byte, so it is not text",
        remedy: UserText.nulAdvice
      )
    }
    return String(decoding: text, as: UTF8.self)
  }

  /// Returns the bytes of a file as they are; it does not read a file that exceeds `limit`.
  /// - Throws: `Failure` (`invalidInput`).
  package static func bytes(
    _ path: String,
    limit: Limit,
    what: String,
    remedy: String
  ) throws(Failure) -> [UInt8] {
    let failed = "cannot read the \(what) \(path)"
    do {
      let file = try FileDescriptor.open(path, .readOnly, options: .closeOnExec)
      if let bytes = try file.closeAfter({ try read(file, most: limit.most) }) { return bytes }
    } catch {
      throw Failure(.invalidInput, failed, why: Failure.reason(of: error), remedy: remedy)
    }
    throw Failure(
      .invalidInput,
      failed,
      why: "it is larger than \(limit.text)",
      remedy: "check that it is the right file; docs/limits.md has the limits"
    )
  }

  /// Returns nil if the file has more than `most` bytes.
  static func read(_ file: FileDescriptor, most: Int) throws -> [UInt8]? {
    var status = stat()
    guard fstat(file.rawValue, &status) == 0 else { throw Errno(rawValue: errno) }
    guard status.st_size <= most else { return nil }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(Int(status.st_size))
    var chunk = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let length = try chunk.withUnsafeMutableBytes { try file.read(into: $0) }
      if length == 0 { return bytes }
      // Pipes and devices do not report their size.
      guard bytes.count + length <= most else { return nil }
      bytes += chunk[..<length]
    }
  }
}
