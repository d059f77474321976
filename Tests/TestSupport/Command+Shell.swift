// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform

extension Command {
  /// Runs `script` with sh, for callers that cannot await.
  ///
  /// Swift has no `popen` on macOS.
  /// - Returns: standard output and error together, and the exit code as a shell reports it.
  package static func shell(_ script: String) throws -> (output: [UInt8], code: Int32) {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let log = "\(scratch.path)/output"
    let words: [String] = ["sh", "-c", #"exec sh -c "$1" >"$0" 2>&1"#, log, script]
    var vector = words.map { strdup($0) } + [nil]
    defer { for word in vector { free(word) } }
    var process: pid_t = 0
    let error = posix_spawn(&process, "/bin/sh", nil, nil, &vector, environ)
    guard error == 0 else { throw POSIXError(.init(rawValue: error) ?? .EIO) }
    var status: Int32 = 0
    while waitpid(process, &status, 0) < 0 {
      guard errno == EINTR else { throw POSIXError(.init(rawValue: errno) ?? .EIO) }
    }
    let signal = status & 0x7f
    let code = signal == 0 ? (status >> 8) & 0xff : 128 + signal
    return (Array(try Data(contentsOf: URL(filePath: log))), code)
  }
}
