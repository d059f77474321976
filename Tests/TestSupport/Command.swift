// SPDX-License-Identifier: Apache-2.0

import Platform
import Subprocess

/// Runs local commands to completion.
package enum Command {
  /// The output and exit status of a command.
  package struct Result: Sendable {
    /// The exit code; 128 and the signal's number for what a signal ended.
    package let exitCode: Int32
    package let output: String
    package let error: String
  }

  /// A command that a test needs and this machine lacks: scripts/test installs what tests need.
  package struct Missing: Error {
    package let binary: String
  }

  /// Runs `words` with `input` as standard input.
  /// - Throws: `Missing`, or what Subprocess throws for more than 64 MiB of output.
  @discardableResult
  package static func run(_ words: String..., input: String = "") async throws -> Result {
    try await run(words, input: input)
  }

  /// Runs `words` with `input` as standard input.
  /// - Throws: `Missing`, or what Subprocess throws for more than 64 MiB of output.
  @discardableResult
  package static func run(_ words: [String], input: String = "") async throws -> Result {
    let result = try await Subprocess.run(
      .path(SubprocessBridge.path(try path(of: words.first ?? ""))),
      arguments: Arguments(Array(words.dropFirst())),
      input: .string(input),
      output: .string(limit: 64 << 20),
      error: .string(limit: 64 << 20)
    )
    let code: Int32 =
      switch result.terminationStatus {
      case .exited(let code): code
      case .signaled(let number): 128 + number
      }
    return Result(exitCode: code, output: result.standardOutput, error: result.standardError)
  }

  /// Finds a command in $PATH or in the sbin directories.
  /// - Throws: `Missing`.
  package static func path(of binary: String) throws -> String {
    if binary.hasPrefix("/") { return binary }
    let directories = (getenv("PATH").map { String(cString: $0) } ?? "").split(separator: ":")
    for directory in directories + ["/usr/local/sbin", "/usr/sbin", "/sbin"]
    where access("\(directory)/\(binary)", X_OK) == 0 {
      return "\(directory)/\(binary)"
    }
    throw Missing(binary: binary)
  }
}
