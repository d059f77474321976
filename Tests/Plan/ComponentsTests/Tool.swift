// SPDX-License-Identifier: Apache-2.0

import Platform
import Resources
import TestSupport
import Values

/// Runs the tools that validate the rendered files.
enum Tool {
  /// Standard output and error of a shell command, and its exit code.
  static func shell(_ command: String) throws -> (output: String, code: Int32) {
    let (output, code) = try Command.shell(command)
    return (String(decoding: output, as: UTF8.self), code)
  }

  /// Runs `body` with a directory of its own that goes afterwards.
  static func withDirectory<Result>(_ body: (String) throws -> Result) throws -> Result {
    let directory = try Scratch()
    defer { directory.remove() }
    return try body(directory.path)
  }

  static func write(_ text: String, to path: String) throws {
    guard let stream = fopen(path, "w") else {
      throw Failure(.internalError, "cannot write \(path)")
    }
    fputs(text, stream)
    fclose(stream)
    // The user who runs the tests may have another mask.
    chmod(path, 0o644)
  }

  static func read(_ path: String) -> String? {
    guard let stream = fopen(path, "r") else { return nil }
    defer { fclose(stream) }
    var text: [UInt8] = []
    while true {
      let byte = fgetc(stream)
      if byte == EOF { break }
      text.append(UInt8(truncatingIfNeeded: byte))
    }
    return String(decoding: text, as: UTF8.self)
  }
}
